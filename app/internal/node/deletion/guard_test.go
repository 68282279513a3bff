package deletion

import (
	"errors"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/ops"
)

func TestGuard(t *testing.T) {
	state, current := chat.NewState(), false
	var clock, setting error
	g := &Guard{Current: func() bool { return current }, State: func() *chat.State { return state },
		Objections: []func() error{func() error { return clock }, func() error { return setting }}}
	add := func(e event.Event) {
		t.Helper()
		if err := state.FoldDrafts([]event.Draft{{Event: e}}, state.At()+1); err != nil {
			t.Fatal(err)
		}
	}
	wantUnknown := func(when string) {
		t.Helper()
		if _, paused := g.PausedSince(); !paused || !errors.As(g.Check(), new(ops.Unchecked)) {
			t.Errorf("%s: %v", when, g.Check())
		}
	}
	wantPaused := func(since event.Offset, says string) {
		t.Helper()
		err := g.Check()
		if start, paused := g.PausedSince(); !paused || start.Offset != since {
			t.Errorf("paused: %t, since event %d, want %d", paused, start.Offset, since)
		}
		if err == nil || errors.As(err, new(ops.Unchecked)) || !strings.Contains(err.Error(), says) {
			t.Errorf("got %v, want a warning with %q", err, says)
		}
	}

	add(&event.PoolFormed{Domain: "a.test", Format: event.Format04})
	wantUnknown("before the state is current")
	current, clock = true, ops.Unchecked("no answer yet")
	wantUnknown("before an objection can tell")
	setting = errors.New("backup.keep differs")
	add(&event.FormatRaised{Format: event.Format05})
	wantPaused(1, "backup.keep differs")

	clock, setting = nil, nil
	if _, paused := g.PausedSince(); paused || g.Check() != nil {
		t.Errorf("without objections: %v", g.Check())
	}
	add(&event.DeletionPaused{Cause: event.PausedByClock, Detail: "by a year"})
	wantPaused(3, "by a year")
	setting = errors.New("backup.keep differs")
	add(&event.PoolResumed{Ended: []event.PauseCause{event.PausedByClock}})
	wantPaused(4, "backup.keep differs")
}

func TestObjectionThatTurnsIntoAPauseLeavesNoGap(t *testing.T) {
	var state *chat.State
	recordPause := func() error {
		state = state.Clone()
		return state.FoldDrafts([]event.Draft{{Event: &event.DeletionPaused{Cause: event.PausedByRollback}}}, 1)
	}
	g := &Guard{Current: func() bool { return true }, State: func() *chat.State { return state },
		Objections: []func() error{recordPause}}
	state = chat.NewState()
	if _, paused := g.PausedSince(); !paused {
		t.Error("PausedSince has seen neither the objection nor the pause")
	}
	state = chat.NewState()
	if err := g.Check(); err == nil || !strings.Contains(err.Error(), "old copy") {
		t.Errorf("Check: %v", err)
	}
}
