package destination

import (
	"testing"
	"time"
)

func TestLostEventsOfARollbackAreNoWriter(t *testing.T) {
	use, log := newUse(Place{Dir: t.TempDir()}), &fakeLog{pool: "p", events: "abc"}
	must(t, (&Guard{Log: log}).Prepare(t.Context(), use))
	log.events = "a"
	g := &Guard{Log: log}
	if err := g.CheckMark(t.Context(), use); !IsRefused(err) {
		t.Fatalf("the rollback is not noticed: %v", err)
	}
	log.timeline, log.events = 8, "ax"
	must(t, g.Prepare(t.Context(), use))
	if got := g.OtherWriters(use.Place, log.timeline, time.Now()); len(got) > 0 {
		t.Errorf("the pool's own lost history counts as a writer: %v", got)
	}
}

func TestOtherWriters(t *testing.T) {
	use := newUse(Place{Dir: t.TempDir()})
	oldLog, newLog := &fakeLog{pool: "p", events: "abc"}, &fakeLog{pool: "p", restore: 7, timeline: 7, events: "ax"}
	original, restored := &Guard{Log: oldLog}, &Guard{Log: newLog}
	want := func(what string, g *Guard, later time.Duration, count int) {
		t.Helper()
		must(t, g.Prepare(t.Context(), use))
		if got := g.OtherWriters(use.Place, g.Log.(*fakeLog).timeline, time.Now().Add(later)); len(got) != count {
			t.Errorf("%s: %v", what, got)
		}
	}
	want("alone", original, 0, 0)
	want("alone again", original, 0, 0)
	want("the original has stopped", restored, 0, 0)
	want("it stays stopped", restored, 0, 0)
	oldLog.events += "d"
	want("a restored pool has appeared", original, 0, 1)
	want("the original goes on", restored, 0, 1)
	want("it has stopped again", restored, WriterStopsAfter, 0)
	newLog.timeline, newLog.events = 8, "axy"
	want("the pool's own earlier timeline does not count", restored, 0, 1)
}

// A standby runs on through a recovery. The lost leader has written to the destination since the standby's last look.
func TestTheLastWritesOfLostNodesAreNoOtherWriter(t *testing.T) {
	use := newUse(Place{Dir: t.TempDir()})
	leaderLog, standbyLog := &fakeLog{pool: "p", events: "ab"}, &fakeLog{pool: "p", events: "ab"}
	leader, standby := &Guard{Log: leaderLog}, &Guard{Log: standbyLog}
	writersAfter := func(events string, timeline uint64) []Writer {
		leaderLog.events = events
		_ = leader.Prepare(t.Context(), use) // it refuses once the mark has a later timeline
		head, err := leaderLog.Head()
		must(t, err)
		must(t, use.Place.Record(t.Context(), head, "leader"))
		standbyLog.timeline = timeline
		must(t, standby.Prepare(t.Context(), use))
		return standby.OtherWriters(use.Place, timeline, time.Now())
	}
	writersAfter("ab", 0)
	writersAfter("ab", 0)
	if got := writersAfter("abc", 7); len(got) > 0 {
		t.Errorf("after the recovery: %v", got)
	}
	if got := writersAfter("abcd", 7); len(got) != 1 {
		t.Errorf("after the old pool has written again: %v", got)
	}
}
