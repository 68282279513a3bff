package topicfeeds

import (
	"slices"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/search"
)

// Reader says which matches are new to a user in one state. It caches rooms, and is not safe for concurrent use.
type Reader struct {
	st    *chat.State
	user  event.Principal
	rooms map[event.RoomID]*roomReading
}

// roomReading is what a room is to the user.
type roomReading struct {
	mark        chat.Mark // with the messages from before the user's access as read
	firstUnseen uint64    // the user has seen all earlier ids
	last        uint64
	searchable  bool
	isOwn       bool
}

// ReaderOf returns the reader for a user.
func ReaderOf(st *chat.State, user event.Principal) *Reader {
	return &Reader{st: st, user: user, rooms: map[event.RoomID]*roomReading{}}
}

func (r *Reader) room(id event.RoomID) *roomReading {
	if known := r.rooms[id]; known != nil {
		return known
	}
	room, _ := r.st.Room(id)
	reading := &roomReading{mark: r.st.Mark(r.user, id), last: room.LastMessage,
		searchable: gate.Searchable(r.st, id, r.user)}
	if reading.searchable && r.st.Listed(&room, r.user) {
		reading.isOwn = IsOwnRoom(r.st, r.user, id)
		reading.mark.Read = r.st.ReadUpTo(&room, r.user)
	}
	reading.firstUnseen = slices.Min(append([]uint64{reading.mark.Read + 1}, reading.mark.Skipped...))
	r.rooms[id] = reading
	return reading
}

// IsOwnRoom reports whether a room is in a user's list, and not muted.
func IsOwnRoom(st *chat.State, user event.Principal, id event.RoomID) bool {
	room, _ := st.Room(id)
	return st.Mark(user, id).Notify != event.NotifyNone && st.Listed(&room, user)
}

// Covers reports whether a topic feed has the matches of a room. The built-in ones cannot be edited, so they keep to
// the user's own rooms.
func (r *Reader) Covers(feed *Feed, room event.RoomID) bool {
	reading := r.room(room)
	return reading.searchable && (reading.isOwn || !feed.BuiltIn)
}

// IsNew reports whether a match by somebody else is after the topic feed's position, and was not seen in its room.
func (r *Reader) IsNew(feed *Feed, hit search.Hit) bool {
	return hit.Offset > r.st.TopicFeedSeen(r.user, feed.ID) && r.Covers(feed, hit.Room) &&
		!r.room(hit.Room).mark.HasSeen(hit.MessageID)
}

// NewQuery returns the query whose hits include all new matches of a topic feed.
func (r *Reader) NewQuery(feed *Feed) search.MessageQuery {
	query := feed.Query
	query.NotBy, query.PostedAfter = r.user, max(1, r.st.TopicFeedSeen(r.user, feed.ID))
	return query
}

// MayHaveNew reports whether a room can have new matches of a topic feed, so that a search can skip the others.
func (r *Reader) MayHaveNew(feed *Feed, room event.RoomID) bool {
	reading := r.room(room)
	return r.Covers(feed, room) && reading.firstUnseen <= reading.last
}
