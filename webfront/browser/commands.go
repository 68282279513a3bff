package browser

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

// answerWithin is how long a request waits for the pool.
const answerWithin = 10 * time.Second

var errNoAnswer = chat.Refuse(chat.CodeUnavailable, "the server did not answer in time: try again")

// origin says where a command of a device enters the pool.
func (f *Front) origin(d *device) chat.Origin {
	n, _ := f.cfg.Pool.State().Node(f.cfg.Node)
	return chat.Origin{By: d.user, Endpoint: d.endpoint, Node: f.cfg.Node, Incarnation: n.Incarnation, Proven: d.in.Offset}
}

// do gives a command of the request's device to the pool, as give does. id may be zero.
func (c *call) do(cmd chat.Command, id event.CommandID) (chat.Outcome, error) {
	f := c.front
	o := f.origin(c.device)
	if o.ID = id; !id.IsZero() {
		o.Key = c.key
	}
	own := o
	if s := c.borrowed; s != nil && !id.IsZero() {
		o.Node, o.Incarnation = s.Node, s.Incarnation
	}
	for try := 0; ; try++ {
		if c.device.ended(f.cfg.Pool.State()) { // while the client sent the body
			return chat.Outcome{}, errSignIn
		}
		out, err := f.give(c.r.Context(), o, cmd)
		if breaks(err, chat.RuleEnded) {
			return out, errSignIn
		}
		if !errors.Is(err, chat.ErrNotJoined) || len(c.joined) == 0 || try == 3 {
			return out, err
		}
		// A device that does not listen keeps its sessions only for a moment.
		o, c.borrowed = own, nil
		if _, err := f.give(c.r.Context(), f.origin(c.device), &chat.Join{Rooms: c.joined}); err != nil {
			return chat.Outcome{}, err
		}
	}
}

// give gives a command to the pool and waits until this node has applied it, so that users read their own writes. If the
// leader changes, the next one may get the command again, so a command without an identity gets one here.
func (f *Front) give(ctx context.Context, o chat.Origin, cmd chat.Command) (chat.Outcome, error) {
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	if o.ID.IsZero() {
		_, _ = rand.Read(o.ID[:]) // it never fails
	}
	return f.submit(ctx, chat.Request{Origin: o, Command: cmd})
}

func (f *Front) submit(ctx context.Context, req chat.Request) (chat.Outcome, error) {
	type result struct {
		out chat.Outcome
		err error
	}
	done := make(chan result, 1)
	f.cfg.Pool.Submit(req, func(out chat.Outcome, err error) { done <- result{out, err} })
	select {
	case r := <-done:
		if r.err != nil {
			return r.out, r.err
		}
		return r.out, f.reach(ctx, r.out.Offset)
	case <-ctx.Done():
		return chat.Outcome{}, errNoAnswer
	}
}

// reach waits until this node's state has the event at an offset. It does not wait for the hub: streams that begin later begin after
// the event, and the others are told in the order of the log.
func (f *Front) reach(ctx context.Context, at event.Offset) error {
	for {
		advanced := *f.advanced.Load()
		if f.cfg.Pool.State().Offset() >= at {
			return nil
		}
		select {
		case <-advanced:
		case <-ctx.Done():
			return chat.Refuse(chat.CodeUnavailable, "this server is behind: try again")
		}
	}
}
