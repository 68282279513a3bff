package browser

import (
	"fmt"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

// Only the number of a large room is cached: until it expires, or the room is changed.
func TestMemberCountsAreCached(t *testing.T) {
	h := newHouse(t)
	info, board := event.GroupInfo{Name: "Staff"}, h.rooms["Board"]
	staff := h.Must(t, root, &chat.CreateGroup{Info: info}).Result.Group
	hired := 0
	hire := func(people int) {
		change := &chat.ChangeGroup{ID: staff, Info: info}
		for range people {
			hired++
			user := accountOf(fmt.Sprint("staff", hired))
			h.Must(t, root, &chat.CreateUser{User: user, Info: event.UserInfo{Enabled: true}})
			change.Add = append(change.Add, user)
		}
		h.Must(t, root, change)
	}
	admit := func(member event.Principal) {
		access := []event.Access{{Principal: member, Role: event.RoleMember}}
		h.Must(t, root, &chat.ChangeRoom{ID: board, Info: room(h, "Board"), Access: access})
	}
	var counts memberCounts
	now := time.Now()
	expect := func(when string, want int) {
		t.Helper()
		st := h.State()
		r, _ := st.Room(board)
		if got := counts.of(st, &r, now); got != want {
			t.Errorf("%s: %d members, want %d", when, got, want)
		}
	}

	admit(event.GroupPrincipal(staff))
	hire(largeRoom - 1)
	expect("a small room", largeRoom-1)
	hire(1)
	expect("it has become large", largeRoom)
	hire(1)
	expect("from the cache", largeRoom)
	now = now.Add(keepMemberCount + time.Second)
	expect("the count has expired", largeRoom+1)
	admit(aliceURI)
	expect("the room was changed", largeRoom+2)

	counts.dropExpired(now)
	kept := len(counts.byRoom)
	counts.dropExpired(now.Add(keepMemberCount + time.Second))
	if kept != 1 || len(counts.byRoom) != 0 {
		t.Errorf("%d counts are kept before they expire, and %d afterwards", kept, len(counts.byRoom))
	}
}
