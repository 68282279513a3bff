package chat

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"parley/log/event"
)

// A state that still has the sessions of a lost node in its tables must be the same as one that has swept them, also when it is loaded.
func TestRemainsAreNotSeen(t *testing.T) {
	const users, rooms = 100, 40
	p := newPool(t)
	fold := func(node event.NodeID, user, room int, ev event.Event) {
		t.Helper()
		e := event.Envelope{Offset: p.s.Offset() + 1, Meta: event.Meta{Node: node, By: benchUser(user), Room: event.RoomID(fmt.Sprint("room", room))}, Event: ev}
		if err := p.s.Fold(e, &p.saved); err != nil {
			t.Fatal(err)
		}
	}
	seen := func(s *State) string {
		out := fmt.Sprintln(s.Hash(), slices.Collect(s.Sessions()), slices.Collect(s.SessionsOn("n1")))
		for u := range users {
			room := event.RoomID(fmt.Sprint("room", u%rooms))
			r, _ := s.Room(room)
			if roster := s.Roster(room); r.Participants != len(roster) || r.Quiet != (len(roster) > 75) {
				t.Fatalf("%s counts %d, quiet %v, and has %d", room, r.Participants, r.Quiet, len(roster))
			}
			out += fmt.Sprintln(slices.Collect(s.SessionsOf(benchUser(u))), s.Participates(room, benchUser(u)), s.Joined(room, benchUser(u), "desk", "n1"))
		}
		return out
	}
	check := func(sessions int) {
		t.Helper()
		swept := p.s.Clone()
		if swept.state.Sweep(nil, users*rooms); swept.state.SessionIndex.Len() != sessions {
			t.Fatalf("%d sessions, want %d", swept.state.SessionIndex.Len(), sessions)
		}
		if want := seen(swept); seen(p.s) != want || seen(p.loaded()) != want {
			t.Fatal("sessions that have ended can be seen")
		}
	}
	fold("n1", 0, 0, &event.NodeStarted{Incarnation: 1})
	fold("n1", 0, 0, &event.CategoryCreated{Category: "all", Info: event.CategoryInfo{Name: "all"}})
	for r := range rooms {
		fold("n1", 0, r, &event.RoomCreated{Info: event.RoomInfo{Name: fmt.Sprint("room", r), Category: "all"}})
		for u := range users {
			if fold("n1", u, r, &event.Joined{Endpoint: "desk", Incarnation: 1}); u%10 == 0 {
				fold("n2", u, r, &event.Joined{Endpoint: "phone", Incarnation: 1})
			}
		}
	}
	fold("n1", 0, 0, &event.NodeLost{Incarnation: 1})
	if len(p.s.state.Remains) == 0 {
		t.Fatal("nothing remains, so nothing is tested")
	}
	check(rooms * users / 10)
	fold("n1", 0, 0, &event.NodeStarted{Incarnation: 2})
	for u := range 50 { // some where the sweep has been, and some in the place of their remains
		fold("n1", u, u%rooms, &event.Joined{Endpoint: "desk", Incarnation: 2})
	}
	check(rooms*users/10 + 50)
	for p.s = p.loaded(); len(p.s.state.Remains) > 0; {
		fold("n2", 1, 1, &event.Joined{Endpoint: "phone", Incarnation: 1})
		fold("n2", 1, 1, &event.Parted{Endpoint: "phone", Incarnation: 1})
	}
	if !maps.EqualFunc(p.saved.rows, maps.Collect(func(yield func(string, []byte) bool) {
		p.s.state.Rows()(func(k, v []byte) bool { return yield(string(k), v) })
	}), slices.Equal) {
		t.Error("the saved rows are not those of the state after the sweep")
	}
	check(rooms*users/10 + 50)
}
