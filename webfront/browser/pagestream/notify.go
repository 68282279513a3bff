package pagestream

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/webfront/browser/view"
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
	feeds := p.notifyingFeeds(st)
	hasMatch := slices.ContainsFunc(posts, func(n *hub.Notice) bool {
		return slices.ContainsFunc(feeds, func(feed *topicfeeds.Feed) bool { return feed.Matches(n.Prepared()) })
	})
	if r, _ := st.Room(room); !hasMatch && st.Notify(&r, p.user) != event.NotifyAll {
		return nil // as for nearly all readers of a large room
	}
	r, _ := st.Room(room) // this copy is allocated
	wish, notified := notify.WishOf(st, &r, p.user, heard), p.notified[room]
	var chosen notify.Choice
	for _, n := range slices.Backward(posts) {
		m := n.News.(*notices.Posted)
		id := m.Message.MessageID
		if id <= notified.urgent || m.Event.By == p.user || m.Message.Replaces.Any() {
			continue
		}
		why, topicFeed := wish.Of(feeds, n.Prepared)
		if !why.Covers(m.Message) || !why.IsUrgent() && id <= notified.any || !chosen.Takes(why) {
			continue
		}
		p.noteNotified(room, id, why)
		if !slices.Contains(p.mentions[room], id) {
			t := notification(st, m.Event, id, why)
			t.TopicFeed = topicFeed
			out = append(out, t)
		}
	}
	slices.Reverse(out)
	return out
}

// notifyingFeeds returns the user's topic feeds that notify.
func (p *Stream) notifyingFeeds(st *chat.State) []*topicfeeds.Feed {
	if !p.hasCompiled {
		p.compileFeeds(st)
	}
	return p.notifying
}

// notifiedUpTo has the newest message of a room that the user has wanted for another reason than a mention, and the
// newest urgent one. They differ because a reply in a followed thread overtakes the messages that wait for a digest.
type notifiedUpTo struct{ any, urgent uint64 }

func (p *Stream) noteNotified(room event.RoomID, id uint64, why notify.Reason) {
	if p.notified == nil {
		p.notified = map[event.RoomID]notifiedUpTo{}
	}
	notified := p.notified[room]
	notified.any = max(notified.any, id)
	if why.IsUrgent() {
		notified.urgent = max(notified.urgent, id)
	}
	p.notified[room] = notified
}
