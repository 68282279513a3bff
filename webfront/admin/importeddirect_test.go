package admin_test

import (
	"strings"
	"testing"
	"time"

	"parley/internal/admin/objects"
	"parley/internal/past/recipients"
	"parley/internal/testutil/oldlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
)

var importOrigin = chat.Origin{By: "admin:boss", Node: "n1"}.AsPool()

// imported creates a secret room as an import does, with a message by each author. Its text is the author's name.
func (f *fixture) imported(name string, members []string, authors ...string) event.RoomID {
	f.t.Helper()
	general, _ := f.pool.State().CategoryByName("General")
	create := &chat.CreateRoom{Info: event.RoomInfo{Name: name, Category: general.ID, Privacy: event.PrivacySecret}}
	for _, member := range members {
		create.Access = append(create.Access, event.Access{Principal: userOrigin(member).By, Role: event.RoleMember})
	}
	f.pool.Advance(time.Second)
	room := f.pool.Must(f.t, importOrigin, create).Result.Room
	rows := &chat.ImportMessages{Room: room, Source: "sip:old@contoso.test"}
	for i, author := range authors {
		rows.Messages = append(rows.Messages, chat.ImportedMessage{
			ID: uint64(i + 1), Author: userOrigin(author).By, PostedAt: f.pool.Now() - 100 + event.Time(i),
			Text: author,
		})
	}
	f.pool.Must(f.t, importOrigin, rows)
	f.pool.Advance(time.Second)
	return room
}

func (f *fixture) rename(room event.RoomID, name string) {
	f.t.Helper()
	want[objects.Room](f, 200, "PATCH", "/rooms/"+string(room), `{"name":"`+name+`"}`)
}

func TestImportedDirectMessagesAreConversations(t *testing.T) {
	f, _ := indexed(t)
	f.desks()
	want[objects.Hold](f, 200, "PUT", "/holds/H", `{"user_uri":["alice","leaver"],"with_conversations":true}`)
	renamed := f.imported("Direct: alice, bob", []string{"alice", "bob"}, "bob")
	withLeaver := f.imported("Direct: carol, leaver", []string{"carol"}, "carol", "leaver")
	joined := f.imported("Direct: al, dave", []string{"dave"}, "dave")
	others := f.imported("Direct: bob, carol", []string{"bob", "carol"}, "bob")
	channel := f.imported("private", []string{"alice", "bob"}, "bob")
	f.rename(renamed, "Old times")
	f.rename(channel, "Direct: by name only")
	f.expectHeld(false, joined, "dave")
	want[objects.Room](f, 200, "PATCH", "/rooms/"+string(joined), `{"members":{"add":["alice"]}}`)
	f.removeAsPool("/users", "alice")

	f.expectHeld(true, renamed, "bob")
	f.expectHeld(true, withLeaver, "carol")
	f.expectHeld(true, joined, "dave")
	f.expectHeld(false, others, "bob")
	f.expectHeld(false, channel, "bob")
	f.same("search", f.pages("user_uri=hold:H&with_conversations=true"), "bob; carol; leaver; dave")
	if got := f.warnings("GET", "/holds?user=bob", ""); !strings.Contains(got, `custodians (1): ["H"]`) {
		t.Errorf("the holds of bob lack the one that keeps what he wrote to alice: %q", got)
	}
	want[objects.User](f, 201, "POST", "/users", `{"user":"erin","password":"correct horse"}`)
	f.same("holds of a stranger", f.warnings("GET", "/holds?user=erin", ""), "")
}

// A hold that was set before the import, or by an earlier release, gets the conversations that the state lacks.
func TestExistingHoldGetsImportedDirectMessages(t *testing.T) {
	f := fixtureOf(t, admintest.NewIn(t, "", event.Format04))
	node := chat.Origin{By: "node:n1", Node: "n1"}.AsPool()
	f.town()
	f.desks()
	completer := recipients.HoldCompleter{Finder: recipients.Finder{Log: f.pool.Log}}
	complete := func(changes int) {
		t.Helper()
		commands, err := completer.Missing(t.Context(), f.pool.State())
		if err != nil || len(commands) != changes {
			t.Fatalf("got %d commands and %v, want %d", len(commands), err, changes)
		}
		for _, command := range commands {
			f.pool.Must(t, node, command)
		}
	}
	want[objects.Hold](f, 200, "PUT", "/holds/H", `{"user_uri":["group:Desk"],"with_conversations":true}`)
	complete(0)
	hers := f.imported("Direct: alice, bob", []string{"alice", "bob"}, "bob")
	renamed := f.imported("Direct: bob, carol", []string{"bob", "carol"}, "bob")
	unchanged := f.imported("Direct: bob, dave", []string{"bob", "dave"}, "bob")
	f.rename(renamed, "Old times")
	if f.pool.State().Holds().IsConversation(hers) {
		t.Error("the state of format 0.4 has a row that 0.4 lacks")
	}
	complete(1)
	complete(0)
	f.expectHeld(true, hers, "bob")

	f.raiseToNewestFormat()
	want[any](f, 200, "PATCH", "/groups/Desk", `{"members":{"add":["dave","carol"]}}`)
	f.expectHeld(true, unchanged, "bob")
	f.expectHeld(false, renamed, "bob")
	complete(1)
	f.expectHeld(true, renamed, "bob")
}

func TestHoldWithRoomsWarnsOfImportedHistory(t *testing.T) {
	f, _ := indexed(t)
	warns := func(hold string) bool {
		got := f.warnings("PUT", "/holds/"+hold, `{"user_uri":["alice"],"with_rooms":true}`)
		return strings.Contains(got, "members at the import")
	}
	f.imported("hers", []string{"alice", "bob"}, "alice", "bob")
	f.imported("not hers", []string{"bob"}, "bob")
	before := warns("A")
	f.imported("left", []string{"bob"}, "alice", "bob")
	if after := warns("B"); before || !after {
		t.Errorf("it warns without a room that she has left: %t, with one: %t", before, after)
	}
	const search, warning = "/messages/page?user_uri=alice", "members at the import"
	f.expectReadWarns(true, search, warning)
	f.expectReadWarns(false, search+"&with_rooms=false", warning)
	f.expectReadWarns(false, search+"&room=hers", warning)
	f.expectReadWarns(false, search+"&start_date="+f.pool.Now().String(), warning)
}

func (f *fixture) expectReadWarns(wanted bool, path, text string) {
	f.t.Helper()
	if got := f.warnings("GET", path, ""); strings.Contains(got, text) != wanted {
		f.t.Errorf("%s should warn of %q: %t; got %q", path, text, wanted, got)
	}
}

func TestWarningOfDirectMessagesOfEarlierImports(t *testing.T) {
	const warning = "before format 0.5"
	f := fixtureOf(t, admintest.NewIn(t, "", oldlog.Format02))
	f.pool.RaiseFormat(t, event.Format04)
	f.town()
	holdLeaver := func() { // force confirms a custodian without an account
		want[objects.Hold](f, 200, "PUT", "/holds/H?force=true", `{"user_uri":["leaver"],"with_conversations":true}`)
	}
	holdLeaver()
	f.imported("Direct: alice, bob", []string{"alice", "bob"}, "bob")
	f.expectReadWarns(false, "/holds/H", warning)
	old := f.imported("Direct: bob, leaver", []string{"bob"}, "bob")
	f.pool.RaiseFormat(t, event.Format05)
	f.imported("Direct: alice, bot", []string{"alice"}, "alice")
	f.expectReadWarns(true, "/holds/H", warning)
	want[any](f, 200, "DELETE", "/holds/H", "")
	f.pool.Must(t, importOrigin, &chat.RemoveRoom{ID: old})
	holdLeaver()
	f.expectReadWarns(false, "/holds/H", warning)
}

func TestHoldKeepsImportedReactions(t *testing.T) {
	f, _ := indexed(t)
	alice, bob := userOrigin("alice").By, userOrigin("bob").By
	message := chat.ImportedMessage{ID: 2, Author: bob, PostedAt: f.pool.Now(), Text: "sell",
		Reactions: []event.Reaction{{Emoji: "👍", By: []event.Principal{alice, bob}}}}
	room := f.imported("private", []string{"bob"}, "bob")
	f.pool.Must(t, importOrigin, &chat.ImportMessages{Room: room, Messages: []chat.ImportedMessage{message}})
	f.expectHeld(false, room, "bob")
	want[objects.Hold](f, 200, "PUT", "/holds/H", `{"user_uri":["alice"]}`)
	f.expectHeld(true, room, "bob")
}
