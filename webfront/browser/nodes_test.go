package browser

import (
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/pagestream"
	"parley/webfront/browser/view"
)

// lagging is a node that stays at an old state until it hears from the leader.
type lagging struct {
	Pool
	old atomic.Pointer[chat.State]
}

func (p *lagging) State() *chat.State {
	if old := p.old.Load(); old != nil {
		return old
	}
	return p.Pool.State()
}

func (p *lagging) Submit(r chat.Request, done func(chat.Outcome, error)) {
	p.old.Store(nil)
	p.Pool.Submit(r, done)
}

// A node that is behind finds the rooms and messages that came through another node.
func TestNodeBehind(t *testing.T) {
	node := new(lagging)
	h := newHouse(t, func(c *Config) { node.Pool, c.Pool = c.Pool, node })
	alice := h.tab(t).signIn("alice")
	old := h.State()
	lobby, _ := old.Room(h.rooms["Lobby"])
	made := h.Must(t, root, &chat.CreateRoom{Info: event.RoomInfo{Name: "New", Category: lobby.Info.Category, Privacy: event.PrivacyOpen, Type: event.RoomNormal}})
	node.old.Store(old)
	alice.ask("POST", "/rooms/"+string(made.Result.Room)+"/enter", nil, nil, 200)

	alice.says(made.Result.Room, "tug")
	var found Found
	node.old.Store(old)
	alice.ask("GET", "/messages?text=tug", nil, &found, 200)
	if len(found.Hits) != 1 {
		t.Errorf("the search finds %+v", found)
	}
	var listed Rooms
	node.old.Store(old)
	alice.ask("GET", "/rooms?suggest=true", nil, nil, 200)
	if node.old.Load() == nil {
		t.Error("suggestions have cost a request to the leader")
	}
	alice.ask("GET", "/rooms", nil, &listed, 200)
	if !slices.ContainsFunc(listed.Rooms, func(r view.Room) bool { return r.Name == "New" }) {
		t.Errorf("the list lacks the new room: %+v", listed)
	}
}

// A node that is cut off sends its browsers away, so that they can come to another one.
func TestCutOffNode(t *testing.T) {
	var cut atomic.Bool
	h := newHouse(t, func(c *Config) { c.CutOff = cut.Load })
	h.front.beat = 10 * time.Millisecond
	alice := h.tab(t).signIn("alice")
	alice.listen()
	cut.Store(true)
	defer time.AfterFunc(time.Minute, h.server.CloseClientConnections).Stop()
	var last pagestream.Told
	for last = range alice.events {
	}
	if last.Type != "end" || last.Reason != "no_leader" {
		t.Errorf("the stream ends with %+v", last)
	}
	alice.ask("GET", "/events", nil, nil, 503)
}
