package browser

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

// line is a message of a history as the page shows it.
func line(m *view.Message) string {
	out := fmt.Sprint(m.ID)
	switch {
	case m.Hidden:
		return out + " hidden"
	case m.Withdrawn:
		out += " withdrawn"
	default:
		out += " " + m.Text
	}
	if m.Replaces != 0 {
		out += fmt.Sprint(" for ", m.Replaces)
	}
	if m.Edited != nil {
		out += fmt.Sprint(" as ", m.Version)
	}
	return out
}

func (b *tab) history(room event.RoomID, query string) string {
	b.t.Helper()
	var h History
	b.ask("GET", "/rooms/"+string(room)+"/history"+query, nil, &h, 200)
	var out []string
	for i := range h.Messages {
		out = append(out, line(&h.Messages[i]))
	}
	return strings.Join(out, "; ")
}

// Users correct and delete their own messages. All devices hear it, and the history has the newest version in the place of the first.
func TestCorrections(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	lobby := h.rooms["Lobby"]
	posts := "/rooms/" + string(lobby) + "/posts"
	bob.listen()
	bob.ask("POST", "/rooms/"+string(lobby)+"/enter", nil, nil, 200)
	alice.ask("POST", posts, Post{Key: "1", Text: "at nine", Alert: true}, nil, 200)
	bob.ask("POST", posts, Post{Key: "1", Text: "fine"}, nil, 200)

	// A request that is repeated, also after another correction, takes effect once.
	var first, second, again Committed
	alice.ask("PUT", posts+"/1", Post{Key: "2", Text: "at ten\r\nsharp"}, &first, 200)
	alice.ask("PUT", posts+"/1", Post{Key: "3", Text: "at eleven"}, &second, 200)
	alice.ask("PUT", posts+"/1", Post{Key: "2", Text: "at ten\r\nsharp"}, &again, 200)
	if first.ID != 3 || second.ID != 4 || again.ID != 3 {
		t.Errorf("the corrections are messages %d, %d and %d", first.ID, second.ID, again.ID)
	}
	for _, want := range []string{"1 at nine", "2 fine", "3 at ten\nsharp for 1", "4 at eleven for 1"} {
		if m := bob.want("message").Message; line(m) != want || m.Alert != (m.ID != 2) {
			t.Errorf("bob hears %+v, want %s", m, want)
		}
	}
	for query, want := range map[string]string{
		"":                 "1 at eleven as 4; 2 fine; 3 hidden; 4 at eleven for 1",
		"?before=3":        "1 at eleven as 4; 2 fine",
		"?after=2":         "3 hidden; 4 at eleven for 1",
		"?after=2&limit=1": "3 hidden",
	} {
		if got := bob.history(lobby, query); got != want {
			t.Errorf("history%s: %s, want %s", query, got, want)
		}
	}
	if r := h.tab(t).signIn("bob").listen().Rooms[0]; r.Last != 4 || r.LastNew != 2 {
		t.Errorf("the newest message is %d, the newest new one %d", r.Last, r.LastNew)
	}

	var found Found
	bob.ask("GET", "/messages?text=at", nil, &found, 200)
	if len(found.Hits) != 1 || line(&found.Hits[0].Message) != "1 at eleven as 4" {
		t.Errorf("found %+v", found.Hits)
	}

	// Only one's own.
	bob.ask("PUT", posts+"/1", Post{Key: "4", Text: "never"}, nil, 403)
	bob.ask("DELETE", posts+"/1?key=5", nil, nil, 403)
	alice.ask("PUT", posts+"/9", Post{Key: "6", Text: "never"}, nil, 404)
	alice.ask("PUT", posts+"/x", Post{Key: "6", Text: "never"}, nil, 400)
	alice.ask("PUT", posts+"/1", Post{Text: "without a key"}, nil, 400)
	alice.ask("PUT", posts+"/1", Post{Key: "7"}, nil, 400)

	for range 2 {
		alice.ask("DELETE", posts+"/4?key=8", nil, nil, 200)
	}
	alice.ask("DELETE", posts+"/1?key=9", nil, nil, 409)
	if m := bob.want("message").Message; line(m) != "5 withdrawn for 1" || m.Text != "" {
		t.Errorf("bob hears %+v", m)
	}
	if got, want := bob.history(lobby, ""), "1 withdrawn as 5; 2 fine; 3 hidden; 4 hidden; 5 withdrawn for 1"; got != want {
		t.Errorf("history: %s, want %s", got, want)
	}

	// Once the first version is removed, the newest one has a place of its own. What was replaced does not come back.
	bob.ask("PUT", posts+"/2", Post{Key: "10", Text: "fine!"}, nil, 200)
	var at [7]event.Offset
	for o := event.Offset(1); o <= h.Log.Head().Offset; o++ {
		run, err := h.Log.Read(o, 1)
		if err != nil {
			t.Fatal(err)
		}
		if p, ok := run[0].Event.(*event.Posted); ok {
			at[p.MessageID] = o
		}
	}
	remove := func(id uint64) {
		h.Must(t, root, &chat.RemoveMessages{Room: lobby, Messages: []event.MessageRef{{MessageID: id, Offset: at[id]}}})
	}
	remove(2)
	if got, want := bob.history(lobby, "?after=5"), "6 fine! for 2 as 6"; got != want {
		t.Errorf("history: %s, want %s", got, want)
	}
	remove(5)
	if got, want := bob.history(lobby, ""), "1 hidden; 3 hidden; 4 hidden; 6 fine! for 2 as 6"; got != want {
		t.Errorf("history: %s, want %s", got, want)
	}
	h.Advance(chat.CorrectWithin + time.Second)
	bob.ask("PUT", posts+"/6", Post{Key: "11", Text: "too late"}, nil, 403)
}

// A correction tells only those whom the message did not mention before.
func TestCorrectedMention(t *testing.T) {
	h := newHouse(t, func(c *Config) {
		c.Mentions = func(_ event.Principal, visit func(event.RoomID, uint64) bool) error {
			if r, _ := c.Pool.State().RoomByName("Lobby"); r.LastMessage >= 2 {
				visit(r.ID, 2) // the first version with his name
			}
			return nil
		}
	})
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	posts := "/rooms/" + string(h.rooms["Lobby"]) + "/posts"
	bob.listen()
	alice.ask("POST", posts, Post{Key: "1", Text: "look"}, nil, 200)
	alice.ask("PUT", posts+"/1", Post{Key: "2", Text: "@bob, look"}, nil, 200)
	if told := bob.want("mention"); told.Messages[0] != 2 || told.People[0].Name != "Alice" {
		t.Errorf("told %+v", told)
	}
	alice.ask("PUT", posts+"/1", Post{Key: "3", Text: "@bob, look!"}, nil, 200)
	alice.ask("POST", posts, Post{Key: "4", Text: "and again, @bob"}, nil, 200)
	if told := bob.want("mention"); told.Messages[0] != 4 {
		t.Errorf("told again: %+v", told)
	}
}

// Programs correct and delete messages by the id that they got, and hear corrections of others.
func TestBotCorrections(t *testing.T) {
	h := newHouse(t)
	b := h.bot(t, "bob", "secret bob", "lobby")
	b.expect(b.do("POST", "/messages", "build 42 runs"), 200)
	b.expect(b.do("PUT", "/messages/1", "build 42 is red"), 200)
	if got := b.expect(b.do("PUT", "/messages/1", `{"text":"build 42 is green"}`, "Content-Type", "application/json", "Idempotency-Key", "k"), 200); !strings.HasPrefix(got, `{"id":3,`) {
		t.Errorf("the correction is %s", got)
	}
	b.expect(b.do("POST", "/messages", "oops"), 200)
	b.expect(b.do("DELETE", "/messages/4", ""), 200)
	b.expect(b.do("DELETE", "/messages/4", ""), 409)
	b.expect(b.do("PUT", "/messages/9", "x"), 404)
	_, heard := b.listen("?after=0")
	for _, want := range []string{"3 build 42 is green for 1", "5 withdrawn for 4"} {
		if m := heard(); line(&m.Message) != want {
			t.Errorf("heard %+v, want %s", m, want)
		}
	}
	b.expect(b.do("PUT", "/messages/1", "build 42 is old"), 200)
	if m := heard(); line(&m.Message) != "6 build 42 is old for 1" {
		t.Errorf("heard %+v", m)
	}
}

// A category can forbid corrections. Pages hear it at once, and they and programs get the reason.
func TestForbiddenCorrections(t *testing.T) {
	h := newHouse(t)
	alice, bot := h.tab(t).signIn("alice"), h.bot(t, "bob", "secret bob", "lobby")
	lobby := "/rooms/" + string(h.rooms["Lobby"])
	if r := alice.listen().Rooms[0]; !r.Corrections {
		t.Errorf("by default: %+v", r)
	}
	alice.ask("POST", lobby+"/enter", nil, nil, 200)
	alice.ask("POST", lobby+"/posts", Post{Key: "1", Text: "at nine"}, nil, 200)
	bot.expect(bot.do("POST", "/messages", "build 42 runs"), 200)
	g, _ := h.State().CategoryByName("General")
	set := func(forbidden bool) {
		t.Helper()
		g.Info.NoCorrections = forbidden
		h.Must(t, root, &chat.ChangeCategory{ID: g.ID, Info: g.Info})
		if told := alice.want("room"); told.Rooms[0].Corrections == forbidden {
			t.Errorf("forbidden: %v, alice hears %+v", forbidden, told.Rooms[0])
		}
	}
	set(true)
	alice.ask("PUT", lobby+"/posts/1", Post{Key: "2", Text: "at ten"}, nil, 403)
	alice.ask("DELETE", lobby+"/posts/1?key=3", nil, nil, 403)
	for _, method := range []string{"PUT", "DELETE"} {
		if got := bot.expect(bot.do(method, "/messages/2", "build 42 is red"), 403); !strings.Contains(got, "its category forbids it") {
			t.Errorf("%s: %s", method, got)
		}
	}
	set(false)
	alice.ask("PUT", lobby+"/posts/1", Post{Key: "4", Text: "at ten"}, nil, 200)
	bot.expect(bot.do("DELETE", "/messages/2", ""), 200)
}

// Authors cannot undo what an administrator has replaced, and everybody sees that the text is not theirs.
func TestReplacedByAdministrator(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	lobby := "/rooms/" + string(h.rooms["Lobby"])
	var was Committed
	alice.ask("POST", lobby+"/posts", Post{Key: "1", Text: "secret"}, &was, 200)
	h.Must(t, root, &chat.RemoveMessages{Room: h.rooms["Lobby"], Messages: []event.MessageRef{{MessageID: was.ID, Offset: was.Offset}}, Replace: true, Text: "gone"})
	alice.ask("PUT", lobby+"/posts/1", Post{Key: "2", Text: "secret"}, nil, 409)
	alice.ask("DELETE", lobby+"/posts/1?key=3", nil, nil, 409)
	var got History
	bob.ask("GET", lobby+"/history", nil, &got, 200)
	if len(got.Messages) != 1 || got.Messages[0].Text != "gone" || !got.Messages[0].ByAdmin {
		t.Errorf("bob sees %+v", got.Messages)
	}
}

// A correction of a version that was replaced on another device is refused. A request that is repeated is not: it is that version.
func TestCorrectedElsewhere(t *testing.T) {
	h := newHouse(t)
	laptop, phone := h.tab(t).signIn("alice"), h.tab(t).signIn("alice")
	posts := "/rooms/" + string(h.rooms["Lobby"]) + "/posts"
	laptop.ask("POST", posts, Post{Key: "1", Text: "at nine"}, nil, 200)
	for range 2 {
		phone.ask("PUT", posts+"/1?version=1", Post{Key: "2", Text: "at ten"}, nil, 200)
	}
	var why answer.Problem
	laptop.ask("PUT", posts+"/1?version=1", Post{Key: "2", Text: "at eleven"}, &why, 409)
	if why.Rule != "R13" {
		t.Errorf("refused with %+v", why)
	}
	laptop.ask("DELETE", posts+"/1?version=1&key=3", nil, nil, 409)
	laptop.ask("PUT", posts+"/1?version=x", Post{Key: "4", Text: "at eleven"}, nil, 400)
	laptop.ask("PUT", posts+"/1?version=2", Post{Key: "4", Text: "at eleven"}, nil, 200)
	if got, want := phone.history(h.rooms["Lobby"], "?before=2"), "1 at eleven as 3"; got != want {
		t.Errorf("history: %s, want %s", got, want)
	}
}

// Corrections and deleted messages do not count as unread, and a mention goes with its message.
func TestUnread(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	lobby := h.rooms["Lobby"]
	path := "/rooms/" + string(lobby)
	bob.listen()
	alice.ask("POST", path+"/posts", Post{Key: "1", Text: "@bob, look"}, nil, 200)
	alice.ask("POST", path+"/posts", Post{Key: "2", Text: "at nine"}, nil, 200)
	bob.want("mention")
	alice.ask("PUT", path+"/posts/2", Post{Key: "3", Text: "at ten"}, nil, 200)
	alice.ask("DELETE", path+"/posts/1?key=4", nil, nil, 200)
	h.front.tick(time.Now())
	if told := bob.want("aside"); !slices.Equal(told.Aside[lobby], []uint64{3, 1, 4}) {
		t.Errorf("told %+v", told)
	}
	if told := bob.want("unmentioned"); told.Room != lobby || !slices.Equal(told.Messages, []uint64{1}) {
		t.Errorf("told %+v", told)
	}
	bob.ask("PUT", path+"/follow", Follow{Follow: true}, nil, 200)
	if r := h.tab(t).signIn("bob").listen().Rooms[0]; r.Read != 0 || r.Last != 4 || !slices.Equal(r.Aside, []uint64{1, 3, 4}) {
		t.Errorf("the list has %+v", r)
	}
}
