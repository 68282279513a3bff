package browser

import (
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

// chips returns reactions as a line, with a star for the user's own.
func chips(r *view.Reactions) string {
	var all []string
	for i := 0; r != nil && i < len(r.List); i++ {
		x := r.List[i]
		words := []string{fmt.Sprint(x.Emoji, x.Count)}
		for _, p := range x.People {
			words = append(words, p.Name)
		}
		if r.Mine != nil && slices.Contains(*r.Mine, x.Emoji) {
			words = append(words, "*")
		}
		all = append(all, strings.Join(words, " "))
	}
	return strings.Join(all, ", ")
}

func TestReactions(t *testing.T) {
	h := newHouse(t)
	lobby := h.rooms["Lobby"]
	room := "/rooms/" + string(lobby)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	bob.listen()
	bob.ask("POST", room+"/enter", nil, nil, 200)
	react := func(b *tab, method string, id int, emoji string, status int) {
		t.Helper()
		b.ask(method, fmt.Sprintf("%s/posts/%d/reactions/%s", room, id, url.PathEscape(emoji)), nil, nil, status)
	}
	stored := func(b *tab, want string) {
		t.Helper()
		var got History
		if b.ask("GET", room+"/history", nil, &got, 200); chips(got.Messages[0].Reactions) != want {
			t.Errorf("the history has %q, want %q", chips(got.Messages[0].Reactions), want)
		}
	}
	told := func(want string) {
		t.Helper()
		if got := chips(bob.want("reactions").Reactions[1]); got != want {
			t.Errorf("the stream has %q, want %q", got, want)
		}
	}
	alice.ask("POST", room+"/posts", Post{Key: "1", Text: "ship it?"}, nil, 200)
	alice.ask("PUT", room+"/posts/1", Post{Key: "2", Text: "ship it today?"}, nil, 200)

	react(alice, "PUT", 2, "❤️", 204) // by any version
	told("❤️1 Alice")
	react(bob, "PUT", 1, "❤", 204) // the same emoji
	told("❤️2 Alice Bob *")
	told("❤️2 Alice Bob")
	if got := h.during(t, func() { react(bob, "PUT", 1, "❤️", 204); react(bob, "DELETE", 1, "👍", 204) }); len(got) > 0 {
		t.Errorf("requests that change nothing lead to %+v", got)
	}
	react(bob, "PUT", 1, "no", 400)
	react(bob, "PUT", 9, "👍", 404)
	react(alice, "PUT", 1, "#️⃣", 204)
	stored(bob, "❤️2 Alice Bob *, #️⃣1 Alice")
	if r, _ := h.State().Room(lobby); r.LastMessage != 2 {
		t.Errorf("reactions have taken ids: %d", r.LastMessage)
	}

	// A reaction stays its author's under a new address, and is not that of the next owner of the old one.
	was, _ := h.State().User("sip:alice@contoso.test")
	h.Must(t, root, &chat.ChangeUser{User: was.URI, To: "sip:alicia@contoso.test", Info: was.Info})
	h.setPassword(t, "alicia", "secret alicia", false)
	h.setPassword(t, "alice", "secret alice", true)
	alicia, other := h.tab(t).signIn("alicia"), h.tab(t).signIn("alice")
	react(other, "DELETE", 1, "❤️", 204)
	react(other, "PUT", 1, "❤️", 204)
	stored(other, "❤️3 Alicia Bob Alice *, #️⃣1 Alicia")
	react(other, "DELETE", 1, "❤️", 204)
	stored(other, "❤️2 Alicia Bob, #️⃣1 Alicia")
	react(alicia, "DELETE", 1, "❤️", 204)
	stored(alicia, "❤️1 Bob, #️⃣1 Alicia *")

	for i := range chat.MaxEmoji - 2 {
		react(alicia, "PUT", 1, string(rune('😀'+i)), 204)
	}
	react(alicia, "PUT", 1, "🚀", 413)
	react(alicia, "PUT", 1, "❤️", 204)
	alicia.ask("DELETE", room+"/posts/1?key=3", nil, nil, 200)
	react(alicia, "PUT", 1, "❤️", 404)
	stored(alicia, "")
}

// Quotes and pins are read like other messages: in their newest version, with the right, and on record.
func TestQuotesAndPins(t *testing.T) {
	h := newHouse(t)
	lobby := h.rooms["Lobby"]
	room := "/rooms/" + string(lobby)
	alice := h.tab(t).signIn("alice")
	alice.listen()
	alice.ask("POST", room+"/enter", nil, nil, 200)
	for i, text := range []string{"one", "two", "three"} {
		alice.ask("POST", room+"/posts", Post{Key: fmt.Sprint(i), Text: text}, nil, 200)
	}
	alice.ask("PUT", room+"/posts/1", Post{Key: "4", Text: "one, corrected"}, nil, 200)
	alice.ask("POST", room+"/posts", Post{Key: "5", Text: "an answer", Traits: event.Traits{ReplyTo: 4}}, nil, 200)
	alice.ask("POST", room+"/posts", Post{Key: "6", Text: "to nothing", Traits: event.Traits{ReplyTo: 99}}, nil, 400)

	var got History
	reads := h.during(t, func() { alice.ask("GET", room+"/posts?ids=5,1,2,77", nil, &got, 200) })
	if m := got.Messages; len(m) != 3 || m[0].Text != "two" || m[1].ID != 1 || m[1].Text != "one, corrected" || m[2].ReplyTo != 1 {
		t.Errorf("%+v", m)
	}
	var ranges []uint64
	for _, e := range reads {
		ranges = append(ranges, e.(*event.HistoryRead).First, e.(*event.HistoryRead).Last)
	}
	if !slices.Equal(ranges, []uint64{2, 2, 4, 5}) {
		t.Errorf("recorded: %v", ranges)
	}
	alice.ask("GET", room+"/posts?ids=1,x", nil, nil, 400)
	alice.ask("GET", room+"/posts?ids=1"+strings.Repeat(",1", chat.MaxHistory), nil, nil, 413)

	pins := func(want ...uint64) {
		t.Helper()
		for !slices.Equal(alice.want("room").Rooms[0].Pins, want) { // want ends the test if they never come
		}
	}
	alice.ask("PUT", room+"/pins/3", nil, nil, 204)
	alice.ask("PUT", room+"/pins/4", nil, nil, 204)
	pins(3, 1)
	alice.ask("DELETE", room+"/posts/3?key=7", nil, nil, 200)
	h.front.tick(time.Now())
	pins(1)
	alice.ask("DELETE", room+"/pins/1", nil, nil, 204)
	pins()
}

func TestBotsReactAndPin(t *testing.T) {
	h := newHouse(t)
	b := h.bot(t, "bob", "secret bob", "lobby")
	b.expect(b.do("POST", "/messages", "deploy?"), 200)
	b.expect(b.do("GET", "/messages?with=more", ""), 400)
	acts, _ := b.listen("?with=reactions")
	_, next := b.listen("")
	b.expect(b.do("PUT", "/messages/1/reactions/"+url.PathEscape("✅"), ""), 204)
	b.expect(b.do("PUT", "/pins/1", ""), 204)
	for _, want := range []heardAct{{Type: "reacted", Emoji: "✅"}, {Type: "pinned"}} {
		var got heardAct
		for acts.Scan() && acts.Text() == "" {
		}
		if err := json.Unmarshal(acts.Bytes(), &got); err != nil || got.Type != want.Type || got.Emoji != want.Emoji || got.Message != 1 || got.By.Name != "Bob" || got.At.IsZero() {
			t.Errorf("%s, want %+v", acts.Text(), want)
		}
	}
	b.expect(b.do("POST", "/messages", "done"), 200)
	if m := next(); m.Text != "done" {
		t.Errorf("a program that has not asked for them gets %+v", m)
	}
	_, next = b.listen("?after=0")
	if m := next(); !m.Pinned || chips(m.Reactions) != "✅1 Bob *" {
		t.Errorf("from the history: %+v", m)
	}
	if got := b.expect(b.do("GET", "/pins", ""), 200); !strings.Contains(got, `{"pins":[1]}`) {
		t.Error(got)
	}
}

// Whatever the page's picker offers is a reaction.
func TestEveryEmojiOfThePickerIsOne(t *testing.T) {
	b, err := os.ReadFile("../page/client/writing/emoji.txt")
	if err != nil {
		t.Fatal(err)
	}
	_, list, _ := strings.Cut(string(b), "\n\n") // after its credit
	n := 0
	for line := range strings.Lines(list) {
		if words := strings.Fields(line); len(words) > 0 {
			if n++; !chat.IsEmoji(words[0]) {
				t.Errorf("%+q is refused", line)
			}
		}
	}
	if n < 1000 {
		t.Errorf("the picker has %d emoji", n)
	}
}
