package browser

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"parley/internal/testutil/auditlog"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

// botAccount returns a program with a token for all rooms of Bob.
func (h *house) botAccount(t *testing.T) *bot {
	b := &bot{t: t, h: h}
	request := http.Request{Header: http.Header{}}
	request.SetBasicAuth("bob", "secret bob")
	answer := b.expect(b.do("POST", "/token", "", "Authorization", request.Header.Get("Authorization")), 201)
	var issued accountToken
	if err := json.Unmarshal([]byte(answer), &issued); err != nil {
		t.Fatal(err)
	}
	b.token = issued.Token
	return b
}

// events opens the stream of the account, and returns a function that waits for its next event.
func (b *bot) events(query string) (next func() botEvent) {
	lines := bufio.NewScanner(b.do("GET", "/events"+query, "").Body)
	return func() (e botEvent) {
		b.t.Helper()
		for lines.Scan() && lines.Text() == "" { // a heartbeat
		}
		if err := json.Unmarshal(lines.Bytes(), &e); err != nil {
			b.t.Fatalf("%q: %v", lines.Text(), err)
		}
		return e
	}
}

func (h *house) allowDirect(t *testing.T) {
	h.changeGeneral(t, func(info *event.CategoryInfo) { info.Direct = true })
}

func (h *house) changeGeneral(t *testing.T, change func(*event.CategoryInfo)) {
	category, _ := h.State().CategoryByName("General")
	change(&category.Info)
	h.Must(t, root, &chat.ChangeCategory{ID: category.ID, Info: category.Info})
}

func TestStreamOfABotAccount(t *testing.T) {
	h := newHouse(t)
	h.allowDirect(t)
	b, alice, lobby := h.botAccount(t), h.tab(t).signIn("alice"), h.rooms["Lobby"]
	alice.says(lobby, "before the stream")
	next := b.events("")
	ready := next()
	if ready.Type != "ready" || ready.Address != accountOf("bob").Address() {
		t.Fatalf("the stream begins with %+v", ready)
	}

	var direct view.Room
	alice.ask("POST", "/direct", body{"with": []string{"bob"}}, &direct, 200)
	foreign := h.open(t, "New")[0]
	first := alice.says(lobby, "plain")
	alice.says(foreign, "not for the bot")
	alice.says(foreign, "@bob are you there?")
	b.expect(b.do("POST", "/rooms/Lobby/messages", "its own"), 200)
	alice.says(direct.ID, "private")
	alice.ask("PUT", fmt.Sprintf("/rooms/%s/posts/%d", lobby, first), Post{Key: "edit", Text: "plain"}, nil, 200)
	want := []string{
		"message plain false false",
		"message @bob are you there? true false",
		"message private false true",
		"changed plain false false",
	}
	cursors := []string{ready.Cursor}
	expect := func(next func() botEvent, want []string) {
		t.Helper()
		for _, line := range want {
			e := next()
			if e.Message == nil {
				t.Fatalf("got %+v, want %s", e, line)
			}
			if got := fmt.Sprint(e.Type, " ", e.Text, " ", e.Mentioned, e.Direct); got != line {
				t.Errorf("got %s, want %s", got, line)
			}
			cursors = append(cursors, e.Cursor)
		}
	}
	expect(next, want)
	for i, cursor := range cursors[:len(want)] {
		resumed := b.events("?after=" + cursor)
		resumed()
		expect(resumed, want[i:])
	}
	b.expect(b.do("GET", "/events?after=7", ""), 400)
	b.expect(b.do("GET", "/events?after=0-999999", ""), 409)

	b.expect(b.do("DELETE", "/token", ""), 204)
	if e := next(); e.Type != "end" || e.Reason != "signed_out" {
		t.Errorf("after the token has ended: %+v", e)
	}
}

// A bot that has missed more than one step reads gets all of it, in the order of the log.
func TestBotAccountCatchesUp(t *testing.T) {
	h := newHouse(t)
	b, alice := h.botAccount(t), h.tab(t).signIn("alice")
	rooms := []event.RoomID{h.rooms["Lobby"], h.open(t, "Other")[0]}
	h.tab(t).signIn("bob").ask("PUT", "/rooms/"+string(rooms[1])+"/mark", body{"joined": true}, nil, 200)
	cursor := b.events("")().Cursor
	const missed = 160
	for i := range missed {
		room := rooms[0]
		if i%5 == 0 {
			room = rooms[1]
		}
		alice.says(room, fmt.Sprint(i))
	}
	next := b.events("?after=" + cursor)
	next()
	for i := range missed {
		if e := next(); e.Message == nil || e.Text != fmt.Sprint(i) {
			t.Fatalf("event %d is %+v", i, e.Message)
		}
	}
}

func TestBotAccountGetsOnlyWhatItMayRead(t *testing.T) {
	h := newHouse(t)
	b, alice, lobby := h.botAccount(t), h.tab(t).signIn("alice"), h.rooms["Lobby"]
	h.closedRoom(t, "Plans", accountOf("alice"), accountOf("bob"))
	plans := h.rooms["Plans"]
	cursor := cursorAt(h.State(), h.State().Offset())
	alice.says(plans, "while it was a member")
	noRole := []event.Access{{Principal: accountOf("bob")}}
	h.Must(t, root, &chat.ChangeRoom{ID: plans, Info: room(h, "Plans"), Access: noRole})
	alice.says(plans, "@bob is out")
	public := alice.says(lobby, "for all")

	next := b.events("?after=" + cursor)
	next()
	if e := next(); e.Message == nil || e.Text != "for all" {
		t.Errorf("the bot gets %+v", e.Message)
	}
	reads := auditlog.Of[*event.HistoryRead](t, h.Log).Now()
	if len(reads) != 1 || reads[0].First != public || reads[0].Last != public {
		t.Errorf("the audit log has the reads %+v, want one of message %d", reads, public)
	}
	b.expect(b.do("GET", "/rooms/Plans/history?ids=1", ""), 403)
}

func TestBotAccountConverses(t *testing.T) {
	h := newHouse(t)
	h.allowDirect(t)
	b, alice, lobby := h.botAccount(t), h.tab(t).signIn("alice"), h.rooms["Lobby"]
	contains := func(answer, want string) {
		t.Helper()
		if !strings.Contains(answer, want) {
			t.Errorf("%s lacks %s", answer, want)
		}
	}
	asJSON := []string{"Content-Type", "application/json"}
	question := alice.says(lobby, "question")
	reply := fmt.Sprintf(`{"text":"42","reply_to":%d,"thread_only":true}`, question)
	b.expect(b.do("POST", "/rooms/Lobby/messages", reply, asJSON...), 200)
	thread := b.expect(b.do("GET", fmt.Sprintf("/rooms/Lobby/messages/%d/thread", question), ""), 200)
	contains(thread, `"name":"Bob","bot":true},"text":"42"`)
	contains(thread, `"in_thread":true`)
	contains(b.expect(b.do("POST", "/direct", `{"with":["alice"]}`, asJSON...), 200), `"direct":true`)
	contains(b.expect(b.do("GET", "/rooms", ""), 200), `"name":"Lobby"`)
	b.expect(b.do("POST", "/rooms/Board/messages", "secret"), 404)
	b.expect(b.do("POST", "/messages", "to no room"), 400)

	ofOneRoom := h.bot(t, "alice", "secret alice", "Lobby")
	for _, path := range []string{
		"/events", "/rooms", "/rooms/Lobby/pins", "/rooms/Lobby/members", "/search?text=question", "/files/1/a.txt",
	} {
		ofOneRoom.expect(ofOneRoom.do("GET", path, ""), 403)
	}
	if h.State().IsBot(accountOf("alice")) {
		t.Error("the token of one room makes its owner a bot")
	}
}

func TestBotAccountIsToldOfRoomsWithoutHistory(t *testing.T) {
	h := newHouse(t)
	next := h.botAccount(t).events("")
	next()
	h.changeGeneral(t, func(info *event.CategoryInfo) { info.ChatHistory = false })
	if e := next(); e.Type != "skipped" || e.Room != h.rooms["Lobby"] || e.Reason != "history_off" {
		t.Errorf("the bot gets %+v", e)
	}
}

func TestBotAccountListsMembersOnRecord(t *testing.T) {
	h := newHouse(t)
	h.closedRoom(t, "Plans", accountOf("alice"), accountOf("bob"))
	b := h.botAccount(t)
	if got := b.expect(b.do("GET", "/rooms/Plans/members", ""), 200); !strings.Contains(got, `"name":"Alice`) {
		t.Errorf("the members are %s", got)
	}
	b.expect(b.do("GET", "/rooms/Board/members", ""), 404)
	if reads := auditlog.Of[*event.MembersListed](t, h.Log).Now(); len(reads) != 1 || !reads[0].Endpoint.IsBot() {
		t.Errorf("the audit log has %+v, want one read with the token", reads)
	}
}
