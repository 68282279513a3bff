package chat

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"testing"

	"parley/log/event"
	"parley/projections/chat/internal/state"
)

// poolWithSessions returns a state in which each user is in all rooms, on two endpoints. The users join in turns.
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
		for i := range 2 * users {
			joined := &event.Joined{Endpoint: event.Endpoint(fmt.Sprint("e", i%2)), Incarnation: 1}
			fold(t, s, event.Meta{By: benchUser(i / 2), Room: benchRoom(r), Node: "n1"}, joined)
		}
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
		s.state.SessionIndex.Scan(func(x *state.StoredSession) bool {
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

// Hash reuses the memory of a row, but a caller of Rows may keep them all.
func TestHashIsOfTheRowsAndMakesLittleGarbage(t *testing.T) {
	const users, rooms = 100, 20
	s := poolWithSessions(t, users, rooms)
	var kept [][]byte
	for key, value := range s.Rows() {
		kept = append(kept, key, value)
	}
	var all []byte
	for _, part := range kept {
		all = append(binary.BigEndian.AppendUint64(all, uint64(len(part))), part...)
	}
	if s.Hash() != sha256.Sum256(all) {
		t.Error("the hash is not that of the rows")
	}
	if allocations := testing.AllocsPerRun(1, func() { s.Hash() }); allocations > users*rooms/2 {
		t.Errorf("a hash of %d sessions takes %v allocations", 2*users*rooms, allocations)
	}
}
