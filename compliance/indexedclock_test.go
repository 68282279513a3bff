package compliance_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"parley/compliance"
	"parley/compliance/jsonl"
	"parley/compliance/proof"
	"parley/log/event"
	"parley/projections/chat"
)

// correctedLedger returns the log of a firm whose clock was an hour ahead from the event wrong on. The correction takes
// the place of a later event.
func correctedLedger(t *testing.T, f *firm, wrong, correction event.Offset) *ledger {
	const ahead = event.Time(time.Hour)
	l := &ledger{World: f.World}
	var chain event.Chain
	for _, e := range f.Events() {
		if e.Offset == correction {
			e.Meta = event.Meta{By: event.NodePrincipal("n1"), Node: "n1"}
			e.Event = &event.ClockCorrected{From: l.events[correction-2].At}
		}
		if e.Offset >= correction {
			e.Ahead = ahead
		} else if e.Offset >= wrong {
			e.At += ahead
		}
		e.Salted = true
		chain = l.add(t, e, chain)
	}
	l.commitIndex(t)
	return l
}

// A selection has the events of the complete case also if a clock has dated some of them beyond the period.
func TestIndexedSelectionAcrossACorrectedClock(t *testing.T) {
	f := newFirm(t)
	before := f.say("ann", firmDesk, "before")
	f.say("ann", firmDesk, "with a wrong time")
	f.Must(trusted(&chat.RecordRead{What: "log.read", Filter: "/log/events"}))
	correction := f.Head()
	f.say("cat", firmLobby, "elsewhere")
	after := f.say("ann", firmDesk, "after")
	f.say("cat", firmLobby, "at last")
	l := correctedLedger(t, f, before+1, correction)

	choices := []compliance.Asked{{}, {Rooms: []string{"Desk"}}, {People: []string{"ann"}},
		{People: []string{"ben"}, WithRooms: true}, {Withhold: []string{"Lobby"}}}
	for _, q := range choices {
		for _, q.Since = range []event.Time{0, l.events[before-1].At, l.events[correction-1].At} {
			for _, last := range l.events[correction-1 : f.Head()] {
				q.Until = last.At
				t.Run(fmt.Sprint(q.Rooms, q.People, q.Withhold, q.Since, " to ", last.Offset), func(t *testing.T) {
					q.SelectedOnly = false
					complete, _ := l.exportPeriod(t, &jsonl.Kind, q)
					q.SelectedOnly = true
					dir, key := l.exportPeriod(t, &jsonl.Kind, q)
					verified(t, dir, key)
					if got, want := l.eventsIn(dir), l.eventsIn(complete); !slices.Equal(got, want) {
						t.Errorf("has the events %v, and the complete case has %v", got, want)
					}
				})
			}
		}
	}

	export := func(until, claimed event.Offset) *exporter {
		q := compliance.Asked{Rooms: []string{"Desk"}, Until: l.events[until-1].At, SelectedOnly: true}
		dir, key := l.exportPeriod(t, &jsonl.Kind, q)
		return (&exporter{t, l, dir, key}).withProof(func(p *proof.Proof) { p.Case.Until = l.events[claimed-1].At })
	}
	export(before, after).isCaught("it ends where the clock leaps beyond the period")
	export(after+1, correction).isCaught("it goes on after the period", "proof.json: the events")
}

// A wrong time can put a join or a part outside a selection. Its files then have the sessions that its events show.
func TestSelectedSessionsAcrossACorrectedClock(t *testing.T) {
	formats := append(slices.Clone(caseKinds), rsmfKind)
	for _, seed := range []uint64{4, 16} {
		h := newHistory(t, seed)
		wrong, correction := h.stretchForWrongClock()
		l := correctedLedger(t, h.firm, wrong, correction)
		for i := range 25 {
			q := h.question()
			if q.Until != 0 && q.Until < l.events[correction-1].At {
				continue
			}
			t.Run(fmt.Sprint("seed ", seed, ", question ", i), func(t *testing.T) {
				dir, key := l.exportPeriod(t, formats[i%len(formats)], q)
				verified(t, dir, key)
			})
		}
	}
}

// stretchForWrongClock returns up to twelve events in which no address gets an owner, and a recorded read after them.
func (h *history) stretchForWrongClock() (wrong, correction event.Offset) {
	events := h.Events()
	isRead := func(e event.Envelope) bool { return e.Kind() == event.KindAdminRead && e.Offset > 60 }
	correction = events[slices.IndexFunc(events, isRead)].Offset
	givesAddress := []event.Kind{event.KindUserRenamed, event.KindUserCreated}
	wrong = correction - 1
	for wrong > correction-12 && !slices.Contains(givesAddress, events[wrong-2].Kind()) {
		wrong--
	}
	return wrong, correction
}
