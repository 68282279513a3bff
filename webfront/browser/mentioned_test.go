package browser

import (
	"slices"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

func TestUnseenMentionsAreListedBeforeSeenOnesGetAPlace(t *testing.T) {
	t.Parallel()
	h := newHouse(t)
	lobby := h.rooms["Lobby"]
	alice, bob := h.tab(t).signIn("alice"), h.inside(t, lobby)
	post := func(text string, replyTo uint64) uint64 {
		h.Must(t, bob, &chat.Post{Room: lobby, Text: text, Traits: event.Traits{ReplyTo: replyTo}})
		room, _ := h.State().Room(lobby)
		return room.LastMessage
	}
	question := alice.says(lobby, "when")
	skipped, unread, unreadReply := post("@alice sign", 0), post("@alice approve", 0), post("@alice soon", question)
	var seen []uint64
	for range maxMentioned + 5 {
		seen = append(seen, post("@alice later", question))
	}
	read := Read{ID: skipped, Skipped: []uint64{skipped}, Seen: seen}
	alice.ask("PUT", "/rooms/"+string(lobby)+"/read", read, nil, 204)
	unseen := []uint64{skipped, unread, unreadReply}
	if _, counted := alice.listed(lobby); !slices.Equal(counted, unseen) {
		t.Fatalf("the page counts %v, want %v", counted, unseen)
	}

	var found Found
	alice.ask("GET", "/mentions", nil, &found, 200)
	var got []uint64
	for _, hit := range found.Hits {
		got = append(got, hit.Message.ID)
	}
	want := slices.Concat(unseen, seen[len(seen)-(maxMentioned-len(unseen)):])
	slices.Reverse(want)
	if !slices.Equal(got, want) {
		t.Errorf("the list has %v, want %v", got, want)
	}
}
