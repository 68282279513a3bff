package hub

import (
	"iter"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/webfront/internal/topicfeeds"
)

// renamedEvery is the least number of ticks between two digests with Renamed, because a directory sync takes many.
const renamedEvery = 10

// Subscribe makes the digests of a listener have the candidates for some topic feeds, in place of the earlier ones.
func (l *Listener) Subscribe(feeds []*topicfeeds.Feed) {
	l.hub.mu.Lock()
	defer l.hub.mu.Unlock()
	l.hub.subscribers.Set(l, feeds)
}

// noteTopicFeeds keeps for the next digests what an event means for topic feeds. The caller holds the lock, here and
// below.
func (h *Hub) noteTopicFeeds(e *event.Envelope, before *chat.State) {
	if h.subscribers.Len() == 0 {
		return
	}
	switch v := e.Event.(type) {
	case *event.Posted:
		n := &Notice{Offset: e.Offset, Room: e.Room, News: &notices.Posted{Event: e, Message: v}}
		for l := range h.subscribers.Candidates(n.Prepared()) {
			d := h.digest(l)
			d.Candidates = append(d.Candidates, n)
		}
	case *event.TopicFeedSeen:
		for l := range h.users.of(e.By) {
			h.digest(l).requested = true
		}
	case *event.RoomChanged:
		h.noteReaders(e.Room, v, before)
		if was, _ := before.Room(e.Room); was.Info.Name != v.Info.Name {
			h.noteRoomName(e.Room, h.watching.of(e.Room))
			h.noteRoomName(e.Room, h.finding.of(e.Room))
		}
	case *event.CategoryChanged:
		if was, _ := before.Category(v.Category); was.Info.ChatHistory != v.Info.ChatHistory {
			h.noteRights(h.subscribers.All())
		}
	case *event.UserChanged:
		was, _ := before.User(v.User)
		h.renamed = h.renamed || was.Info.DisplayName != v.Info.DisplayName
	case *event.UserCreated, *event.UserRenamed, *event.UserRemoved:
		h.renamed = true
	}
}

func (h *Hub) noteRoomName(room event.RoomID, listeners iter.Seq[*Listener]) {
	for l := range listeners {
		d := h.digest(l)
		d.RenamedRooms = append(d.RenamedRooms, room)
	}
}

// noteReaders notes who may have got the right to search a room that has changed.
func (h *Hub) noteReaders(room event.RoomID, change *event.RoomChanged, before *chat.State) {
	was, _ := before.Room(room)
	if now, _ := h.state.Room(room); now.LastMessage == 0 {
		return
	}
	access, info := change.Access, &change.Info
	if was.Info.Privacy != info.Privacy || was.Info.Category != info.Category || was.Info.Disabled != info.Disabled {
		if info.Privacy == event.PrivacyOpen {
			h.noteRights(h.subscribers.All())
		}
		access = slices.Collect(h.state.Access(room))
	}
	for _, a := range access {
		h.noteRights(h.within(h.state, a.Principal))
	}
}

func (h *Hub) noteRights(listeners iter.Seq[*Listener]) {
	for l := range listeners {
		h.digest(l).Rights = true
	}
}

// noteRenamed is called at each tick.
func (h *Hub) noteRenamed() {
	h.renamedPause = max(0, h.renamedPause-1)
	if !h.renamed || h.renamedPause > 0 {
		return
	}
	h.renamed, h.renamedPause = false, renamedEvery
	for l := range h.subscribers.All() {
		if own, _ := h.state.Sidebar(l.in.User); len(own.TopicFeeds) > 0 {
			h.digest(l).Renamed = true
		}
	}
}

// marked returns the notice for the changed marks of a user.
func (h *Hub) marked(user event.Principal, rooms []event.RoomID, before *chat.State) *Marked {
	isRescoped := func(room event.RoomID) bool {
		return topicfeeds.IsOwnRoom(before, user, room) != topicfeeds.IsOwnRoom(h.state, user, room)
	}
	return &Marked{Rooms: rooms, Rewound: before.Mark(user, rooms[0]).Rewinds != h.state.Mark(user, rooms[0]).Rewinds,
		Rescoped: slices.ContainsFunc(rooms, isRescoped)}
}
