package gate

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// Expiry is implemented by a Pool that has a clock. Its history, timeline, threads, mentions and searches omit the
// messages that are past their maximum retention. The functions here do the same for what the room state has.
type Expiry interface {
	history.Expiry
	// LastExpired is history.Timeline.LastExpired. It does not wait.
	LastExpired(room event.RoomID) uint64
}

// ExpiredUpTo returns the time up to which the messages of a room have expired in a pool.
func ExpiredUpTo(pool any, room event.RoomID) event.Time {
	if expiry, ok := pool.(Expiry); ok {
		return expiry.ExpiredUpTo(room)
	}
	return history.NoExpiry
}

// LastExpired returns an id up to which a room has no messages for users, 0 if none is known.
func LastExpired(pool any, room event.RoomID) uint64 {
	if expiry, ok := pool.(Expiry); ok {
		return expiry.LastExpired(room)
	}
	return 0
}

// IsPinned reports whether the message with this first version is pinned, and was posted after expiredUpTo.
func IsPinned(st *chat.State, room event.RoomID, id uint64, expiredUpTo event.Time) bool {
	isShown := func(p chat.Pin) bool { return p.MessageID == id && p.PostedAt > expiredUpTo }
	return slices.ContainsFunc(st.Pins(room), isShown)
}
