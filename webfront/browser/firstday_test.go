package browser

import (
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
)

func TestNewcomerHasOnlyLaterMessagesUnread(t *testing.T) {
	h := newHouse(t)
	h.closedRoom(t, "Hall", chat.Everyone)
	hall, alice := h.rooms["Hall"], h.tab(t).signIn("alice")
	thread := alice.says(hall, "@here cake")
	before := alice.replies(hall, thread, "@carol begins on Monday")
	h.setPassword(t, "carol", "secret carol", true)
	welcome := alice.says(hall, "@here welcome her")
	hello := h.tab(t).signIn("carol").listen()
	if got := hello.Mentions[hall]; len(got) != 1 || got[0] != welcome || hello.Rooms[0].Read != before {
		t.Errorf("the mentions are %v, and the rooms %+v", got, hello.Rooms)
	}
	h.wantUnreadReplies(t, "carol", 0)
}

func TestEnteringOwnName(t *testing.T) {
	h := newHouse(t)
	for _, name := range []string{"jg42", "eve"} {
		h.setPassword(t, name, "secret "+name, true)
		h.Must(t, root, &chat.ChangeUser{User: accountOf(name), Info: event.UserInfo{DisplayName: name, Enabled: true}})
	}
	jose, eve := h.tab(t).signIn("jg42"), h.tab(t).signIn("eve")
	if !jose.listen().Me.Nameless {
		t.Error("the name is not asked for")
	}
	jose.ask("PATCH", "/me/profile", body{"name": "José García"}, nil, 200)
	if me := jose.want("me").Me; me.Name != "José García" || me.Nameless {
		t.Errorf("open tabs are told %+v", me)
	}
	jose.ask("PATCH", "/me/profile", body{"name": "José García", "status": "New here"}, nil, 200)
	jose.ask("PATCH", "/me/profile", body{"name": "Pepe"}, nil, 403)
	h.tab(t).signIn("jg42")
	for range namesPerAccount {
		eve.ask("PATCH", "/me/profile", body{"name": "Garcia, Jose"}, nil, 409)
	}
	eve.ask("PATCH", "/me/profile", body{"name": "Garcia, Jose"}, nil, 429)
}

func TestMailsUseTheLanguageOfTheWebClient(t *testing.T) {
	h := newMailedHouse(t)
	for range 2 {
		h.tab(t).signIn("bob").ask("PATCH", "/me/preferences", body{"client_language": "de"}, nil, 200)
	}
	if events := auditlog.Of[*event.PreferencesSet](t, h.Log).Now(); len(events) != 1 {
		t.Errorf("%d events, want 1", len(events))
	}
	h.tab(t).signIn("alice").says(h.rooms["Lobby"], "@bob hello")
	h.front.mailer.Round(time.Now().Add(2 * time.Hour))
	mails := h.forgot(t, "bob")
	if !strings.Contains(mails, "Sie haben 1 ungelesene Erwähnung:") || !strings.Contains(mails, "neues Passwort") {
		t.Errorf("the mails are %q", mails)
	}
}
