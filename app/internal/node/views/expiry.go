package views

import (
	"log/slog"

	"parley/compliance/retention"
	"parley/log/event"
	"parley/projections/history"
)

// ExpiredUpTo implements history.Expiry, with the boundary of the purge. It asks no hold, review, feed, minimum
// retention or pause, so that what users see reveals none of them.
func (v *Views) ExpiredUpTo(room event.RoomID) event.Time {
	st := v.State()
	days := st.Retention(room)
	if days == 0 {
		return history.NoExpiry
	}
	now := st.At() // so all that is purged has expired, even if this node's clock is behind
	if v.Now != nil {
		now = max(now, v.Now())
	}
	return retention.Over(now, days)
}

// LastExpired implements gate.Expiry.
func (v *Views) LastExpired(room event.RoomID) uint64 {
	if st := v.State(); st.Retention(room) == 0 || !st.ShowsHistory(room) {
		return 0
	}
	id, err := v.Messages.Rows.Timeline().ForUsers(v).LastExpired(room)
	if err != nil {
		v.logger.Debug("expired messages may count as unread", slog.String("error", err.Error()))
	}
	return id
}
