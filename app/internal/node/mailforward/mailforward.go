// Package mailforward lets a node that cannot connect to the mail server send its mails to users through another node.
//
// A mail stays in the queue of its node, which learns the server's answer. So every kind of mail is covered, and the
// rules for repeating a mail stay the same. The other node stores and logs nothing, because the recipients of mails
// about reports are confidential.
package mailforward

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/mailerr"
	"parley/internal/base/panics"
	"parley/internal/front/answer"
	"parley/internal/front/usermail"
	"parley/log/event"
	"parley/projections/chat"
)

// Path is where nodes send mail for each other.
const Path = "/nodes/v1/mail"

const (
	maxBytes = 64 << 10
	// probeWithin is how long the node that has sent the last mail may take to show that it still can.
	probeWithin = 3 * time.Second
)

// request has one mail. Without a recipient it is a probe.
type request struct {
	Server  string `json:"server"`
	From    string `json:"from"`
	To      string `json:"to,omitempty"`
	Message []byte `json:"message,omitempty"`
}

// response is the result of a request, with what package mailerr knows of the error.
type response struct {
	Error     string        `json:"error,omitempty"`
	Class     mailerr.Class `json:"class,omitempty"`
	OfMailbox bool          `json:"of_mailbox,omitempty"`
	Postponed bool          `json:"postponed,omitempty"`
}

// Forwarder asks other nodes, and answers them. Set the exported fields before its first use.
type Forwarder struct {
	Server string // the address of the mail server; a node with another one does not qualify
	Sender *usermail.Sender
	Others func() []adminapi.Member
	Client func(event.NodeID) *http.Client

	last atomic.Pointer[event.NodeID] // that has qualified
}

// Detour implements usermail.Sender.Detour.
func (f *Forwarder) Detour(ctx context.Context) usermail.Delivery {
	node, found := f.findNode(ctx)
	if !found {
		return nil
	}
	f.last.Store(&node.ID)
	return func(ctx context.Context, from, to string, message []byte) error {
		result, err := f.ask(ctx, node, request{Server: f.Server, From: from, To: to, Message: message})
		if err != nil {
			return mailerr.Unconfirmed.Wrap(fmt.Errorf("node %s has not confirmed a mail: %w", node.ID, err))
		}
		return result.err(node.ID)
	}
}

// findNode returns a node that has just been admitted by the mail server.
func (f *Forwarder) findNode(ctx context.Context) (adminapi.Member, bool) {
	others, last := f.Others(), f.last.Load()
	if i := slices.IndexFunc(others, func(m adminapi.Member) bool { return last != nil && m.ID == *last }); i >= 0 {
		brief, cancel := context.WithTimeout(ctx, probeWithin)
		defer cancel()
		if f.reachesServer(brief, others[i]) {
			return others[i], true
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var first atomic.Pointer[adminapi.Member]
	var asked panics.WaitGroup
	for _, node := range others {
		asked.Go(func() {
			if f.reachesServer(ctx, node) && first.CompareAndSwap(nil, &node) {
				cancel()
			}
		})
	}
	asked.Wait()
	if node := first.Load(); node != nil {
		return *node, true
	}
	return adminapi.Member{}, false
}

func (f *Forwarder) reachesServer(ctx context.Context, node adminapi.Member) bool {
	result, err := f.ask(ctx, node, request{Server: f.Server, From: f.Sender.From})
	return err == nil && result.Error == ""
}

func (f *Forwarder) ask(ctx context.Context, node adminapi.Member, q request) (result response, err error) {
	body, err := json.Marshal(q)
	if err != nil {
		return result, err
	}
	post, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+node.HTTPS+Path, bytes.NewReader(body))
	if err != nil {
		return result, err
	}
	got, err := f.Client(node.ID).Do(post)
	if err != nil {
		return result, err
	}
	defer got.Body.Close()
	if got.StatusCode != http.StatusOK {
		return result, fmt.Errorf("it answers %s", got.Status)
	}
	err = json.NewDecoder(http.MaxBytesReader(nil, got.Body, maxBytes)).Decode(&result)
	return result, err
}

func (r response) err(node event.NodeID) error {
	if r.Error == "" {
		return nil
	}
	err := fmt.Errorf("through node %s: %s", node, r.Error)
	if r.OfMailbox {
		err = mailerr.OfMailbox(err)
	}
	if r.Postponed {
		err = mailerr.Postponed(err)
	}
	return r.Class.Wrap(err)
}

// ServeHTTP serves Path. A verified certificate must mean a node of the pool.
func (f *Forwarder) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.TLS == nil || len(r.TLS.VerifiedChains) == 0 {
		answer.WriteProblem(w, chat.Refuse(chat.CodeNotFound, "only the nodes of the pool can use this address"))
		return
	}
	var q request
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxBytes)).Decode(&q); err != nil {
		answer.WriteProblem(w, chat.Refuse(chat.CodeInvalid, "the request cannot be read: %v", err))
		return
	}
	var result response
	if err := f.serve(r.Context(), q); err != nil {
		result = response{
			Error: err.Error(), Class: mailerr.ClassOf(err),
			OfMailbox: mailerr.IsOfMailbox(err), Postponed: mailerr.IsPostponed(err),
		}
	}
	_ = answer.JSON(w, http.StatusOK, result) // an error means that the other node has gone
}

func (f *Forwarder) serve(ctx context.Context, q request) error {
	if q.Server != f.Server || q.From != f.Sender.From {
		return errors.New("this node has another mail server or sender")
	}
	if err := f.Sender.Check(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, usermail.SendWithin)
	defer cancel()
	if q.To == "" {
		return f.Sender.Probe(ctx)
	}
	return f.Sender.Deliver(ctx, q.From, q.To, q.Message)
}
