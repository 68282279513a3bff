package browser

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/internal/tickets"
)

func TestBotLabelSaysHowAMessageWasFirstSent(t *testing.T) {
	h := newHouse(t)
	bob, lobby := h.tab(t).signIn("bob"), h.rooms["Lobby"]
	_, live := h.bot(t, "alice", "secret alice", "Lobby").listen("")
	check := func(where string, m Message) {
		t.Helper()
		if !m.Hidden && m.By.Bot != strings.HasPrefix(m.Text, "scripted") {
			t.Errorf("%s: %q has bot = %t", where, m.Text, m.By.Bot)
		}
	}
	checkStored := func(when string) {
		t.Helper()
		for _, path := range []string{"history", "posts?ids=1,2,3", "posts/1/thread"} {
			var got struct{ Messages []Message }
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
