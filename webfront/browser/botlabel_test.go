package browser

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/browser/view"
	"parley/webfront/internal/tickets"
)

func TestBotLabelSaysHowAMessageWasFirstSent(t *testing.T) {
	h := newHouse(t)
	bob, lobby := h.tab(t).signIn("bob"), h.rooms["Lobby"]
	_, live := h.bot(t, "alice", "secret alice", "Lobby").listen("")
	check := func(where string, m view.Message) {
		t.Helper()
		if !m.Hidden && m.By.Bot != strings.HasPrefix(m.Text, "scripted") {
			t.Errorf("%s: %q has bot = %t", where, m.Text, m.By.Bot)
		}
	}
	checkStored := func(when string) {
		t.Helper()
		for _, path := range []string{"history", "posts?ids=1,2,3", "posts/1/thread"} {
			var got struct{ Messages []view.Message }
			bob.ask("GET", fmt.Sprintf("/rooms/%s/%s", lobby, path), nil, &got, 200)
			if len(got.Messages) == 0 {
				t.Errorf("%s has no messages", path)
			}
			for _, m := range got.Messages {
				check(path+" "+when, m)
			}
		}
	}

	bob.says(lobby, "typed")
	ofAllRooms, ofOneRoom := h.botAccount(t), h.bot(t, "bob", "secret bob", "Lobby")
	denial := `{"text":"scripted","reply_to":1,"bot":false,"by":{"bot":false}}`
	ofAllRooms.expect(ofAllRooms.do("POST", "/rooms/Lobby/messages", denial, "Content-Type", "application/json"), 200)
	ofOneRoom.expect(ofOneRoom.do("POST", "/messages", "scripted too"), 200)
	ofOneRoom.expect(ofOneRoom.do("PUT", "/messages/1", "typed, and edited with a token"), 200)
	for _, key := range []string{"once", "twice"} {
		bob.ask("PUT", fmt.Sprintf("/rooms/%s/posts/2", lobby), Post{Key: key, Text: "scripted, " + key}, nil, 200)
	}
	for range 6 {
		check("live", live().Message)
	}
	checkStored("with tokens")
	for _, b := range []*bot{ofAllRooms, ofOneRoom} {
		b.expect(b.do("DELETE", "/token", ""), 204)
	}
	checkStored("without tokens")
}

func TestBotLabelOfReactionsPinsAndMentions(t *testing.T) {
	h := newHouse(t)
	alice, bob, lobby := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.rooms["Lobby"]
	ofAllRooms, ofOneRoom := h.botAccount(t), h.bot(t, "bob", "secret bob", "Lobby")
	listener := h.bot(t, "alice", "secret alice", "Lobby")
	check := func(where string, by view.Person, want bool) {
		t.Helper()
		if by.Name != "Bob" || by.Bot != want {
			t.Errorf("%s is by %+v, want Bob with bot = %t", where, by, want)
		}
	}

	alice.listen()
	ofOneRoom.expect(ofOneRoom.do("POST", "/messages", "@alice, lunch?"), 200)
	check("a mention", alice.want("mention").People[0], true)
	reply := `{"text":"at noon","reply_to":1}`
	ofAllRooms.expect(ofAllRooms.do("POST", "/rooms/Lobby/messages", reply, "Content-Type", "application/json"), 200)

	lines, _ := listener.listen("?with=reactions")
	ofAllRooms.expect(ofAllRooms.do("PUT", "/rooms/Lobby/messages/1/reactions/👍", ""), 204)
	ofOneRoom.expect(ofOneRoom.do("PUT", "/messages/1/reactions/✅", ""), 204)
	bob.ask("PUT", fmt.Sprintf("/rooms/%s/posts/1/reactions/🎉", lobby), nil, nil, 204)
	ofOneRoom.expect(ofOneRoom.do("PUT", "/pins/1", ""), 204)
	const byHand = "🎉"
	for heard := 0; heard < 4; {
		if !lines.Scan() {
			t.Fatal("the stream has ended:", lines.Err())
		}
		if lines.Text() == "" { // a heartbeat
			continue
		}
		var act heardAct
		if err := json.Unmarshal(lines.Bytes(), &act); err != nil {
			t.Fatal(err)
		}
		check("the line "+act.Type+act.Emoji, act.By, act.Emoji != byHand)
		heard++
	}

	checkStored := func(when string) view.Message {
		t.Helper()
		var got History
		alice.ask("GET", fmt.Sprintf("/rooms/%s/history", lobby), nil, &got, 200)
		first := got.Messages[0]
		if len(first.Reactions.List) != 3 {
			t.Fatalf("the reactions %s: %s", when, chips(first.Reactions))
		}
		for _, reaction := range first.Reactions.List {
			check(reaction.Emoji+" "+when, reaction.People[0], reaction.Emoji != byHand)
		}
		return first
	}
	// The summary of a thread must not reveal who holds a token.
	check("the thread's summary", checkStored("with tokens").Replies.People[0], false)
	for _, b := range []*bot{ofAllRooms, ofOneRoom} {
		b.expect(b.do("DELETE", "/token", ""), 204)
	}
	checkStored("without tokens")
}

func TestIncomingWebhookOnlyPosts(t *testing.T) {
	h, ticket := newHouse(t), tickets.New(accountOf("alerts"))
	lobby := h.rooms["Lobby"]
	token := chatcmd.IssueBotToken{User: ticket.User, SignIn: ticket.ID(), SHA256: ticket.Sum(), ForRoom: lobby}
	ticket.At = h.Must(t, root, &chatcmd.CreateBot{Token: token, Name: "Alerts", Room: lobby}).Offset
	webhook := &bot{t: t, h: h, token: ticket.String()}
	h.tab(t).signIn("bob").says(lobby, "merger")
	reply := webhook.do("POST", "/messages", `{"text":"hi","reply_to":1}`, "Content-Type", "application/json")
	if got := webhook.expect(reply, 200); strings.Contains(got, "merger") {
		t.Errorf("the answer quotes the room: %s", got)
	}
	for _, path := range []string{"/history", "/pins", "/messages/1/thread", "/messages"} {
		webhook.expect(webhook.do("GET", path, ""), 403)
	}
	webhook.expect(webhook.do("DELETE", "/token", ""), 204)
}

func TestTokenStopsWhenItsIssuerJoinsASide(t *testing.T) {
	h, ticket := newHouse(t), tickets.New(accountOf("build"))
	issuer := chat.Origin{By: accountOf("alice")}.AsAdministrator(sure(roles.Of("administrator")))
	token := chatcmd.IssueBotToken{User: ticket.User, SignIn: ticket.ID(), SHA256: ticket.Sum()}
	ticket.At = h.Must(t, issuer, &chatcmd.CreateBot{Token: token, Name: "Build", Room: h.rooms["Lobby"]}).Offset
	build := &bot{t: t, h: h, token: ticket.String()}
	build.expect(build.do("GET", "/rooms/Lobby/pins", ""), 200)
	stream := build.do("GET", "/events", "")
	defer stream.Body.Close()

	barrier := event.WallInfo{Name: "Deals", A: issuer.By, B: accountOf("bob")}
	barrier.Exempt = []event.RoomID{h.rooms["Lobby"]}
	h.Must(t, root, &chat.SetWall{Info: barrier})
	if got := build.expect(build.do("GET", "/rooms/Lobby/pins", ""), 403); !strings.Contains(got, "barrier") {
		t.Errorf("the refusal does not name the cause: %s", got)
	}
	h.tab(t).signIn("bob").says(h.rooms["Lobby"], "merger")
	if heard, _ := io.ReadAll(stream.Body); strings.Contains(string(heard), "merger") { // the server breaks it off
		t.Errorf("the open stream went on: %s", heard)
	}
}
