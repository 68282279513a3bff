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
	if last := min(gate.LastExpired(v.Pool, r.ID), r.LastMessage); last > out.Read {
		for _, run := range r.Removed(last) { // as in chat.State.ReadUpTo
			if run[0] <= last+1 {
				last = run[1]
			}
		}
		out.Read, out.Aside, out.Folded = last, r.Aside(last), r.Folded(last)
		out.Imports, out.Removed = r.Unposted(last), r.Removed(last)
	}
	return out
}
