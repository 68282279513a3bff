package chat

import (
	"bytes"
	"fmt"
	"runtime"
	"slices"
	"testing"

	"parley/log/event"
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
			fold(t, s, meta, &event.Joined{Endpoint: endpoint + event.Endpoint(fmt.Sprint(u)), Incarnation: 1})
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

// The garbage collector must not have an object to mark for each session, role and invitation.
func TestLinksWithRoomsTakeFewObjects(t *testing.T) {
	const users, rooms = 500, 24
	const links = 4 * users * rooms // two sessions, a role and an invitation
	measure := func(name string, build func() *State) *State {
		var before, after runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&before)
		s := build()
		runtime.GC()
		runtime.ReadMemStats(&after)
		objects, size := int64(after.HeapObjects-before.HeapObjects), int64(after.HeapAlloc-before.HeapAlloc)
		if objects > links/3 || size > 64*links {
			t.Errorf("%s: %d links and their accounts take %d objects and %d bytes", name, links, objects, size)
		}
		return s
	}
	folded := measure("folded", func() *State {
		s := poolWithSessions(t, users, rooms)
		inviteAllAsMembers(t, s)
		return s
	})
	loaded := measure("loaded", func() *State {
		s := NewState()
		if err := s.Load(folded.Rows()); err != nil {
			t.Fatal(err)
		}
		return s
	})
	if loaded.Hash() != folded.Hash() {
		t.Error("the loaded state differs")
	}
}

func inviteAllAsMembers(t *testing.T, s *State) {
	for n, room := range slices.Collect(s.Rooms()) {
		changed, invited := &event.RoomChanged{Info: room.Info}, &event.Invited{}
		for u := range s.Users() {
			changed.Access = append(changed.Access, event.Access{Principal: u.URI, Role: event.RoleMember})
			invited.Invitations = append(invited.Invitations, event.Invitation{User: u.URI, ID: uint64(n + 1)})
		}
		fold(t, s, event.Meta{Room: room.ID}, changed)
		fold(t, s, event.Meta{Room: room.ID}, invited)
	}
}

// Counters of sessions are changed in place, but only until the next clone.
func TestPartsLeaveClonesAlone(t *testing.T) {
	const users = 5
	first := poolWithSessions(t, users, 1)
	second, third := first.Clone(), first.Clone()
	for _, s := range []*State{first, second} {
		for _, endpoint := range []event.Endpoint{"desk0", "phone0"} {
			fold(t, s, event.Meta{By: benchUser(0), Room: benchRoom(0), Node: "n1"}, &event.Parted{Endpoint: endpoint})
		}
	}
	for s, want := range map[*State]int{first: users - 1, second: users - 1, third: users} {
		room, _ := s.Room(benchRoom(0))
		got := [3]int{room.Participants, s.PeoplePresent(), s.CountSessionsOn("n1")}
		if got != [3]int{want, want, 2 * want} {
			t.Errorf("participants, people and sessions are %v, want %d people with two sessions each", got, want)
		}
	}
}

// A caller of RowsToRead may keep all rows. ScanRowsToRead and Hash reuse the memory of one.
func TestRowsAreScannedWithLittleGarbage(t *testing.T) {
	const users, rooms = 100, 20
	s := poolWithSessions(t, users, rooms)
	inviteAllAsMembers(t, s)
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
