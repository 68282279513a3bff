package threads

import (
	"cmp"
	"math"

	"parley/log/event"
	"parley/projections"
	"parley/projections/history"
)

// ForUsers returns a reader of the index that answers as if all expired messages were purged.
func (x *Index) ForUsers(expiry history.Expiry) *Index { return &Index{whole: x, expiry: expiry} }

func (x *Index) expiredUpTo(room event.RoomID) event.Time {
	if x.expiry == nil {
		return history.NoExpiry
	}
	return x.expiry.ExpiredUpTo(room)
}

// hasExpired reports whether a purge up to a time would take a message out, as dropVersion does.
func hasExpired(rows getter, room event.RoomID, m message, until event.Time) (bool, error) {
	if m.at > until || !m.isReply() {
		return m.at <= until, nil
	}
	first, err := getMessage(rows, room, m.id) // the row in the thread does not know the later versions
	if err != nil || first.newest == 0 {
		return true, err
	}
	newest, err := getMessage(rows, room, first.newest)
	return newest.at <= until, err
}

// countExpired returns how many replies of a thread are stored, but have expired.
func countExpired(rows projections.Reader, room event.RoomID, root uint64, until event.Time) (n int64, bad error) {
	if until == history.NoExpiry {
		return 0, nil
	}
	prefix := key(threadReplies+room, root)
	err := scanMessages(rows.Scan, withID(prefix, 0), withID(prefix, math.MaxUint64), func(m message) bool {
		var expired bool
		if expired, bad = hasExpired(rows, room, m, until); expired {
			n++
		}
		return bad == nil
	})
	return n, cmp.Or(err, bad)
}

// shownMessage is getMessage, for which an expired message is gone.
func (x *Index) shownMessage(rows getter, room event.RoomID, id uint64) (message, error) {
	m, err := getMessage(rows, room, id)
	if err != nil {
		return m, err
	}
	expired, err := hasExpired(rows, room, m, x.expiredUpTo(room))
	if expired {
		m = message{id: id, root: m.root, folded: m.folded}
	}
	return m, err
}
