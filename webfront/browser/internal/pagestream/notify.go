package pagestream

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/webfront/browser/internal/view"
	"parley/webfront/internal/hub"
	"parley/webfront/internal/notify"
	"parley/webfront/internal/topicfeeds"
)

// notification is the event that tells a page to show one. It has no text: the page reads the message, which is recorded.
func notification(st *chat.State, e *event.Envelope, id uint64, why notify.Reason) Told {
	return Told{Type: "notify", Room: e.Room, People: senderOf(st, e), Messages: []uint64{id}, Reason: string(why),
		Urgent: why.IsUrgent()}
}

// senderOf returns Told.People for an event about a new message: its author, with the message's label.
func senderOf(st *chat.State, e *event.Envelope) []view.Person {
	posted, isPost := e.Event.(*event.Posted)
	return []view.Person{view.SenderOf(st, e.By, e.At, isPost && posted.ByBot())}
}

// wanted returns the events for those of some new messages of a room that the user wants to be told of: the urgent
// ones, and the newest. Mentions have their own.
func (p *Stream) wanted(st *chat.State, room event.RoomID, heard bool, posts ...*hub.Notice) (out []Told) {
	if !p.hasCompiled {
		p.compileFeeds(st)
	}
	hasMatch := slices.ContainsFunc(posts, p.matchesNotifying)
	if r, _ := st.Room(room); !hasMatch && st.Notify(&r, p.user) != event.NotifyAll {
		return nil // as for nearly all readers of a large room
	}
	r, _ := st.Room(room) // this copy is allocated
	wish, notified := notify.WishOf(st, &r, p.user, heard), p.notified[room]
	var chosen notify.Choice
	for _, n := range slices.Backward(posts) {
		m := n.News.(*notices.Posted)
		id := m.Message.MessageID
		if id <= notified || m.Event.By == p.user || m.Message.Replaces.Any() {
			continue
		}
		why, topicFeed := wish.Of(p.notifying, n.Prepared)
		if !why.Covers(m.Message) || !chosen.Takes(why) {
			continue
		}
		p.noteNotified(room, max(id, p.notified[room]))
		if !slices.Contains(p.mentions[room], id) {
			t := notification(st, m.Event, id, why)
			t.TopicFeed = topicFeed
			out = append(out, t)
		}
	}
	slices.Reverse(out)
	return out
}

func (p *Stream) matchesNotifying(n *hub.Notice) bool {
	return slices.ContainsFunc(p.notifying, func(feed *topicfeeds.Feed) bool { return feed.Matches(n.Prepared()) })
}

func (p *Stream) noteNotified(room event.RoomID, id uint64) {
	if p.notified == nil {
		p.notified = map[event.RoomID]uint64{}
	}
	p.notified[room] = id
}
