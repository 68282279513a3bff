package hub

import (
	"sync"

	"parley/internal/base/panics"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/notices"
	"parley/search"
)

// Notice is one thing to tell listeners, which share it and must not change it. It has no room state, so that a slow listener
// keeps no old ones in memory: encoders take names and rights from the newest.
type Notice struct {
	Offset event.Offset
	At     event.Time // of a notice of package notices
	Room   event.RoomID
	News   notices.News // a type of package notices, or one of those below
	forms  [Groups + 1]encoding

	variants sync.Map // an *encoding for each key of Variant

	prepare  panics.Once
	prepared *search.Prepared
}

// Prepared returns the message of a notices.Posted or a Replied for the matchers of all listeners.
func (n *Notice) Prepared() *search.Prepared {
	n.prepare.Do(func() {
		if reply, isReply := n.News.(*Replied); isReply {
			n.prepared = search.Prepare(reply.Event)
		} else {
			n.prepared = search.Prepare(n.News.(*notices.Posted).Event)
		}
	})
	return n.prepared
}

// encoding is computed by the first listener that needs it.
type encoding struct {
	once panics.Once
	b    []byte
}

func (e *encoding) get(encode func() []byte) []byte {
	e.once.Do(func() { e.b = encode() })
	return e.b
}

type (
	// Mentioned says that a message names the listener's user. The user may not be in the room, nor have the right to
	// read it.
	Mentioned struct {
		Event   *event.Envelope
		Message *event.Posted
		Spans   []spans.Span // of its text
	}
	// Replied is like Mentioned, for a reply in a thread that the user follows.
	Replied notices.Posted
	// ThreadMarked says that the user follows a thread, has stopped doing so, or has read it.
	ThreadMarked struct{ Root uint64 }
	// ThreadsMoved says that the user has marked any number of threads as read or unread.
	ThreadsMoved struct{}
	// Marked says that the user has read, joined, left or muted rooms, on any device.
	Marked struct {
		Rooms    []event.RoomID
		Rewound  bool // messages are unread again
		Rescoped bool // one of them was joined, left, muted or unmuted
	}
	// Preferred says that the user has other preferences, or another profile.
	Preferred struct{}
	// PictureChanged says that somebody has another profile picture, or none any more. The listener's user may not be
	// allowed to know of that person.
	PictureChanged struct{ User event.Principal }
	// Asked says that the user can approve a new request. Its number is the offset of the notice.
	Asked struct{}
	// Reported says that the user can review a new report of a message.
	Reported struct{}
	// Searched says that a search has shown messages to the listener's browser. The listener now watches their rooms.
	Searched struct{ Hits []event.Hit }
	// Digest sums up what may have changed in the user's list of rooms since the last tick.
	Digest struct {
		Grown  []*Growth             // of rooms that the listener watches
		Stale  map[event.RoomID]bool // rooms that have changed, or may have entered or left the list
		Any    bool                  // any other room may have entered or left it too
		Walled bool                  // a wall may have made them

		Expired map[event.RoomID]event.Time // messages have expired up to this time, in rooms that it hears

		// For topic feeds.
		Candidates   []*Notice      // new messages that may match, also of rooms that the user may not read
		Rights       bool           // the user may be able to search other rooms
		Renamed      bool           // people have other names or addresses
		RenamedRooms []event.RoomID // among those that it watches

		requested bool // it is sent even if nothing has happened since the listener began
	}
)

// Growth is what has happened to the messages of a room since the last tick.
type Growth struct {
	Room          event.RoomID
	Last, LastNew uint64          // ids of the newest message, and of the newest that replaces none; 0: there was none
	Corrections   []*event.Posted // and withdrawals
	Posts         []*Notice       // the new messages. Their texts are not for listeners that do not hear the room
	Revised       uint64          // messages from this id on may have been corrected or removed; 0: none
	Removed       bool            // messages were removed, hidden, or replaced by an administrator
	bytes         int             // of Posts
	stale         bool            // messages were imported or removed
}

// Form is a way to encode notices.
type Form int

// The forms.
const (
	Page Form = iota
	Bot
	Groups // that a post mentions, separated by spaces
)

// Encoded returns a notice in a form that is the same for all its listeners. Only the first caller's encode is called,
// unless it panics.
func (n *Notice) Encoded(form Form, encode func() []byte) []byte {
	return n.forms[form].get(encode)
}

// Variant is Encoded for a form that only the listeners with the same key share.
func (n *Notice) Variant(key string, encode func() []byte) []byte {
	variant, _ := n.variants.LoadOrStore(key, &encoding{})
	return variant.(*encoding).get(encode)
}

// size estimates the bytes that a notice keeps in memory.
func (n *Notice) size() int {
	const fixed, item = 256, 64
	switch news := n.News.(type) {
	case *notices.Posted:
		return fixed + len(news.Message.Text)
	case *Mentioned:
		return fixed + len(news.Message.Text)
	case *Replied:
		return fixed + len(news.Message.Text)
	case *notices.MessagesRemoved:
		return fixed + len(news.Text) + item*len(news.Messages)
	case *Roster:
		return fixed + item*len(news.Users)
	case *PresenceDue:
		return fixed + item*len(news.People)
	case *Reactions:
		return fixed + item*len(news.All)
	case *Searched:
		return fixed + item*len(news.Hits)
	case *Digest:
		size := fixed + item*(len(news.Grown)+len(news.Stale)+len(news.Candidates))
		for _, g := range news.Grown {
			size += min(g.bytes, maxWaiting/256) // all listeners share them, and a flood must not end those that keep up
		}
		return size
	}
	return fixed
}
