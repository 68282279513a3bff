package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"parley/internal/testutil/suite"
	"parley/log/event"
)

// Clocks leap by 2 to 400 days, and are corrected. The seed chooses the direction, whether one clock leaps or all, and
// whether the power fails at the same moment.
func TestClockLeaps(t *testing.T) {
	for seed := uint64(0); seed < suite.Size[uint64](8, 24); seed++ {
		back, all, cut := seed&1 != 0, seed&2 != 0, seed&4 != 0
		t.Run(fmt.Sprintf("seed=%d,back=%t,all=%t,cut=%t", seed, back, all, cut), func(t *testing.T) {
			Run(t, Config{Nodes: 3, Seed: seed + 1}, func(w *World) {
				off := time.Duration(2+w.rng.IntN(399)) * 24 * time.Hour
				if back {
					off = -off
				}
				wrong := w.nodes
				if !all {
					wrong = []*node{w.Leader()(w)}
				}
				w.Clients(3, Posts(suite.Size(40, 400))) // they go on for a while after the last step
				for i, off := range []time.Duration{off, 0} {
					at := time.Second + time.Duration(i)*10*time.Second
					w.At(at, w.setClocks(off, wrong...))
					if cut {
						w.At(at, w.CrashAll(100))
					}
				}
				w.At(20*time.Second, w.Heal())
				w.Settle()
				if err := w.datedRightly(all, back); err != nil {
					w.fail(err)
				}
			})
		})
	}
}

// datedRightly checks the times of the messages. Only if all clocks were ahead may some be late.
func (w *World) datedRightly(all, back bool) error {
	const slack = event.Time(time.Minute)
	began, now := event.Time(w.start.UnixNano()), event.Time(time.Now().UnixNano())
	late := 0
	for i, e := range w.ledger.events {
		paused := len(w.ledger.states[i].DeletionPauses()) > 0
		switch {
		case e.Kind() != event.KindPosted:
		case e.At < began-slack:
			return fmt.Errorf("event %d is backdated to %s", e.Offset, e.At)
		case e.At <= now+slack:
		case !all || back || !paused:
			return fmt.Errorf("event %d has the time %s; deletion is paused: %t", e.Offset, e.At, paused)
		default:
			late++
		}
	}
	last := w.ledger.states[len(w.ledger.states)-1]
	paused := slices.ContainsFunc(w.ledger.events, func(e event.Envelope) bool {
		return e.Kind() == event.KindDeletionPaused
	})
	if last.At() > now+slack || all && !paused || all && !back && late == 0 {
		return fmt.Errorf("at %s the last event has the time %s; paused: %t; late messages: %d",
			now, last.At(), paused, late)
	}
	return nil
}
