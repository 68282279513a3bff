package browser

import (
	"parley/internal/front/access/gate"
	"parley/projections/chat"
	"parley/projections/history"
)

// gate returns the gate for the request's device. It calls its callbacks before it returns.
func (c *call) gate() gate.Gate {
	return gate.For(waiting{c.front.cfg.Pool, c}, c.front.origin(c.device))
}

// waiting is the pool for a request, which waits for each of its commands.
type waiting struct {
	Pool
	c *call
}

func (p waiting) Submit(r chat.Request, done func(chat.Outcome, error)) {
	done(p.c.do(r.Command, r.ID))
}

// history reads messages. h has their range, and no messages yet.
func (c *call) history(ask *chat.ReadHistory) (h History, list []history.Message, err error) {
	var read gate.Read
	c.gate().Read(ask, func(r gate.Read, refused error) { read, err = r, refused })
	if err == nil {
		list, err = read.Messages(c.r.Context())
	}
	return History{First: read.First, Last: read.Last}, list, err
}
