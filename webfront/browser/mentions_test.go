package browser

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/browser/view"
)

// mentioned reads everything: the projection has a test of its own.
func (p *pool) mentioned(user event.Principal, visit func(event.RoomID, uint64) bool) error {
	for r := range p.State().Rooms() {
		list, err := p.History(context.Background(), r.ID, 1, r.LastMessage)
		if err != nil {
			return err
		}
		for _, m := range history.Current(list) {
			if p.State().Mentions(p.State().Spans(m.Text, m.By, m.Offset), r.ID, user) && !visit(r.ID, m.ID) {
				return nil
			}
		}
	}
	return nil
}

// A user is told of a mention in a room that the browser is not in, and finds it when the browser comes back.
func TestMentions(t *testing.T) {
	h := newHouse(t)
	alice, bob := h.tab(t).signIn("alice"), h.tab(t).signIn("bob")
	lobby := h.rooms["Lobby"]
	bob.listen()
	for _, text := range []string{"hello @alice", "hello @Bob, look"} {
		alice.ask("POST", "/rooms/"+string(lobby)+"/posts", Post{Key: text, Text: text}, nil, 200)
	}
	told := bob.want("mention")
	if told.Room != lobby || told.People[0].Name != "Alice" || !slices.Equal(told.Messages, []uint64{2}) {
		t.Errorf("told %+v", told)
	}
	phone := h.tab(t).signIn("bob")
	if got := phone.listen(); len(got.Mentions) != 1 || !slices.Equal(got.Mentions[lobby], []uint64{2}) || got.Rooms[0].Read != 0 {
		t.Errorf("on the phone: %v, read up to %d", got.Mentions, got.Rooms[0].Read)
	}

	// A mention that was skipped does not hold up the read mark, on any device. A device that is behind changes nothing.
	phone.ask("PUT", "/rooms/"+string(lobby)+"/read", Read{ID: 2, Skipped: []uint64{2}}, nil, 204)
	if r := bob.want("room").Rooms[0]; r.Read != 2 || !slices.Equal(r.Skipped, []uint64{2}) {
		t.Errorf("told %+v", r)
	}
	phone.ask("PUT", "/rooms/"+string(lobby)+"/read", Read{ID: 1}, nil, 204)
	if got := h.tab(t).signIn("bob").listen(); !slices.Equal(got.Mentions[lobby], []uint64{2}) || got.Rooms[0].Read != 2 {
		t.Errorf("after skipping: %v, read up to %d", got.Mentions, got.Rooms[0].Read)
	}
	phone.ask("PUT", "/rooms/"+string(lobby)+"/read", Read{ID: 2}, nil, 204)
	if got := h.tab(t).signIn("bob").listen().Mentions; len(got) != 0 {
		t.Errorf("after reading: %v", got)
	}
}

func TestMentionsAfterARebuild(t *testing.T) {
	var rebuilding atomic.Bool
	h := newHouse(t, func(c *Config) {
		all := c.Mentions
		c.Mentions = func(user event.Principal, visit func(event.RoomID, uint64) bool) error {
			if rebuilding.Load() {
				return errors.New("behind")
			}
			return all(user, visit)
		}
		c.Spans = func(string, event.Principal, event.Offset) ([]spans.Span, bool) { return nil, !rebuilding.Load() }
	})
	alice, bob, lobby := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.rooms["Lobby"]
	earlier := alice.says(lobby, "@bob earlier")
	h.Advance(2 * time.Minute)
	rebuilding.Store(true)
	bob.listen()
	edited := alice.says(lobby, "@bob by mistake")
	alice.ask("PUT", fmt.Sprintf("/rooms/%s/posts/%d", lobby, edited), Post{Key: "edit", Text: "nobody"}, nil, 200)
	var page History
	bob.ask("GET", "/rooms/"+string(lobby)+"/history", nil, &page, 200)
	if guessed := spans.Mentioned(page.Messages[0].Spans); len(guessed) > 0 {
		t.Errorf("without the accounts of its time, an old message mentions %v", guessed)
	}
	h.front.hub.Tick()
	bob.want("aside")

	rebuilding.Store(false)
	h.front.hub.Tick()
	if got := bob.want("unmentioned").Messages; !slices.Equal(got, []uint64{edited}) {
		t.Errorf("the edit has removed the mentions %v", got)
	}
	if got := bob.want("mentions").Mentions[lobby]; !slices.Equal(got, []uint64{earlier}) {
		t.Errorf("after the rebuild the mentions are %v", got)
	}
}

func TestMessageNamesTheGroupsOfItsReader(t *testing.T) {
	h := newHouse(t)
	create := &chat.CreateGroup{Info: event.GroupInfo{Name: "traders"}, Members: []event.Principal{accountOf("bob")}}
	traders := event.GroupPrincipal(h.Must(t, root, create).Result.Group)
	alice, bob, lobby := h.tab(t).signIn("alice"), h.tab(t).signIn("bob"), h.rooms["Lobby"]
	alice.listenAt("/events?room=" + string(lobby))
	bob.listenAt("/events?room=" + string(lobby))
	alice.says(lobby, "@traders @here sell")
	for reader, want := range map[*tab][]event.Principal{alice: nil, bob: {traders}} {
		var page History
		var found Found
		reader.ask("GET", "/rooms/"+string(lobby)+"/history", nil, &page, 200)
		reader.ask("GET", "/messages?text=sell", nil, &found, 200)
		for i, m := range []view.Message{*reader.want("message").Message, page.Messages[0], found.Hits[0].Message} {
			if !slices.Equal(m.MyGroups, want) {
				t.Errorf("form %d of the message has the groups %v, want %v", i, m.MyGroups, want)
			}
		}
	}
}
