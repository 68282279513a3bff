package browser

import (
	"reflect"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/webfront/admin/admintest"
	"parley/webfront/browser/view"
)

func TestChangePassword(t *testing.T) {
	vault, err := passwords.NewVault(func() ([][]byte, error) { return [][]byte{make([]byte, 32)}, nil })
	if err != nil {
		t.Fatal(err)
	}
	h := houseOf(t, admintest.New(t, ""), func(c *Config) { c.Vault, c.DigestMD5 = vault, true })
	here, phone := h.tab(t).signIn("alice"), h.tab(t).signIn("alice")
	here.listen()
	here.ask("PUT", "/me/password", passwordChange{"secret bob", "new"}, nil, 403)
	for _, refused := range []string{"grüngrü", "Password1", "alice@contoso.test"} {
		here.ask("PUT", "/me/password", passwordChange{"secret alice", refused}, nil, 400)
	}
	phone.ask("GET", "/me", nil, nil, 200)
	here.ask("PUT", "/me/password", passwordChange{"secret alice", "grün ist"}, nil, 200)
	here.ask("GET", "/me", nil, nil, 200)
	phone.ask("GET", "/me", nil, nil, 401)
	phone.ask("POST", "/session", Credentials{"alice", "secret alice"}, nil, 401)
	phone.ask("POST", "/session", Credentials{"alice", "grün ist"}, nil, 200)
	account, _ := h.State().User(aliceURI)
	got, err := vault.Open(aliceURI, &account.Secret)
	want := passwords.Hash(aliceURI, admintest.Domain, "grün ist", true)
	hashes := [][][]byte{got.NT, got.SHA256, got.MD5}
	if err != nil || !reflect.DeepEqual(hashes, [][][]byte{want.NT, want.SHA256, want.MD5}) {
		t.Errorf("the hashes for NTLM and Digest are not those of the new password: %v", err)
	}

	// Guesses count together with those of the sign-in, also where that needs no password.
	h.restart(func(c *Config) { c.Unchallenged = true })
	bob := h.tab(t).signIn("bob")
	for range 5 {
		bob.ask("PUT", "/me/password", passwordChange{"", "new"}, nil, 403)
	}
	bob.ask("PUT", "/me/password", passwordChange{"secret bob", "new"}, nil, 429)
	h.tab(t).ask("POST", "/session", Credentials{"bob", "secret bob"}, nil, 429)
}

func TestNoPasswordToChange(t *testing.T) {
	h := newHouse(t, func(c *Config) { c.Unchallenged = true })
	h.Must(t, root, &chat.CreateUser{User: event.UserPrincipal("carol@" + admintest.Domain), Info: event.UserInfo{Enabled: true}})
	carol, me := h.tab(t), view.Me{}
	if carol.ask("POST", "/session", Credentials{Address: "carol"}, &me, 200); me.Password {
		t.Error("carol has a password")
	}
	carol.ask("PUT", "/me/password", passwordChange{"", "new"}, nil, 409)
}

func TestOwnSignIns(t *testing.T) {
	h := newHouse(t)
	phone, here, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	var got map[string][]ownSignIn
	here.ask("GET", "/me/sign-ins", nil, &got, 200)
	all := got["sign_ins"]
	if len(all) != 2 || !all[0].Current || all[1].Current || all[1].Address == "" || all[1].Client == "" {
		t.Fatalf("%+v", all)
	}
	bob.ask("DELETE", "/me/sign-ins/"+string(all[1].ID), nil, nil, 204)
	phone.ask("GET", "/me", nil, nil, 200)
	here.ask("DELETE", "/me/sign-ins/"+string(all[1].ID), nil, nil, 204)
	phone.ask("GET", "/me", nil, nil, 401)
	here.ask("DELETE", "/me/sign-ins/"+string(all[0].ID), nil, nil, 204)
	here.ask("GET", "/me", nil, nil, 401)
}

func TestArchived(t *testing.T) {
	h := newHouse(t)
	lobby, _ := h.State().Room(h.rooms["Lobby"])
	for i, c := range []struct {
		feed        event.FeedInfo
		lobby, pool bool
	}{
		{event.FeedInfo{Rooms: []event.RoomID{h.rooms["Board"]}}, false, false},
		{event.FeedInfo{Kinds: []string{"joined"}}, false, false},
		{event.FeedInfo{Categories: []event.CategoryID{lobby.Info.Category}}, true, false},
		{event.FeedInfo{}, true, true},
	} {
		c.feed.Adapter = "jsonl"
		h.Must(t, root, &chat.SetFeed{Feed: "feed" + string(rune('a'+i)), Info: c.feed, From: 1})
		if r, me := view.RoomOf(h.State(), &lobby, aliceURI), view.MeOf(h.State(), aliceURI); r.Archived != c.lobby || me.Archived != c.pool {
			t.Errorf("with %+v, the Lobby is archived: %t, and all rooms: %t", c.feed, r.Archived, me.Archived)
		}
	}
	for _, feed := range []string{"feedc", "feedd"} {
		h.Must(t, root, &chat.RemoveFeed{Feed: feed})
	}
	if view.RoomOf(h.State(), &lobby, aliceURI).Archived || view.MeOf(h.State(), aliceURI).Archived {
		t.Error("removed feeds still count")
	}
}
