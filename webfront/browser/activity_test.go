package browser

import (
	"slices"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

func TestStateHasTheTimesOfDirectConversations(t *testing.T) {
	h := newHouse(t)
	general, _ := h.State().CategoryByName("General")
	general.Info.Direct = true
	h.Must(t, root, &chat.ChangeCategory{ID: general.ID, Info: general.Info})
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	var direct view.Room
	alice.ask("POST", "/direct", body{"with": []string{"bob"}}, &direct, 200)
	alice.says(direct.ID, "first")
	h.Advance(time.Hour)
	before := h.Now().UTC()
	alice.says(direct.ID, "second")
	bob.says(h.rooms["Lobby"], "not a direct conversation")
	if _, err := h.Timeline(t.Context()); err != nil { // a stream does not wait long for it
		t.Fatal(err)
	}
	if got := bob.listen().LastAt; len(got) != 1 || got[direct.ID].Before(before) {
		t.Errorf("times %v, want only that of the second message, from %v on", got, before)
	}
}

func TestRoomsAreFoundByWords(t *testing.T) {
	h := newHouse(t)
	h.open(t, "dev-backend", "dev-frontend", "proj_ledger_migration")
	alice := h.tab(t).signIn("alice")
	for query, want := range map[string][]string{
		"dev+back":   {"dev-backend"},
		"back+dev":   {"dev-backend"},
		"ledger-mig": {"proj_ledger_migration"},
		"dev+ledger": nil,
		"-+-":        nil,
	} {
		var found Rooms
		alice.ask("GET", "/rooms?find="+query, nil, &found, 200)
		if got := names(found.Rooms); !slices.Equal(got, want) {
			t.Errorf("%s finds %q, want %q", query, got, want)
		}
	}
}

func TestInvitationByNameOrThroughAGroup(t *testing.T) {
	h := newHouse(t)
	general, _ := h.State().CategoryByName("General")
	general.Info.Invitations = true
	h.Must(t, root, &chat.ChangeCategory{ID: general.ID, Info: general.Info})
	team := &chat.CreateGroup{Info: event.GroupInfo{Name: "Team"}, Members: []event.Principal{aliceURI}}
	group := event.GroupPrincipal(h.Must(t, root, team).Result.Group)
	alice := h.tab(t).signIn("alice")
	for name, member := range map[string]event.Principal{"by name": aliceURI, "by group": group} {
		id := h.Must(t, root, &chat.CreateRoom{
			Info:   event.RoomInfo{Name: name, Category: general.ID},
			Access: []event.Access{{Principal: member, Role: event.RoleMember}},
		}).Result.Room
		if r, _ := alice.listed(id); !r.Invited || r.InvitedByName != (member == aliceURI) {
			t.Errorf("%s: invited %t, by name %t", name, r.Invited, r.InvitedByName)
		}
	}
}
