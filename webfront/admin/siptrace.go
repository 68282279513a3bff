package admin

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"sync"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/base/panics"
	"parley/internal/base/wait"
	"parley/internal/front/answer"
	"parley/internal/front/siptrace"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

// traceAgainAfter is the pause before a node that does not trace is asked again.
const traceAgainAfter = 2 * time.Second

func (a *API) traceRoutes() []core.Route {
	return []core.Route{
		{Method: "POST", Path: "/sip/trace", Right: roles.SIPTrace, In: siptrace.Request{}, Out: siptrace.Record{},
			Lines: true, Handle: core.WithBody(a.core, a.traceSIP),
			Summary: "The SIP messages of a user or an IP address on all nodes, without credentials, names and texts"},
		{Method: "POST", Path: "/node/sip-trace", Right: roles.PoolItself, Nodes: true, In: siptrace.NodeRequest{},
			Out: siptrace.Record{}, Lines: true, Handle: a.traceForPeer,
			Summary: "The part of a SIP trace that the node which answers sees; only for the node that recorded it"},
	}
}

// checkedTrace returns a request with its user or address in the form of the log, and with its duration.
func checkedTrace(s *chat.State, in siptrace.Request) (siptrace.Request, error) {
	const longest = int(siptrace.MaxDuration / time.Second)
	if in.Seconds == 0 {
		in.Seconds = int(siptrace.DefaultDuration / time.Second)
	}
	switch {
	case in.Seconds < 0 || in.Seconds > longest:
		return in, chat.Refuse(chat.CodeInvalid, "a trace lasts 1 to %d seconds, not %d", longest, in.Seconds)
	case (in.User == "") == (in.Address == ""):
		return in, chat.Refuse(chat.CodeInvalid, "give either a user or an IP address")
	case in.User != "":
		user, err := objects.Address(s, in.User)
		in.User = string(user)
		return in, err
	}
	address, err := netip.ParseAddr(in.Address)
	if err != nil {
		return in, chat.Refuse(chat.CodeInvalid, "%q is not an IP address; give one such as 192.0.2.7", in.Address)
	}
	in.Address = address.Unmap().WithZone("").String()
	return in, nil
}

// traceSIP records the trace in the audit log, and then merges the records of all nodes.
func (a *API) traceSIP(w http.ResponseWriter, r *http.Request, o chat.Origin, in *siptrace.Request) error {
	request, err := checkedTrace(a.Pool.State(), *in)
	if err != nil {
		return err
	}
	o.ID = event.CommandID{} // a repeated idempotency key must not give a trace without a record
	start := &chatcmd.StartTrace{User: event.Principal(request.User), Address: request.Address,
		Seconds: uint64(request.Seconds)}
	if _, err := a.Pool.Submit(r.Context(), chat.Request{Origin: o, Command: start}); err != nil {
		return err
	}
	ofNodes := siptrace.NodeRequest{Request: request, Key: make([]byte, siptrace.KeyBytes)}
	_, _ = rand.Read(ofNodes.Key) // never fails since Go 1.24

	ctx, cancel := context.WithCancel(r.Context())
	records := make(chan siptrace.Record, 1)
	if _, known := a.Pool.State().User(start.User); start.User != "" && !known {
		records <- siptrace.Record{At: siptrace.Time(time.Now()), Node: a.Node, Kind: siptrace.Warning,
			Text: "no account has this address, so only a client that tries to sign in with it is traced; " +
				"check the spelling"}
	}
	var nodes sync.WaitGroup
	var relay panics.Relay
	defer relay.Resume()
	for _, m := range a.Pool.Members() {
		nodes.Go(func() {
			if !relay.Run(func() { a.followTrace(ctx, m.ID, ofNodes, records) }) {
				cancel()
			}
		})
	}
	go func() {
		nodes.Wait()
		close(records)
	}()
	defer nodes.Wait()
	defer cancel()
	stream := answer.NewStream(w)
	return stream.End(a.writeTrace(r, stream, records))
}

// writeTrace writes records until all nodes have ended, the trace is full, or the caller has lost the right.
func (a *API) writeTrace(r *http.Request, stream *answer.Stream, records <-chan siptrace.Record) error {
	size := 0
	for record := range records {
		if err := core.InspectionOf(r).May(); err != nil {
			return err
		}
		if size += len(record.String()); size > siptrace.MaxBytes {
			text := fmt.Sprintf("a trace has at most %d MiB", siptrace.MaxBytes>>20)
			record = siptrace.Record{At: record.At, Node: a.Node, Kind: siptrace.Full, Text: text}
		}
		if err := stream.Add(record); err != nil {
			return err
		}
		if err := stream.Flush(); err != nil || record.Kind == siptrace.Full {
			return err
		}
	}
	if r.Context().Err() != nil { // or the caller has gone, and reads nothing
		return chat.Refuse(chat.CodeUnavailable, "%s, which collects the trace, has stopped; start a new trace", a.Node)
	}
	return nil
}

// followTrace passes on the records of one node until the time is over. It reports when the node does not trace, and
// asks it again, because the client may reach a node that has restarted.
func (a *API) followTrace(ctx context.Context, node event.NodeID, r siptrace.NodeRequest, to chan<- siptrace.Record) {
	end := time.Now().Add(time.Duration(r.Seconds) * time.Second)
	var last siptrace.Kind
	emit := func(record siptrace.Record) error {
		select {
		case to <- record:
			last = record.Kind
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	for r.Seconds > 0 {
		err := a.traceNode(ctx, node, r, emit)
		if last == siptrace.Ended || ctx.Err() != nil {
			return
		}
		if err == nil {
			err = errors.New("its answer has ended early")
		}
		record := siptrace.Record{At: siptrace.Time(time.Now()), Node: node, Kind: siptrace.Alive}
		if last != siptrace.Untraced {
			record.Kind, record.Text = siptrace.Untraced, whyUntraced(err)
		}
		if emit(record) != nil || wait.Sleep(ctx, min(traceAgainAfter, time.Until(end))) != nil {
			return
		}
		last = siptrace.Untraced
		r.Seconds = int(time.Until(end).Round(time.Second) / time.Second)
	}
}

// whyUntraced returns a reason without host names and addresses, which the errors of the network have.
func whyUntraced(err error) string {
	if refusal, ok := errors.AsType[*chat.Refusal](err); ok {
		return refusal.Text
	}
	if refused, ok := errors.AsType[*statusError](err); ok {
		return fmt.Sprintf("it answers with the status %d", refused.code)
	}
	return "it does not answer; see `parley pool status`"
}

func (a *API) traceNode(ctx context.Context, node event.NodeID, r siptrace.NodeRequest,
	emit func(siptrace.Record) error,
) error {
	if node == a.Node && a.Trace != nil {
		return a.Trace(ctx, r, emit)
	}
	for _, m := range a.Pool.Members() { // its address may have changed
		if m.ID == node && node != a.Node && a.RemoteTrace != nil {
			return a.RemoteTrace(ctx, m, r, emit)
		}
	}
	return chat.Refuse(chat.CodeUnavailable, "it cannot be asked")
}

func (a *API) traceForPeer(w http.ResponseWriter, r *http.Request) error {
	var in siptrace.NodeRequest
	if err := answer.Read(r, &in); err != nil {
		return err
	}
	stream := answer.NewStream(w)
	if err := stream.Flush(); err != nil { // from now on a refusal is a line, which keeps its text
		return err
	}
	return stream.End(a.traceNode(r.Context(), a.Node, in, func(record siptrace.Record) error {
		if err := stream.Add(record); err != nil {
			return err
		}
		return stream.Flush()
	}))
}

// Trace implements Options.RemoteTrace.
func (n *Nodes) Trace(
	ctx context.Context, m adminapi.Member, r siptrace.NodeRequest, emit func(siptrace.Record) error,
) error {
	const patience = 2 * siptrace.AliveEvery
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	silence := time.AfterFunc(patience, cancel)
	defer silence.Stop()
	body, err := json.Marshal(r)
	if err != nil {
		return err
	}
	u := url.URL{Scheme: "https", Host: m.HTTPS, Path: adminapi.Prefix + "/node/sip-trace"}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, u.String(), bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := n.Client(m.ID).Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return &statusError{node: m.ID, code: resp.StatusCode, status: resp.Status}
	}
	lines := bufio.NewScanner(resp.Body)
	lines.Buffer(nil, siptrace.MaxBytes)
	for lines.Scan() {
		silence.Stop() // a slow reader of the trace says nothing about the node
		var line struct {
			siptrace.Record
			Problem *adminapi.Problem `json:"problem"`
		}
		if err := json.Unmarshal(lines.Bytes(), &line); err != nil {
			return err
		}
		if line.Problem != nil {
			return chat.Refuse(chat.CodeUnavailable, "%s", line.Problem.Detail)
		}
		if err := emit(line.Record); err != nil {
			return err
		}
		silence.Reset(patience)
	}
	return lines.Err()
}
