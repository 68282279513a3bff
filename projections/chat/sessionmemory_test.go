package chat

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"parley/log/event"
	"parley/projections/chat/internal/state"
)

// poolWithSessions returns a state in which each user is in all rooms, on two endpoints. The users join in turns. Each
// endpoint joins the rooms in another order.
func poolWithSessions(t *testing.T, users, rooms int) *State {
	s, category := NewState(), event.CategoryID(benchRoom(0))
	fold(t, s, event.Meta{Node: "n1"}, &event.NodeStarted{Incarnation: 1})
	fold(t, s, event.Meta{}, &event.CategoryCreated{Category: category, Info: event.CategoryInfo{Name: "General"}})
	for u := range users {
		fold(t, s, event.Meta{}, &event.UserCreated{User: benchUser(u), Info: event.UserInfo{Enabled: true}})
	}
	for r := range rooms {
		info := event.RoomInfo{Name: fmt.Sprint("Room ", r), Category: category, Type: event.RoomNormal}
		fold(t, s, event.Meta{Room: benchRoom(r)}, &event.RoomCreated{Info: info})
	}
	join := func(room int, endpoint event.Endpoint) {
		for u := range users {
			meta := event.Meta{By: benchUser(u), Room: benchRoom(room), Node: "n1"}
			fold(t, s, meta, &event.Joined{Endpoint: endpoint, Incarnation: 1})
		}
	}
	for r := range rooms {
		join(r, "desk")
	}
	for r := range rooms {
		join(rooms-1-r, "phone")
	}
	return s
}

func TestSessionsOfAClientShareTheirMemory(t *testing.T) {
	const users, rooms = 5, 8
	folded, loaded := poolWithSessions(t, users, rooms), NewState()
	if err := loaded.Load(folded.Rows()); err != nil {
		t.Fatal(err)
	}
	for name, s := range map[string]*State{"folded": folded, "loaded": loaded} {
		clients := map[*event.Principal]bool{}
		s.state.SessionIndex.Scan(func(x *state.CompactSession) bool {
			clients[&x.User] = true
			return true
		})
		if sessions := s.state.SessionIndex.Len(); sessions != 2*users*rooms || len(clients) != 2*users {
			t.Errorf("%s: %d sessions have %d clients, want %d", name, sessions, len(clients), 2*users)
		}
	}
	if !slices.Equal(slices.Collect(folded.Sessions()), slices.Collect(loaded.Sessions())) {
		t.Error("the loaded sessions differ")
	}
}

// A caller of RowsToRead may keep all rows. ScanRowsToRead and Hash reuse the memory of one.
func TestRowsAreScannedWithLittleGarbage(t *testing.T) {
	const users, rooms = 100, 20
	s := poolWithSessions(t, users, rooms)
	var kept, copied [][]byte
	for key, value := range s.RowsToRead() {
		kept = append(kept, key, value)
	}
	for key, value := range s.ScanRowsToRead() {
		copied = append(copied, slices.Clone(key), slices.Clone(value))
	}
	if !slices.EqualFunc(kept, copied, bytes.Equal) {
		t.Error("the scanned rows differ from those that were kept")
	}
	scan := func() { s.ScanRowsToRead()(func(_, _ []byte) bool { return true }) }
	for name, task := range map[string]func(){"hash": func() { s.Hash() }, "scan": scan} {
		if allocations := testing.AllocsPerRun(1, task); allocations > users*rooms/2 {
			t.Errorf("a %s of %d sessions takes %v allocations", name, 2*users*rooms, allocations)
		}
	}
}
