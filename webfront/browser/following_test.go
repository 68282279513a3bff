package browser

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

func threadPath(room event.RoomID, id uint64) string {
	return fmt.Sprintf("/rooms/%s/posts/%d/thread", room, id)
}

// wantUnreadReplies checks what a new tab of a user is told of the threads of a room.
func (h *house) wantUnreadReplies(t *testing.T, name string, want int) {
	t.Helper()
	got := 0
	for _, thread := range h.tab(t).signIn(name).listen().Followed {
		got += thread.Unread
	}
	if got != want {
		t.Errorf("%s has %d unread replies, want %d", name, got, want)
	}
}

func TestFollowingAThread(t *testing.T) {
	h := newHouse(t)
	h.setPassword(t, "carol", "secret carol", true)
	lobby := h.rooms["Lobby"]
	alice, bob, carol := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.tab(t).signIn("carol")
	root := alice.says(lobby, "Welcome!")
	first := bob.replies(lobby, root, "thanks")
	h.wantUnreadReplies(t, "alice", 1)
	h.wantUnreadReplies(t, "bob", 0)
	h.wantUnreadReplies(t, "carol", 0)

	carol.ask("PUT", threadPath(lobby, first), body{"following": true}, nil, 200)
	alice.ask("PUT", threadPath(lobby, root), body{"following": false}, nil, 200)
	second := bob.replies(lobby, root, "again")
	bob.replies(lobby, root, "and again")
	h.wantUnreadReplies(t, "alice", 0)
	h.wantUnreadReplies(t, "carol", 2)

	carol.ask("PUT", threadPath(lobby, root), body{"read": second}, nil, 200)
	carol.ask("PUT", threadPath(lobby, root), body{"read": first}, nil, 200) // from a slower tab
	h.wantUnreadReplies(t, "carol", 1)

	tooLong := body{"key": "k", "text": "@alice " + strings.Repeat("long ", 5000), "reply_to": root}
	bob.ask("POST", "/rooms/"+string(lobby)+"/posts", tooLong, nil, 413)
	bob.replies(lobby, root, "that was refused")
	h.wantUnreadReplies(t, "alice", 0)

	mention := bob.replies(lobby, root, "@alice, are you there?")
	bob.replies(lobby, root, "hello?")
	h.wantUnreadReplies(t, "alice", 2)
	listed, mentions := alice.listed(lobby)
	if len(mentions) != 1 || mentions[0] != mention {
		t.Errorf("the mentions of Alice in %s are %v, want only %d", listed.Name, mentions, mention)
	}

	alice.ask("PUT", threadPath(h.rooms["Board"], 1), body{"following": true}, nil, 404)
	alice.ask("PUT", threadPath(lobby, 99), body{"following": true}, nil, 404)
}

func TestRepliesPushNoMentionOutOfItsList(t *testing.T) {
	h := newHouse(t)
	lobby := h.rooms["Lobby"]
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	root := alice.says(lobby, "Welcome!")
	const mentions = maxMentioned + 5
	for range mentions {
		bob.says(lobby, "@alice please sign")
		bob.replies(lobby, root, "thanks")
	}
	var found Found
	alice.ask("GET", "/mentions", nil, &found, 200)
	if len(found.Hits) != mentions {
		t.Errorf("the list has %d messages, want the %d unread mentions", len(found.Hits), mentions)
	}
	h.wantUnreadReplies(t, "alice", mentions)
}

// roomTexts returns the texts of a page that the room shows, and the page.
func (b *tab) roomTexts(room event.RoomID, query string) (texts string, page History) {
	b.t.Helper()
	b.ask("GET", "/rooms/"+string(room)+"/history?"+query, nil, &page, 200)
	var shown []string
	for _, m := range page.Messages {
		if !m.InThread {
			shown = append(shown, m.Text)
		}
	}
	return fmt.Sprint(shown), page
}

func TestLongThreadDoesNotFillThePageOfItsRoom(t *testing.T) {
	h := newHouse(t)
	lobby := h.rooms["Lobby"]
	alice := h.tab(t).signIn("alice")
	alice.says(lobby, "before")
	root := alice.says(lobby, "question")
	for range 2 * longestReadThread {
		alice.replies(lobby, root, "reply")
	}
	decision := Post{Key: rand.Text(), Text: "decision", Traits: event.Traits{ReplyTo: root}}
	alice.ask("POST", "/rooms/"+string(lobby)+"/posts", decision, nil, 200)
	last := alice.replies(lobby, root, "reply")

	texts, page := alice.roomTexts(lobby, "fold=true&limit=2")
	if texts != "[question decision]" || len(page.Messages) != 2 || page.First != root || page.Last != last {
		t.Errorf("the newest page shows %s, and is %+v", texts, page)
	}
	for query, want := range map[string]string{
		fmt.Sprint("fold=true&limit=2&before=", page.First): "[before]",
		"fold=true&limit=1&after=1":                         "[question]",
		fmt.Sprint("fold=true&limit=5&after=", root):        "[decision]",
	} {
		if texts, _ := alice.roomTexts(lobby, query); texts != want {
			t.Errorf("%s: %s, want %s", query, texts, want)
		}
	}
	if _, page := alice.roomTexts(lobby, "limit=5"); len(page.Messages) != 5 || page.Messages[4].ID != last {
		t.Errorf("a program that does not ask for folding gets %+v, want the last five messages", page.Messages)
	}
}

// A reply is folded only where something leads to it.
func TestRepliesThatCannotFold(t *testing.T) {
	h := newHouse(t)
	h.allowDirect(t)
	alice, lobby := h.tab(t).signIn("alice"), h.rooms["Lobby"]
	var direct view.Room
	alice.ask("POST", "/direct", body{"with": []string{"bob"}}, &direct, 200)
	alice.replies(direct.ID, alice.says(direct.ID, "question"), "in a direct conversation")

	var first Committed
	alice.ask("POST", "/rooms/"+string(lobby)+"/posts", Post{Key: "first", Text: "question"}, &first, 200)
	reply := alice.replies(lobby, first.ID, "folded")
	removed := []event.MessageRef{{MessageID: first.ID, Offset: first.Offset}}
	h.Must(t, root, &chat.RemoveMessages{Room: lobby, Messages: removed})
	alice.replies(lobby, reply, "after the first message was removed")

	for _, posted := range auditlog.Of[*event.Posted](t, h.Log).Now() {
		if posted.ThreadOnly != (posted.Text == "folded") {
			t.Errorf("%q has thread_only: %v", posted.Text, posted.ThreadOnly)
		}
	}
	if texts, _ := alice.roomTexts(lobby, "fold=true"); texts != "[folded after the first message was removed]" {
		t.Errorf("the room shows %s", texts)
	}
}

func TestChangedRepliesStayInTheirThread(t *testing.T) {
	h := newHouse(t)
	alice, lobby := h.tab(t).signIn("alice"), h.rooms["Lobby"]
	posts := "/rooms/" + string(lobby) + "/posts/"
	question := alice.says(lobby, "question")
	edited, deleted := alice.replies(lobby, question, "one"), alice.replies(lobby, question, "two")
	alice.says(lobby, "last")
	alice.ask("PUT", fmt.Sprint(posts, edited), Post{Key: "edit", Text: "one for @bob"}, nil, 200)
	alice.ask("DELETE", fmt.Sprint(posts, deleted, "?key=delete"), nil, nil, 200)
	_, page := alice.roomTexts(lobby, "fold=true")
	var folded []uint64
	for _, m := range page.Messages {
		if m.InThread {
			folded = append(folded, m.ID)
		}
	}
	if !slices.Equal(folded, []uint64{edited, deleted}) {
		t.Errorf("the messages %v are folded, want %d and %d", folded, edited, deleted)
	}
	alice.replies(lobby, question, "three")
	h.wantUnreadReplies(t, "bob", 1)
}

func TestRetryOfAReplyThatAddsFollowers(t *testing.T) {
	h := newHouse(t)
	lobby, bob := h.rooms["Lobby"], h.tab(t).signIn("bob")
	reply := body{"key": "k", "text": "@alice?", "reply_to": bob.says(lobby, "Lunch"), "thread_only": true}
	var first, again Committed
	bob.ask("POST", "/rooms/"+string(lobby)+"/posts", reply, &first, 200)
	bob.ask("POST", "/rooms/"+string(lobby)+"/posts", reply, &again, 200)
	if first.ID != 2 || again.ID != first.ID || again.Offset != first.Offset {
		t.Errorf("the reply is %+v, and its retry %+v", first, again)
	}
	h.wantUnreadReplies(t, "alice", 1)
}
