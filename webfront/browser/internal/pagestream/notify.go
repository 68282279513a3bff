package pagestream

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/webfront/browser/internal/view"
	"parley/webfront/internal/hub"
	"parley/webfront/internal/notify"
)

// notification is the event that tells a page to show one. It has no text: the page reads the message, which is recorded.
func notification(st *chat.State, e *event.Envelope, id uint64, why notify.Reason) Told {
	return Told{Type: "notify", Room: e.Room, People: senderOf(st, e), Messages: []uint64{id}, Reason: string(why)}
}

// senderOf returns Told.People for an event about a new message: its author, with the message's label.
func senderOf(st *chat.State, e *event.Envelope) []view.Person {
	posted, isPost := e.Event.(*event.Posted)
	return []view.Person{view.SenderOf(st, e.By, e.At, isPost && posted.ByBot())}
}

// wanted returns the event for the newest of some new messages of a room that the user wants to be told of, if any. Mentions have
// their own.
func (p *Stream) wanted(st *chat.State, room event.RoomID, heard bool, posts ...*hub.Notice) []Told {
	if !p.hasCompiled {
		p.compileFeeds(st)
	}
	if r, _ := st.Room(room); len(p.notifying) == 0 && st.Notify(&r, p.user) != event.NotifyAll {
		return nil // as for nearly all readers of a large room
	}
	r, _ := st.Room(room) // this copy is allocated
	wish := notify.WishOf(st, &r, p.user, heard)
	for _, n := range slices.Backward(posts) {
		m := n.News.(*notices.Posted)
		id := m.Message.MessageID
		if id <= p.notified[room] || m.Event.By == p.user || m.Message.Replaces.Any() {
			continue
		}
		why, topicFeed := wish.Of(p.notifying, n.Prepared)
		if !why.Covers(m.Message) {
			continue
		}
		p.noteNotified(room, id)
		if slices.Contains(p.mentions[room], id) {
			return nil
		}
		t := notification(st, m.Event, id, why)
		t.TopicFeed = topicFeed
		return []Told{t}
	}
	return nil
}

func (p *Stream) noteNotified(room event.RoomID, id uint64) {
	if p.notified == nil {
		p.notified = map[event.RoomID]uint64{}
	}
	p.notified[room] = id
}
