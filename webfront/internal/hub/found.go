package hub

import (
	"parley/log/event"
	"parley/projections/chat"
)

// WatchFound is Watch for a room in which a listener has found messages. Digests tell only what may take these away.
// New messages cost it nothing, because one important message in an open room is found by every tab.
func (l *Listener) WatchFound(st *chat.State, room event.RoomID) {
	h := l.hub
	h.mu.Lock()
	defer h.mu.Unlock()
	l.join(&h.finding, room)
	if h.state.Offset() > st.Offset() { // the right may be lost already
		h.digest(l).requested = true
	}
}

// watchHits makes the tabs of a browser watch the rooms in which it has found messages, through whichever node.
// The caller holds the lock, here and below.
func (h *Hub) watchHits(e *event.Envelope, search *event.MessageSearched) {
	for l := range h.users.of(e.By) {
		if l.in.Endpoint != search.Endpoint {
			continue
		}
		for _, hit := range search.Shown {
			l.join(&h.finding, hit.Room)
		}
		l.put(&Notice{Offset: e.Offset, News: &Searched{Hits: search.Shown}})
	}
}

// noteRevisions gives the edits and removals in a room to those who have only found messages there.
func (h *Hub) noteRevisions(g *Growth) {
	if g.Revised == 0 {
		return
	}
	revisions := &Growth{Room: g.Room, Revised: g.Revised, Removed: g.Removed, Corrections: g.Corrections}
	for l := range h.finding.of(g.Room) {
		if !h.watching.has(g.Room, l) {
			d := h.digest(l)
			d.Grown = append(d.Grown, revisions)
		}
	}
}
