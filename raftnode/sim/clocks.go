package sim

import (
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/raftnode/sequencer"
)

// Date implements sequencer.Dater.
func (r *rules) Date(now event.Time, steady time.Duration) sequencer.Dating {
	r.dating = r.state.Date(r.node, chat.Reading{Now: now, Steady: steady, BehindBefore: r.dating.Behind})
	return sequencer.Dating{At: r.dating.At, LogTime: r.dating.LogTime, Events: r.dating.Events}
}

// setClocks makes the clocks of some nodes wrong by so much, or with 0 right.
func (w *World) setClocks(off time.Duration, nodes ...*node) Step {
	return func(w *World) {
		for _, n := range nodes {
			w.note("the clock of %s is off by %v", n.id, off)
			n.skew.Store(int64(off))
		}
	}
}
