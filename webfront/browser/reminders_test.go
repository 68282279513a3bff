package browser

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser/view"
	"parley/webfront/internal/notify"
)

func TestRemindersArePushedOnce(t *testing.T) {
	service, leads := newPushService(t), true
	pool := admintest.New(t, "")
	withPush := func(c *Config) {
		c.Now = pool.Now
		c.Push = &Push{Services: []string{service.URL}, Contact: "chat@contoso.test",
			Leads: func() bool { return leads },
			Seeds: func() ([][]byte, error) { return [][]byte{[]byte("seed")}, nil }}
	}
	h := houseOf(t, pool, withPush)
	lobby, board := h.rooms["Lobby"], h.rooms["Board"]
	setRole := func(role event.Role) {
		access := []event.Access{{Principal: aliceURI, Role: role}}
		h.Must(t, root, &chat.ChangeRoom{ID: board, Info: room(h, "Board"), Access: access})
	}
	setRole(event.RoleMember)
	alice := h.tab(t).signIn("alice")
	var offer struct{ Key string }
	alice.ask("GET", "/me/push", nil, &offer, 200)
	service.pool = offer.Key
	alice.ask("PUT", "/me/push", service.subscription("/phone"), nil, 204)
	remind := func(room event.RoomID) time.Time {
		at, id := h.Now().UTC().Add(time.Minute), alice.says(room, "later")
		alice.ask("PATCH", "/me/preferences", body{"remind": body{"room": room, "message": id, "at": at}}, nil, 200)
		return at
	}
	wantAfter := func(what string, wait time.Duration, reminders ...time.Time) {
		t.Helper()
		h.Advance(wait)
		h.front.pusher.Round(t.Context(), time.Now())
		h.front.pusher.Wait()
		var want []string
		for _, at := range reminders {
			want = append(want, fmt.Sprintf(`/phone {"room":"","message":0,"reminder":%d}`, at.UnixMilli()))
		}
		if got := service.take(); !slices.Equal(got, want) {
			t.Errorf("%s: pushed %q, want %q", what, got, want)
		}
	}
	const untilDue = time.Minute + notify.Delay

	wantAfter("none", 0)
	at := remind(lobby)
	wantAfter("too early", time.Second)
	wantAfter("due", untilDue, at)
	wantAfter("still due", untilDue)

	first := remind(lobby)
	wantAfter("the first of two waits", time.Minute/2)
	second := remind(lobby)
	wantAfter("the first of two", untilDue-time.Minute/2, first)
	wantAfter("the second of two", time.Minute/2, second)

	remind(lobby)
	last := view.SavedMessage{Room: lobby, Message: h.State().Preferences(aliceURI).Saved[0].Message}
	alice.ask("PATCH", "/me/preferences", body{"unremind": last}, nil, 200)
	wantAfter("removed", untilDue)

	remind(board)
	setRole(0)
	wantAfter("the room is lost", untilDue)

	remind(lobby)
	alice.ask("PATCH", "/me/preferences", body{"do_not_disturb_until": h.Now().UTC().Add(time.Hour)}, nil, 200)
	wantAfter("do not disturb", untilDue)
	wantAfter("after that", time.Hour)

	at, leads = remind(lobby), false
	h.restart(withPush)
	wantAfter("no node leads", untilDue)
	leads = true
	wantAfter("a new leader", time.Minute, at)

	for _, at := range []string{"2001-01-01T00:00:00Z", h.Now().UTC().AddDate(585, 0, 0).Format(time.RFC3339), "soon"} {
		alice.ask("PATCH", "/me/preferences", body{"remind": body{"room": lobby, "message": 1, "at": at}}, nil, 400)
	}
}
