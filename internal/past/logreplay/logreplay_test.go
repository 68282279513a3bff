package logreplay_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/projectionstest"
)

// livedPool returns a pool in which people have come and gone, rooms have changed and nodes were lost.
func livedPool(t *testing.T) *projectionstest.Life {
	life := projectionstest.NewLife(projectionstest.NewLog(t), 1)
	life.Until(1500)
	return life
}

func TestAdvance(t *testing.T) {
	life := livedPool(t)
	head := life.State.Offset()
	s := chat.NewState()
	var reported []event.Offset
	progress := func(done, _ event.Offset) { reported = append(reported, done) }
	for _, step := range []struct{ last, want event.Offset }{{700, 700}, {10, 700}, {head, head}} {
		err := logreplay.Advance(t.Context(), life.Log, s, step.last, progress)
		if err != nil || s.Offset() != step.want {
			t.Fatalf("up to event %d: the state is at event %d, error %v", step.last, s.Offset(), err)
		}
	}
	if s.Hash() != life.State.Hash() {
		t.Error("the replayed state differs from the live one")
	}
	if !slices.Equal(reported, []event.Offset{512, 1024}) {
		t.Errorf("progress was reported at %v", reported)
	}
	if logreplay.Advance(t.Context(), life.Log, s, head+1, nil) == nil {
		t.Error("no error for an event after the end of the log")
	}
}

// listLog is a log that may have gaps and contradictions.
type listLog []event.Envelope

func (l listLog) Read(from event.Offset, most int) ([]event.Envelope, error) {
	rest := l[min(int(from)-1, len(l)):]
	return rest[:min(most, len(rest))], nil
}

func TestAdvanceStops(t *testing.T) {
	first := event.Envelope{Offset: 1, Event: &event.AdminRead{}}
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	for name, c := range map[string]struct {
		ctx    context.Context
		second event.Envelope
		want   error
	}{
		"gap":           {t.Context(), event.Envelope{Offset: 3, Event: &event.AdminRead{}}, event.ErrCorrupt},
		"contradiction": {t.Context(), event.Envelope{Offset: 2, Event: &event.Parted{}}, chat.ErrContradiction},
		"cancelled":     {cancelled, event.Envelope{Offset: 2, Event: &event.AdminRead{}}, context.Canceled},
	} {
		err := logreplay.Advance(c.ctx, listLog{first, c.second}, chat.NewState(), 2, nil)
		if !errors.Is(err, c.want) {
			t.Errorf("%s: error %v, want %v", name, err, c.want)
		}
	}
}

func TestReadAheadStopsAtAnError(t *testing.T) {
	life := livedPool(t)
	head := life.State.Offset()
	enough := errors.New("enough")
	var visited event.Offset
	err := logreplay.ReadAhead(t.Context(), auditindex.Range(1, head), life.Log, func(e *event.Envelope) error {
		visited++
		if e.Offset == 600 {
			return enough
		}
		return nil
	})
	if !errors.Is(err, enough) || visited != 600 {
		t.Errorf("%d events were visited, error %v", visited, err)
	}
	ignore := func(*event.Envelope) error { return nil }
	if logreplay.ReadAhead(t.Context(), auditindex.Range(1, head+1), life.Log, ignore) == nil {
		t.Error("no error for an event after the end of the log")
	}
}

func TestImpliedPart(t *testing.T) {
	lost := event.Envelope{Offset: 9, At: 90, Meta: event.Meta{By: "node:n2", Node: "n1"}, Event: &event.NodeLost{}}
	session := chat.Session{Room: "r", User: "sip:ann@d.test", Endpoint: "pc", Node: "n1", Incarnation: 3}
	part := logreplay.ImpliedPart(&lost, session)
	parted, ok := part.Event.(*event.Parted)
	if !ok {
		t.Fatalf("the event is a %T", part.Event)
	}
	got := fmt.Sprintf("%d %d %s %s %s %s %d %s", part.Offset, part.At, part.By, part.Room, part.Node,
		parted.Endpoint, parted.Incarnation, parted.Reason)
	if want := "9 90 sip:ann@d.test r n1 pc 3 node_lost"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestAddresses(t *testing.T) {
	const ann, bob, carol = "sip:ann@d.test", "sip:bob@d.test", "sip:carol@d.test"
	var addresses logreplay.Addresses
	addresses.Follow(&event.Envelope{Offset: 5, At: 100, Event: &event.UserRenamed{User: ann, To: carol}})
	addresses.Follow(&event.Envelope{Offset: 7, At: 100, Event: &event.UserRemoved{User: bob}})
	corrected := event.Meta{Ahead: 1000}
	addresses.Follow(&event.Envelope{Offset: 11, At: 300, Meta: corrected, Event: &event.UserCreated{User: bob}})
	addresses.Follow(&event.Envelope{
		Offset: 13, At: 300, Meta: corrected, Event: &event.UserRenamed{User: carol, To: ann},
	})
	for _, c := range []struct {
		address  event.Principal
		offset   event.Offset
		at, want event.Time
	}{
		{ann, 4, 100, 100}, {ann, 5, 100, 100}, {ann, 6, 100, 101}, {ann, 9, 200, 200},
		{bob, 6, 100, 100}, {bob, 8, 100, 101},
		{carol, 6, 100, 100},
		{bob, 10, 300, 300}, {bob, 11, 300, 301}, {ann, 12, 300, 300}, {ann, 13, 300, 301},
	} {
		if got := addresses.OwnerTime(c.address, c.offset, c.at); got != c.want {
			t.Errorf("%s in event %d: time %d, want %d", c.address, c.offset, got, c.want)
		}
	}
}
