package browser

import (
	"testing"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

func TestStatusEnds(t *testing.T) {
	h := newHouse(t)
	alice, tomorrow := h.tab(t).signIn("alice"), time.Now().Add(24*time.Hour)
	want := func(change body, status string, ends bool) {
		t.Helper()
		var me view.Me
		alice.ask("PATCH", "/me/profile", change, &me, 200)
		if me.Status != status || (me.StatusUntil != nil) != ends {
			t.Errorf("after %v, the status is %q until %v", change, me.Status, me.StatusUntil)
		}
	}
	want(body{"status": "Away", "status_until": tomorrow}, "Away", true)
	want(body{"title": "Clerk"}, "Away", true)
	want(body{"status": "Here"}, "Here", false)
	want(body{"status_until": tomorrow}, "Here", true)
	want(body{"status_until": ""}, "Here", false)
	for _, bad := range []string{"soon", "2001-01-01T00:00:00Z", "9999-01-01T00:00:00Z"} {
		alice.ask("PATCH", "/me/profile", body{"status_until": bad}, nil, 400)
	}
	h.Must(t, chat.Origin{By: accountOf("alice"), Node: "n1"}, &chatcmd.SetProfile{Status: "Over", StatusUntil: 1})
	if got := view.ProfileOf(h.State(), accountOf("alice")); got.Status != "" || got.StatusUntil != nil {
		t.Errorf("a status that has ended is shown: %+v", got)
	}
	want(body{"status": "Over"}, "Over", false)
}

func TestStatusStaysWithinBarriers(t *testing.T) {
	h := newHouse(t)
	general, _ := h.State().CategoryByName("General")
	general.Info.Direct = true
	h.Must(t, root, &chat.ChangeCategory{ID: general.ID, Info: general.Info})
	h.tab(t).signIn("bob").ask("PATCH", "/me/profile", body{"status": "At Fabrikam"}, nil, 200)
	var direct view.Room
	h.tab(t).signIn("alice").ask("POST", "/direct", body{"with": []string{"bob"}}, &direct, 200)
	if direct.Partner == nil || direct.Partner.Status != "At Fabrikam" {
		t.Errorf("the conversation has the profile %+v", direct.Partner)
	}
	sideOf := func(user string) event.Principal {
		create := &chat.CreateGroup{Info: event.GroupInfo{Name: user}, Members: []event.Principal{accountOf(user)}}
		return event.GroupPrincipal(h.Must(t, root, create).Result.Group)
	}
	wall := event.WallInfo{Name: "Deals", A: sideOf("alice"), B: sideOf("bob"), Exempt: []event.RoomID{direct.ID}}
	h.Must(t, root, &chat.SetWall{Info: wall})
	room, _ := h.State().Room(direct.ID)
	if partner := view.RoomOf(h.State(), &room, accountOf("alice")).Partner; partner != nil {
		t.Errorf("across a barrier, the conversation has the profile %+v", partner)
	}
}
