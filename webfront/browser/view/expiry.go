package view

import (
	"slices"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// RoomOf is the function RoomOf as if all expired messages were purged. The room state knows only of real purges.
func (v *Reader) RoomOf(st *chat.State, r *chat.Room, user event.Principal) Room {
	out := RoomOf(st, r, user)
	until := gate.ExpiredUpTo(v.Pool, r.ID)
	if until == history.NoExpiry {
		return out
	}
	out.Pins = slices.DeleteFunc(out.Pins, func(id uint64) bool { return !gate.IsPinned(st, r.ID, id, until) })
	last := min(gate.LastExpired(v.Pool, r.ID), r.LastMessage)
	removed := r.Removed(max(last, out.Read))
	if len(removed) > 0 {
		removed[0][0] = max(removed[0][0], last+1)
	}
	if last > out.Read {
		removed = slices.Insert(removed, 0, [2]uint64{1, last})
	}
	out.Removed = removed
	return out
}
