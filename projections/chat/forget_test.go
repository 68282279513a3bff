package chat

import (
	"testing"
	"time"

	"parley/log/event"
)

// A state that forgets commands is otherwise unchanged, and so are its clones.
func TestForget(t *testing.T) {
	whole := NewState()
	fold(t, whole, event.Meta{}, &event.CategoryCreated{Category: "c"})
	fold(t, whole, event.Meta{Room: "r"}, &event.RoomCreated{Info: event.RoomInfo{Category: "c"}})
	post := func(s *State, n uint64) {
		fold(t, s, event.Meta{Room: "r", Command: event.CommandID{byte(n)}}, &event.Posted{MessageID: n})
	}
	post(whole, 1)
	lean := whole.Clone()
	lean.Forget()
	clone := lean.Clone()
	for n := uint64(2); n < 10; n++ {
		post(whole, n)
		post(lean, n)
		post(clone, n)
	}
	if n, _ := whole.Remembered(); n != 9 {
		t.Errorf("%d commands remembered, want 9", n)
	}
	for _, s := range []*State{lean, clone} {
		if n, oldest := s.Remembered(); n != 0 || oldest != 0 {
			t.Errorf("%d commands remembered, the oldest of %d", n, oldest)
		}
		if s.Offset() != whole.Offset() || s.state.LastMessage("r") != 9 {
			t.Errorf("it is at %d, message %d", s.Offset(), s.state.LastMessage("r"))
		}
	}
	forgets := whole.Clone()
	forgets.Forget()
	if forgets.Hash() != lean.Hash() || lean.Hash() != clone.Hash() {
		t.Error("what is left differs")
	}
}

// A client may retry a post from a moment before a leap of the clock.
func TestLeapOfTheClockForgetsNoCommand(t *testing.T) {
	const hour = event.Time(time.Hour)
	s := NewState()
	fold(t, s, event.Meta{}, &event.CategoryCreated{Category: "c"})
	fold(t, s, event.Meta{Room: "r"}, &event.RoomCreated{Info: event.RoomInfo{Category: "c"}})
	fold(t, s, event.Meta{Room: "r", Command: event.CommandID{1}}, &event.Posted{MessageID: 1})
	for _, step := range []struct {
		after      event.Time
		event      event.Event
		remembered int
	}{
		{2400 * hour, &event.TimeSkipped{From: s.At()}, 1},
		{23 * hour, &event.Posted{MessageID: 2}, 1},
		{2 * hour, &event.Posted{MessageID: 3}, 0},
	} {
		e := event.Envelope{Offset: s.Offset() + 1, At: s.At() + step.after, Event: step.event}
		e.Room = "r"
		if err := s.Fold(e, nil); err != nil {
			t.Fatal(err)
		}
		if n, _ := s.Remembered(); n != step.remembered {
			t.Errorf("after event %d, %d commands are remembered, want %d", e.Offset, n, step.remembered)
		}
	}
}
