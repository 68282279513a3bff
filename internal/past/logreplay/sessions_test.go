package logreplay_test

import (
	"cmp"
	"slices"
	"testing"

	"parley/internal/past/logreplay"
	"parley/log/event"
	"parley/projections/chat"
)

func byJoin(a, b chat.Session) int { return cmp.Compare(a.Since, b.Since) }

// After each event the tracker has the sessions of the state, and has reported those that the state has lost.
func TestSessionsAgreeWithTheState(t *testing.T) {
	life := livedPool(t)
	s := chat.NewStateToRead()
	var tracker logreplay.Sessions
	endedBy, times := map[event.Kind]int{}, map[event.Offset]event.Time{}
	for e, err := range logreplay.Events(t.Context(), life.Log, 1, life.State.Offset()) {
		if err != nil {
			t.Fatal(err)
		}
		same := func(what string, got, want []chat.Session) {
			if !slices.Equal(got, want) {
				t.Fatalf("event %d (%s): %s are %v, want %v", e.Offset, e.Kind(), what, got, want)
			}
		}
		var ended, open []chat.Session
		tracker.Follow(&e, func(x logreplay.Session) { ended = append(ended, x.Session) })
		endedBy[e.Kind()] += len(ended)
		times[e.Offset] = e.At
		if e.Kind() != event.KindParted {
			same("the sessions of the node", slices.SortedFunc(logreplay.EndedWithNode(s, &e), byJoin), ended)
		}
		before := slices.SortedFunc(s.Sessions(), byJoin)
		if err := logreplay.Apply(s, &e); err != nil {
			t.Fatal(err)
		}
		for _, x := range tracker.Open() {
			if x.At != times[x.Since] {
				t.Fatalf("%+v was joined at %d", x, times[x.Since])
			}
			open = append(open, x.Session)
		}
		same("the open sessions", open, slices.SortedFunc(s.Sessions(), byJoin))
		isOpen := func(x chat.Session) bool { return s.Joined(x.Room, x.User, x.Endpoint, x.Node) }
		same("the ended sessions", ended, slices.DeleteFunc(before, isOpen))
		same("the sessions in the room", slices.Collect(tracker.SessionsIn(e.Room)),
			slices.SortedFunc(s.SessionsIn(e.Room), logreplay.CompareSessions))
	}
	if endedBy[event.KindParted] == 0 || endedBy[event.KindNodeLost]+endedBy[event.KindNodeStarted] == 0 {
		t.Errorf("sessions did not end in both ways: %v", endedBy)
	}
}

func TestJoinEndsASessionWhoseEndWasSkipped(t *testing.T) {
	var original logreplay.Sessions
	original.Follow(&event.Envelope{Offset: 1, Event: &event.Joined{}}, nil)
	clone := original.Clone()
	var ended []logreplay.Session
	clone.Follow(&event.Envelope{Offset: 3, Event: &event.Joined{}}, func(x logreplay.Session) {
		ended = append(ended, x)
	})
	if len(ended) != 1 || ended[0].Since != 1 || !slices.Equal(original.Open(), ended) {
		t.Errorf("the join has ended %v, and the original has %v", ended, original.Open())
	}
	if open := clone.Open(); len(open) != 1 || open[0].Since != 3 {
		t.Errorf("the clone has %v", open)
	}
}

// Before the period of a short proof, the open sessions and the implied parts are those of a full replay.
func TestWallPastAgreesWithTheState(t *testing.T) {
	life := livedPool(t)
	s := chat.NewStateToRead()
	type part struct {
		cause event.Offset
		event.Meta
	}
	missing := map[part]bool{}
	for e, err := range logreplay.Events(t.Context(), life.Log, 1, life.State.Offset()) {
		if err != nil {
			t.Fatal(err)
		}
		for x := range logreplay.EndedWithNode(s, &e) {
			missing[part{e.Offset, logreplay.ImpliedPart(&e, x).Meta}] = true
		}
		if err := logreplay.Apply(s, &e); err != nil {
			t.Fatal(err)
		}
	}
	var people []event.Principal
	for user := range s.Users() {
		people = append(people, user.URI)
	}
	var open, wantOpen []event.Offset
	for _, x := range slices.SortedFunc(s.Sessions(), byJoin) {
		wantOpen = append(wantOpen, x.Since)
	}
	noteOpen := func(e *event.Envelope) { open = append(open, e.Offset) }
	past := logreplay.WallPast{First: s.Offset() + 1, Log: life.Log, Index: indexOf(t, life.Log)}
	err := past.Acts(t.Context(), people, noteOpen, func(e *event.Envelope) {
		if v, ok := e.Event.(*event.Parted); ok && v.Reason == logreplay.PartNodeLost {
			if !missing[part{e.Offset, e.Meta}] {
				t.Errorf("event %d does not end the session %+v", e.Offset, e.Meta)
			}
			delete(missing, part{e.Offset, e.Meta})
		}
	})
	slices.Sort(open)
	if err != nil || len(missing) > 0 || !slices.Equal(open, wantOpen) {
		t.Errorf("open sessions %v, want %v; missing parts %v; error %v", open, wantOpen, missing, err)
	}
}
