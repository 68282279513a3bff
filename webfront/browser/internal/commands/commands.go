// Package commands gives the commands of HTTP requests to the pool, and waits until this node has applied them, so that
// users read their own writes.
package commands

import (
	"context"
	"crypto/rand"
	"errors"
	"sync/atomic"
	"time"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
)

// Pool is the pool as this node sees it.
type Pool interface {
	// Submit gives a command to the leader, and calls done once.
	Submit(r chat.Request, done func(chat.Outcome, error))
	// State returns the newest snapshot of this node.
	State() *chat.State
}

// Client submits the commands of one node.
type Client struct {
	node     event.NodeID
	pool     Pool
	cutOff   func() bool
	advanced atomic.Pointer[chan struct{}] // closed by the next run of events
}

// New returns a client. Applied must be called for each run of events from then on. cutOff reports whether the node
// has had no leader for a while, and may be nil.
func New(node event.NodeID, pool Pool, cutOff func() bool) *Client {
	c := &Client{node: node, pool: pool, cutOff: cutOff}
	c.advanced.Store(new(make(chan struct{})))
	return c
}

// Applied wakes those who wait for an event.
func (c *Client) Applied() { close(*c.advanced.Swap(new(make(chan struct{})))) }

// State returns the newest snapshot of this node.
func (c *Client) State() *chat.State { return c.pool.State() }

// Origin says that a command of a user's endpoint enters the pool on this node.
func (c *Client) Origin(user event.Principal, endpoint event.Endpoint) chat.Origin {
	n, _ := c.pool.State().Node(c.node)
	return chat.Origin{By: user, Endpoint: endpoint, Node: c.node, Incarnation: n.Incarnation}
}

// AnswerWithin is how long a request waits for the pool.
const AnswerWithin = 10 * time.Second

// ErrNoAnswer says that the pool has not answered within AnswerWithin.
var ErrNoAnswer = chat.Refuse(chat.CodeUnavailable, "the server did not answer in time: try again")

// ErrCutOff says that this node has had no leader for a while.
var ErrCutOff = chat.Refuse(chat.CodeUnavailable, "this server is cut off from the other servers: try again")

// Give gives a command to the pool and waits until this node has applied it, so that users read their own writes. If the
// leader changes, the next one may get the command again, so a command without an identity gets one here.
func (c *Client) Give(ctx context.Context, o chat.Origin, cmd chat.Command) (chat.Outcome, error) {
	ctx, cancel := context.WithTimeout(ctx, AnswerWithin)
	defer cancel()
	if o.ID.IsZero() {
		_, _ = rand.Read(o.ID[:]) // it never fails
	}
	return c.Submit(ctx, chat.Request{Origin: o, Command: cmd})
}

// Submit is Give for a request as it is, with the deadline of ctx.
func (c *Client) Submit(ctx context.Context, req chat.Request) (chat.Outcome, error) {
	type result struct {
		out chat.Outcome
		err error
	}
	done := make(chan result, 1)
	c.pool.Submit(req, func(out chat.Outcome, err error) { done <- result{out, err} })
	select {
	case r := <-done:
		if r.err != nil {
			return r.out, c.explain(r.err)
		}
		return r.out, c.Reach(ctx, r.out.Offset)
	case <-ctx.Done():
		return chat.Outcome{}, c.explain(ErrNoAnswer)
	}
}

// explain gives the reason why the pool is unavailable, if this node is cut off.
func (c *Client) explain(err error) error {
	if c.cutOff != nil && c.cutOff() && chat.AsRefusal(err).Code == chat.CodeUnavailable {
		return ErrCutOff
	}
	return err
}

// Reach waits until this node's state has the event at an offset. It does not wait for the hub: streams that begin later begin after
// the event, and the others are told in the order of the log.
func (c *Client) Reach(ctx context.Context, at event.Offset) error {
	for {
		advanced := *c.advanced.Load()
		if c.pool.State().Offset() >= at {
			return nil
		}
		select {
		case <-advanced:
		case <-ctx.Done():
			return chat.Refuse(chat.CodeUnavailable, "this server is behind: try again")
		}
	}
}

// Breaks reports whether an error is a refusal by a rule.
func Breaks(err error, rule string) bool {
	var ref *chat.Refusal
	return errors.As(err, &ref) && ref.Rule == rule
}

// Plain leaves the code of the rule out of a refusal's text: users do not know it. Programs find it in a field of its own.
func Plain(err error) error {
	var ref *chat.Refusal
	if !errors.As(err, &ref) || ref.Rule == "" {
		return err
	}
	out := *ref
	out.Text = plain.WithoutRules(ref.Text)
	return &out
}

// CatchUp is how long a request waits for a node that does not know its sign-in yet.
const CatchUp = 2 * time.Second

// QueryLeader asks the leader where the log ends. The offset is 0 if there is no answer.
func (c *Client) QueryLeader(ctx context.Context, o chat.Origin) (event.Offset, error) {
	out, err := c.Submit(ctx, chat.Request{Origin: o, Command: &chat.QueryLeader{}})
	return out.Offset, err
}

// LogEnd returns where the log ends, or 0. It is for a user who is not authenticated, so no limit of the user applies.
func (c *Client) LogEnd(ctx context.Context, user event.Principal) event.Offset {
	end, _ := c.QueryLeader(ctx, c.Origin(user, "")) // a refusal also has the end
	return end
}
