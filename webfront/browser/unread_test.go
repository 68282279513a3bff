package browser

import (
	"fmt"
	"slices"
	"testing"

	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/browser/view"
)

// wantUnread checks which of some ids the web client counts as unread in a room.
func wantUnread(t *testing.T, r view.Room, among []uint64, want ...uint64) {
	t.Helper()
	got := slices.DeleteFunc(slices.Clone(among), func(id uint64) bool {
		contains := func(run [2]uint64) bool { return run[0] <= id && id <= run[1] }
		return id <= r.Read || slices.Contains(slices.Concat(r.Aside, r.Seen), id) ||
			slices.ContainsFunc(slices.Concat(r.Removed, r.Imports), contains)
	})
	if !slices.Equal(got, want) {
		t.Errorf("%v are unread, want %v, in %+v", got, want, r)
	}
}

func TestOwnMessagesAreNotUnread(t *testing.T) {
	h := newHouse(t)
	alice, bob, lobby := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.rooms["Lobby"]
	softphone, all := h.inside(t, lobby), []uint64{1, 2, 3}
	bob.listen()
	h.Must(t, softphone, &chat.Post{Room: lobby, Text: "question"})
	alice.says(lobby, "answer")
	h.Must(t, softphone, &chat.Post{Room: lobby, Text: "thanks"})
	h.front.hub.Tick()
	wantUnread(t, bob.want("room").Rooms[0], all, 2)
	wantUnread(t, bob.listen().Rooms[0], all, 2)

	bob.ask("PUT", "/rooms/"+string(lobby)+"/read", Read{ID: 3}, nil, 204)
	bob.ask("PUT", "/rooms/"+string(lobby)+"/mark", body{"unread_from": 3}, nil, 200)
	wantUnread(t, bob.listen().Rooms[0], all, 3)
}

func TestMessagesClearedUnderAHoldAreNotUnread(t *testing.T) {
	h := newHouse(t)
	alice, bob, lobby := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.rooms["Lobby"]
	cleared := alice.says(lobby, "cleared")
	wantUnread(t, bob.listen().Rooms[0], []uint64{cleared}, cleared)
	onBob := event.HoldInfo{Reason: "inquiry", Authors: []event.Principal{accountOf("bob")}}
	revision := h.Must(t, root, &chat.SetHold{Hold: "Matter", Info: onBob}).Offset
	look := chat.Look{Holds: []chat.Seen{{Hold: "Matter", Revision: revision}}, To: cleared}
	h.Must(t, root, &chat.ClearRoom{Room: lobby, Until: h.Now(), Look: look})
	if len(auditlog.Of[*event.MessagesPurged](t, h.Log).Now()) != 1 {
		t.Fatal("the hold does not cover the room")
	}
	h.front.hub.Tick()
	for r := (view.Room{}); len(r.Removed) == 0; {
		r = bob.want("room").Rooms[0]
	}
	wantUnread(t, bob.listen().Rooms[0], []uint64{cleared})
	later := alice.says(lobby, "later")
	wantUnread(t, bob.listen().Rooms[0], []uint64{cleared, later}, later)
}

func TestTabsShareTheScanOfUnreadMessages(t *testing.T) {
	h := newHouse(t)
	lobby := h.rooms["Lobby"]
	author := h.inside(t, lobby)
	for range 120 {
		h.Must(t, author, &chat.Post{Room: lobby, Text: "news"})
	}
	var cache view.HeaderCache
	scans := 0
	timeline := func() (history.Timeline, error) {
		scans++
		return h.front.reader.Timeline(t.Context())
	}
	for _, step := range []struct {
		name                             string
		first, last, removals, wantFirst uint64
		wantScans                        int
	}{
		{"the first tab", 110, 119, 0, 110, 1},
		{"fewer messages", 112, 118, 0, 112, 1},
		{"more messages", 10, 119, 0, 20, 2},
		{"more than a scan takes", 1, 119, 0, 20, 2},
		{"a new message", 1, 120, 0, 21, 3},
		{"a removal", 1, 120, 1, 21, 4},
	} {
		want := view.HeaderRange{Room: lobby, First: step.first, Last: step.last, Removals: step.removals}
		kept, first, err := cache.Newest(want, timeline)
		if err != nil {
			t.Fatal(err)
		}
		if first != step.wantFirst || kept[0].ID != first || kept[len(kept)-1].ID != step.last {
			t.Errorf("%s: from %d on, the messages are %v", step.name, first, kept)
		}
		if scans != step.wantScans {
			t.Errorf("%s: %d scans, want %d", step.name, scans, step.wantScans)
		}
	}
}

func TestCorrectionsAreNotUnreadAfterARestore(t *testing.T) {
	h := newHouse(t)
	alice, lobby := h.tab(t).signIn("alice"), h.rooms["Lobby"]
	edited, deleted := alice.says(lobby, "edited"), alice.says(lobby, "deleted")
	alice.ask("PUT", fmt.Sprintf("/rooms/%s/posts/%d", lobby, edited), Post{Key: "edit", Text: "new"}, nil, 200)
	alice.ask("DELETE", fmt.Sprintf("/rooms/%s/posts/%d?key=gone", lobby, deleted), nil, nil, 200)
	h.Must(t, root, &chat.RecordRecovery{Recovery: event.PoolRecovered{Kept: []event.NodeID{"n1"}}})
	later := h.tab(t).signIn("alice").says(lobby, "later")
	wantUnread(t, h.tab(t).signIn("bob").listen().Rooms[0], []uint64{1, 2, 3, 4, 5, later}, edited, later)
}

// After a migration, a list of own messages for every room would make the first event of a page several times as long.
func TestOwnImportedMessagesAreNotListed(t *testing.T) {
	h := newHouse(t)
	alice, bob, lobby := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.rooms["Lobby"]
	old := chat.ImportedMessage{ID: 1, Author: accountOf("bob"), PostedAt: 1, Text: "old"}
	h.Must(t, root, &chat.ImportMessages{Room: lobby, Messages: []chat.ImportedMessage{old}})
	onlyImported := bob.listen().Rooms[0]
	question := alice.says(lobby, "question")
	answer := bob.says(lobby, "answer")
	mixed := bob.listen().Rooms[0]

	wantUnread(t, onlyImported, []uint64{old.ID})
	wantUnread(t, mixed, []uint64{old.ID, question, answer}, question)
	if len(onlyImported.Seen) > 0 || !slices.Equal(mixed.Seen, []uint64{answer}) {
		t.Errorf("own messages: %v after the import, %v after the answer", onlyImported.Seen, mixed.Seen)
	}
}
