package renewal

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"syscall"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/commands"
)

// Path is where nodes ask each other about sign-ins.
const Path = "/nodes/v1/sign-on"

const maxMessageBytes = 8 << 10

// Peer is another node.
type Peer struct {
	ID    event.NodeID
	HTTPS string            // HOST:PORT
	Via   http.RoundTripper // with the certificate of this node
}

// query asks the leader for an answer of the provider that is not older than a time.
type query struct {
	SignIn chatcmd.SignInKey `json:"sign_in"`
	Since  event.Time        `json:"since"`
	Recall bool              `json:"recall,omitempty"` // any node only says what it knows
}

// verdict answers a query. If the provider has refused, the log has the end of the sign-in.
type verdict struct {
	Confirmed event.Time   `json:"confirmed"`
	Outage    string       `json:"outage,omitempty"` // why the provider could not be asked
	Busy      bool         `json:"busy,omitempty"`   // the node is renewing the sign-in
	Offset    event.Offset `json:"offset"`           // up to which the log has what follows from the provider's answer
}

func (v verdict) err() error {
	if v.Outage == "" {
		return nil
	}
	return errors.New(v.Outage)
}

// consultLeader asks whichever node leads, and remembers the verdict once this node has applied it.
func (r *Renewer) consultLeader(ctx context.Context, q query) (verdict, error) {
	ctx, cancel := context.WithTimeout(ctx, patience+commands.CatchUp)
	defer cancel()
	if r.Leads() {
		return r.answerAsLeader(ctx, q)
	}
	leader, known := r.Leader()
	if !known {
		return verdict{}, errNoLeader
	}
	v, err := leader.ask(ctx, q)
	if err != nil {
		return v, err
	}
	if err := r.Pool.Reach(ctx, v.Offset); err != nil {
		return v, err
	}
	now := r.Now()
	r.memory.update(q.SignIn, func(m *record) { m.learn(v, now) })
	return v, nil
}

// askFormerLeaders returns when other nodes last had a sign-in confirmed, if this node has only just begun to lead. It
// fails if one of them may be using the refresh token.
func (r *Renewer) askFormerLeaders(ctx context.Context, q query) (event.Time, error) {
	st, since := r.Pool.State(), event.Time(r.leadsSince.Load())
	if since != 0 && time.Duration(r.Now()-since).Abs() > handover {
		return 0, nil
	}
	ctx, cancel := context.WithTimeout(ctx, commands.CatchUp)
	defer cancel()
	q.Recall = true
	peers := r.Peers()
	confirmed := make([]event.Time, len(peers)+1)
	asked, _ := panics.NewGroup(ctx, len(peers))
	for i, peer := range peers {
		asked.Go(func() error {
			v, err := peer.ask(ctx, q)
			node, _ := st.Node(peer.ID)
			if v.Busy || err != nil && node.Alive && !errors.Is(err, syscall.ECONNREFUSED) {
				return fmt.Errorf("%s may still be renewing the sign-in", peer.ID)
			}
			confirmed[i] = v.Confirmed
			return nil
		})
	}
	err := asked.Wait()
	return slices.Max(confirmed), err
}

func (p Peer) ask(ctx context.Context, q query) (v verdict, err error) {
	if p.HTTPS == "" {
		return verdict{Outage: fmt.Sprintf("%s cannot be asked, because it has no listen.https", p.ID)}, nil
	}
	body, _ := json.Marshal(q) // plain fields
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+p.HTTPS+Path, bytes.NewReader(body))
	if err != nil {
		return v, err
	}
	request.Header["Idempotency-Key"] = nil // it is sent again if a kept connection turns out to be closed
	response, err := p.Via.RoundTrip(request)
	if err != nil {
		return v, fmt.Errorf("ask %s: %w", p.ID, err)
	}
	defer func() { _ = response.Body.Close() }() // read only
	switch {
	case response.StatusCode == http.StatusOK:
		err = json.NewDecoder(io.LimitReader(response.Body, maxMessageBytes)).Decode(&v)
		return v, err
	case q.Recall && response.StatusCode == http.StatusTooEarly:
		return v, nil
	}
	return v, fmt.Errorf("%s answers %s", p.ID, response.Status)
}

// Serve answers the query of another node. r is nil on a node without a provider.
func (r *Renewer) Serve(w http.ResponseWriter, request *http.Request) error {
	if request.TLS == nil || len(request.TLS.VerifiedChains) == 0 {
		return chat.Refuse(chat.CodeForbidden, "only the nodes of the pool may ask this")
	}
	var q query
	err := json.NewDecoder(io.LimitReader(request.Body, maxMessageBytes)).Decode(&q)
	var v verdict
	switch {
	case err != nil:
		return chat.Refuse(chat.CodeInvalid, "the query is not valid: %v", err)
	case r == nil:
		return answer.JSON(w, http.StatusOK, verdict{Outage: "the leader has no oidc.issuer"})
	case q.Recall:
		v = r.recall(q)
	case r.Leads():
		v, err = r.answerAsLeader(request.Context(), q)
	default:
		err = errNotLeader
	}
	if err != nil {
		return chat.Refuse(chat.CodeUnavailable, "%v", err)
	}
	v.Offset = r.Pool.State().Offset()
	return answer.JSON(w, http.StatusOK, v)
}
