package browser

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

// Older history arrives in a room where people talk. The page reads in the order of posting, and nobody is told of news.
func TestHistoryByTime(t *testing.T) {
	h := newHouse(t)
	alice, bob, path := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), "/rooms/"+string(h.rooms["Lobby"])
	post := func(text string) { alice.ask("POST", path+"/posts", Post{Key: text, Text: text}, nil, 200) }
	load := func(ids ...uint64) {
		r, _ := h.State().Room(h.rooms["Lobby"])
		c := &chat.ImportMessages{Room: r.ID, Sifted: true, After: r.LastImported}
		for _, id := range ids {
			c.Messages = append(c.Messages, chat.ImportedMessage{ID: id, Author: "sip:alice@contoso.test", PostedAt: event.Time(id), Text: fmt.Sprint("@bob@contoso.test ", id)})
		}
		h.Must(t, root, c)
	}
	post("one")
	bob.ask("PUT", path+"/read", map[string]int{"id": 1}, nil, 204)
	bob.listen()
	load(5, 6) // they keep their ids
	h.front.tick(time.Now())
	if r := bob.want("room").Rooms[0]; !r.ByTime || !slices.Equal(r.Imports, [][2]uint64{{2, 6}}) {
		t.Errorf("the list is told %+v", r)
	}
	post("two") // 7
	load(1, 2)  // 8, 9
	load(3)     // 10
	for query, want := range map[string]string{
		"":                 "[8 9 10 5 6 1 7] {true 10}",
		"limit=3":          "[6 1 7] {false 10}",
		"limit=2&before=1": "[5 6] {false 0}",
		"before=5":         "[8 9 10] {true 0}",
		"before=8":         "[] {true 0}",
		"after=1":          "[7] {false 10}",
		"after=7":          "[] {false 10}",
		"after=99":         "[] {false 10}",
		"limit=3&after=10": "[5 6 1] {false 1}",
		"limit=4&around=5": "[9 10 5 6] {false 0}",
		"limit=4&around=9": "[8 9 10 5] {true 0}",
	} {
		var got History
		bob.ask("GET", path+"/history?"+query, nil, &got, 200)
		var ids []uint64
		for _, m := range got.Messages {
			ids = append(ids, m.ID)
		}
		if text := fmt.Sprint(ids, *got.ByTime); text != want || len(ids) > 0 && (got.First != ids[0] || got.Last != ids[len(ids)-1]) {
			t.Errorf("%s: %s from %d to %d, want %s", query, text, got.First, got.Last, want)
		}
	}

	// Bots get what was posted after their last message, and then what is new.
	b := h.bot(t, "bob", "secret bob", "Lobby")
	streams := map[string][]uint64{"?after=0": {8, 9, 10, 5, 6, 1, 7}, "?after=9": {10, 5, 6, 1, 7}, "?after=1": {7}, "?after=7": nil, "?after=10": nil, "": nil}
	next := map[string]func() Heard{}
	for query := range streams {
		_, next[query] = b.listen(query)
	}
	load(4)
	post("three")
	for query, want := range streams {
		for _, id := range append(want, 12) {
			if m := next[query](); m.ID != id {
				t.Fatalf("%q: message %d, want %d", query, m.ID, id)
			}
		}
	}
}
