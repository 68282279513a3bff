package browser

import (
	"crypto/rand"
	"fmt"
	"slices"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

// replies answers a message, and returns the id of the reply.
func (b *tab) replies(room event.RoomID, to uint64, text string) uint64 {
	b.t.Helper()
	var out Committed
	post := Post{Key: rand.Text(), Text: text, Traits: event.Traits{ReplyTo: to, ThreadOnly: true}}
	b.ask("POST", "/rooms/"+string(room)+"/posts", post, &out, 200)
	return out.ID
}

// thread returns the texts of the thread of a message, and the number of replies that its root has.
func (b *tab) thread(room event.RoomID, id uint64) string {
	b.t.Helper()
	var thread Thread
	b.ask("GET", fmt.Sprintf("/rooms/%s/posts/%d/thread", room, id), nil, &thread, 200)
	var parts []string
	for _, m := range thread.Messages {
		if m.Replies != nil {
			parts = append(parts, fmt.Sprintf("%s(%d)", m.Text, m.Replies.Count))
		} else {
			parts = append(parts, m.Text)
		}
	}
	return fmt.Sprint(parts)
}

func (b *tab) ownThreads() []ListedThread {
	b.t.Helper()
	var out struct{ Threads []ListedThread }
	b.ask("GET", "/threads", nil, &out, 200)
	return out.Threads
}

func TestThreads(t *testing.T) {
	h := newHouse(t)
	for _, name := range []string{"carol", "dave"} {
		h.setPassword(t, name, "secret "+name, true)
	}
	lobby := h.rooms["Lobby"]
	posts := "/rooms/" + string(lobby) + "/posts/"
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	carol, dave := h.tab(t).signIn("carol"), h.tab(t).signIn("dave")
	expect := func(what, got, want string) {
		t.Helper()
		if got != want {
			t.Errorf("%s: %q, want %q", what, got, want)
		}
	}
	unseen := func(name string) string { return fmt.Sprint(h.tab(t).signIn(name).listen().Mentions[lobby]) }

	question := alice.says(lobby, "when")
	dave.says(lobby, "other")
	alice.listen()
	dave.listen()
	first := bob.replies(lobby, question, "both")
	expect("the author of the root", alice.notified(true), "reply")
	second := carol.replies(lobby, first, "no")
	expect("a reply to a reply", alice.notified(true), "reply")
	third := bob.replies(lobby, second, "31st")
	expect("a third reply", alice.notified(true), "reply")
	expect("somebody outside the thread", dave.notified(true), "")
	expect("the mentions of Alice", unseen("alice"), "[]")
	h.wantUnreadReplies(t, "alice", 3)
	alice.ask("PUT", threadPath(lobby, question), body{"read": first}, nil, 200)
	h.wantUnreadReplies(t, "alice", 2)
	h.wantUnreadReplies(t, "carol", 1)
	h.wantUnreadReplies(t, "dave", 0)
	expect("by its root", dave.thread(lobby, question), "[when(3) both no 31st]")
	expect("by a reply", dave.thread(lobby, second), "[when(3) both no 31st]")

	bob.ask("PUT", fmt.Sprint(posts, third), Post{Key: "edit", Text: "30th"}, nil, 200)
	expect("an edit", alice.notified(true), "")
	carol.ask("DELETE", fmt.Sprint(posts, second, "?key=delete"), nil, nil, 200)
	expect("after an edit and a deletion", dave.thread(lobby, third), "[when(2) both 30th]")
	h.wantUnreadReplies(t, "alice", 1)
	if own := alice.ownThreads(); len(own) != 1 || own[0].First.Text != "when" || own[0].Last.Text != "30th" {
		t.Errorf("the threads of Alice: %+v", own)
	}
	if own := dave.ownThreads(); len(own) != 0 {
		t.Errorf("Dave does not follow the thread, and has it: %+v", own)
	}

	alice.ask("PUT", "/rooms/"+string(lobby)+"/mark", body{"notify": "none"}, nil, 200)
	bob.replies(lobby, second, "late")
	expect("in a muted room", alice.notified(true), "")
	expect("a reply to a deleted reply", dave.thread(lobby, question), "[when(3) both 30th late]")

	info := room(h, "Lobby")
	info.Privacy = event.PrivacyClosed
	nobody := event.Access{Principal: chat.Everyone} // without a role
	h.Must(t, root, &chat.ChangeRoom{ID: lobby, Info: info, Access: []event.Access{nobody}})
	alice.ask("GET", fmt.Sprint(posts, question, "/thread"), nil, nil, 403)
	h.wantUnreadReplies(t, "alice", 0)
	expect("Alice outside the room", fmt.Sprint(unseen("alice"), alice.ownThreads()), "[][]")
}

func TestThreadOutline(t *testing.T) {
	h := newHouse(t)
	lobby := h.rooms["Lobby"]
	posts := "/rooms/" + string(lobby) + "/posts"
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	question := alice.says(lobby, "when")
	alice.replies(lobby, question, "own")
	folded, deleted := bob.replies(lobby, question, "folded"), bob.replies(lobby, question, "deleted")
	var inRoom Committed
	bob.ask("POST", posts, Post{Key: "k", Text: "in the room", Traits: event.Traits{ReplyTo: question}}, &inRoom, 200)
	bob.ask("PUT", fmt.Sprint(posts, "/", folded), Post{Key: "edit", Text: "edited"}, nil, 200)
	bob.ask("DELETE", fmt.Sprint(posts, "/", deleted, "?key=delete"), nil, nil, 200)
	for range threadPage {
		bob.replies(lobby, question, "later")
	}
	var thread Thread
	alice.ask("GET", threadPath(lobby, question)+"?outline=true", nil, &thread, 200)
	want := []view.OutlinedReply{{ID: folded, Version: inRoom.ID + 1, InThread: true}, {ID: inRoom.ID}}
	if !slices.Equal(thread.Outline, want) {
		t.Errorf("the outline is %+v, want %+v", thread.Outline, want)
	}
}
