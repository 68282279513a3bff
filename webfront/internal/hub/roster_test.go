package hub

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"parley/internal/front/delivery"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
)

// rosterNotices returns the sizes of the rosters that wait for a listener, and the number of notices Joined and Left.
func rosterNotices(l *Listener) (rosters []int, moves int) {
	synctest.Wait()
	waiting, _ := l.Take()
	for _, n := range waiting {
		switch news := n.News.(type) {
		case *Roster:
			rosters = append(rosters, len(news.Users))
		case *notices.Joined, *notices.Left:
			moves++
		}
	}
	return rosters, moves
}

func TestTabGetsOnlyTheRosterThatItShows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHouse(t, 0)
		shown, other := h.rooms[0], h.rooms[1]
		h.Must(t, h.by, &chat.Join{Rooms: []event.RoomID{other}})
		tab, _ := h.hub.Listen(h.alice.in, "tab")
		expect := func(after string, want ...int) {
			t.Helper()
			if rosters, moves := rosterNotices(tab); !slices.Equal(rosters, want) || moves > 0 {
				t.Errorf("after %s: rosters of %v people and %d other notices, want %v", after, rosters, moves, want)
			}
		}
		h.hub.Show(h.alice.in, "another tab", other)
		h.hub.Show(h.alice.in, "tab", shown)
		expect("the room is opened", 1)
		_, bob := h.signIn("bob", shown)
		expect("a join in a quiet pool", 2)
		h.signIn("carol", other)
		expect("a join in another room")

		h.Must(t, bob, &chat.Part{Rooms: []event.RoomID{shown}, Reason: event.PartClosed})
		synctest.Wait()
		h.Must(t, bob, &chat.Join{Rooms: []event.RoomID{shown}})
		for i := range 20 {
			synctest.Wait()
			h.signIn(fmt.Sprint("user", i), shown)
		}
		expect("a return, and many joins")
		time.Sleep(2 * delivery.Window)
		expect("the window", 22)

		if _, moves := rosterNotices(h.alice); moves != 24 {
			t.Errorf("a stream without a tab got %d notices, want one for each of 24 moves", moves)
		}
		h.hub.Show(h.alice.in, "tab", h.rooms[2])
		expect("a room in which she is not")
	})
}
