package browser

import (
	"context"
	"slices"
	"testing"

	"parley/log/event"
	"parley/projections/history"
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
