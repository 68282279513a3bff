// Package notify has the rule for which messages a user wants to be told of, and sends Web Push and mail for them. It
// tells where a message is, never what it says: devices read it through the gate, which records that.
package notify

import (
	"parley/internal/front/access/gate"
	"parley/internal/front/presence"
	"parley/log/event"
	"parley/projections/chat"
	"parley/search"
	"parley/webfront/internal/topicfeeds"
)

// Reason says why a user is told of a message.
type Reason string

// The reasons.
const (
	Mention Reason = "mention"
	Reply   Reason = "reply" // in a thread that the user follows
	Word    Reason = "word"
	All     Reason = "all"

	TopicFeed Reason = "topic_feed"
)

// Covers reports whether there is a reason, and it counts for a message. Somebody who wants all messages of a room does
// not want those that are shown only in their threads.
func (r Reason) Covers(p *event.Posted) bool { return r != "" && (r != All || !p.Folded()) }

// IsUrgent reports whether no later notification may replace the one for this reason.
func (r Reason) IsUrgent() bool { return r == Mention || r == Word || r == TopicFeed }

// maxUrgentAtOnce limits the notifications for the messages that a room gets within a second.
const maxUrgentAtOnce = 10

// Choice picks, among some new messages of a room that a user wants, the newest one and the urgent ones.
type Choice struct{ taken int }

// Takes reports whether the user is told of the next message. Offer the newest first.
func (c *Choice) Takes(why Reason) bool {
	takes := c.taken == 0 || why.IsUrgent() && c.taken < maxUrgentAtOnce
	if takes {
		c.taken++
	}
	return takes
}

// Wish is what a user wants to be told of in one room. The zero Wish is nothing.
type Wish struct {
	Mentions bool
	all      bool

	state *chat.State
	room  *chat.Room
	user  event.Principal
	heard bool
}

// WishOf returns the wish of a user. heard says that the messages reach the device anyway; otherwise the user must be able to read them later.
func WishOf(st *chat.State, r *chat.Room, user event.Principal, heard bool) Wish {
	level := st.Notify(r, user)
	if level == event.NotifyNone || silenced(st, user) {
		return Wish{}
	}
	return Wish{Mentions: true, all: level == event.NotifyAll, state: st, room: r, user: user, heard: heard}
}

// silenced reports whether a user does not want to be disturbed at the time of the state's newest event.
func silenced(st *chat.State, user event.Principal) bool {
	return presence.DoNotDisturb(st.Preferences(user), st.At().UTC())
}

// Of returns why the user is told of a new message of somebody else that is no mention, "" if not, and which of the
// user's notifying topic feeds is the reason. The built-in ones notify only in the rooms of the user's list.
func (w *Wish) Of(feeds []*topicfeeds.Feed, message func() *search.Prepared) (why Reason, topicFeed string) {
	if !w.Mentions {
		return "", ""
	}
	for _, feed := range feeds {
		switch {
		case !feed.Matches(message()) || !w.reaches(feed.BuiltIn):
		case feed.ID == event.TopicFeedWords:
			return Word, feed.ID
		default:
			return TopicFeed, feed.ID
		}
	}
	if w.all && w.reaches(true) {
		return All, ""
	}
	return "", ""
}

// reaches reports whether the user can get the messages of the room.
func (w *Wish) reaches(onlyIfListed bool) bool {
	return (!onlyIfListed || w.state.Listed(w.room, w.user)) && (w.heard || gate.Searchable(w.state, w.room.ID, w.user))
}
