package views

import (
	"log/slog"

	"parley/log/event"
	"parley/projections/history"
)

// ExpiredUpTo implements history.Expiry.
func (v *Views) ExpiredUpTo(room event.RoomID) event.Time {
	st := v.State()
	now := st.At() // so all that is purged has expired, even if this node's clock is behind
	if v.Now != nil {
		now = max(now, v.Now())
	}
	if upTo, expires := st.ExpiredUpTo(room, now); expires {
		return upTo
	}
	return history.NoExpiry
}

// LastExpired implements gate.Expiry.
func (v *Views) LastExpired(room event.RoomID) uint64 {
	if v.ExpiredUpTo(room) == history.NoExpiry || !v.State().ShowsHistory(room) {
		return 0
	}
	id, err := v.Messages.Rows.Timeline().ForUsers(v).LastExpired(room)
	if err != nil {
		v.logger.Debug("expired messages may count as unread", slog.String("error", err.Error()))
	}
	return id
}
