package state

import (
	"cmp"
	"iter"
	"slices"

	"parley/log/event"
)

// This file has the rules for which rooms are in a user's list, and which messages are unread there. Neither depends on the size of
// the pool, or on when a client has connected.

// Listed reports whether a room is one of a user's own. Marking a message as read adds its room to the list. Merely
// reading a room in the web client does not.
//
// Rule "Room list": A user's list of rooms is the same on all devices. It contains the rooms that the user has joined
// or follows, and the rooms in which the user is a member or manager, unless the user has left them. A direct
// conversation appears with its first message. If the user leaves the conversation, the next message brings it back.
// Leaving a room changes no role, so the user can join again.
func (s *State) Listed(r *Room, user event.Principal) bool {
	rights, m := s.Rights(r.ID, user), s.Mark(user, r.ID)
	role := rights.Member || rights.Manager
	switch {
	case !rights.Join && !rights.Manager:
		return false
	case m.Followed || m.Opened && m.Standing == "":
		return true
	case r.Info.Direct != 0:
		return cmp.Or(r.LastNew, r.LastMessage) > m.Read
	}
	return role && m.Standing != event.StandingLeft
}

// Listable returns the rooms that are Listed for a user or can become so by a message, and perhaps others; some of them twice.
func (s *State) Listable(user event.Principal) (ids []event.RoomID) {
	for m := range s.Marks(user) {
		if m.Followed || m.Standing == "" {
			ids = append(ids, m.Room)
		}
	}
	for r := range s.RoomsOf(user, event.RoleMember|event.RoleManager) {
		ids = append(ids, r.ID)
	}
	return ids
}

// Markers returns the users who have a mark of a room. Those for whom it is Listed are among them, or have a role.
func (s *State) Markers(room event.RoomID) iter.Seq[event.Principal] {
	return func(yield func(event.Principal) bool) {
		s.MarkTable.links.PrincipalsIn(room, yield)
	}
}

// ReadUpTo returns the id of the last message of a room that counts as read by a user. The later ones are unread, but for Room.Aside,
// Room.Unposted, Room.Removed and Room.Folded. Nothing is unread in a room that is not Listed, and nothing from before
// the user's time.
//
// The web client also skips the user's own messages, replies that are shown only in their thread, and other replies and
// mentions that the user has had on screen.
//
// Rule "Unread messages": A *read marker* stores how far a user has read in a room. Later messages are unread. Without
// a marker, unread messages begin where the user got access. Corrections, reactions and pins never count as unread. Nor
// do imported, withdrawn, removed and expired messages. The web client also skips the user's own messages, and replies
// that are shown only in their thread. When more than 100 messages follow the read marker, and in
// [rare cases](../develop/inside-a-node.md#unread-counts), the unread count can be too high.
func (s *State) ReadUpTo(r *Room, user event.Principal) uint64 {
	m := s.Mark(user, r.ID)
	read := m.Read
	switch {
	case !s.Listed(r, user):
		return r.LastMessage
	case !m.Opened || m.Standing == event.StandingVisitor:
		read = max(read, s.Earlier(r.ID, user))
	}
	for _, run := range r.Removed(read) {
		if run[0] <= read+1 {
			read = run[1]
		}
	}
	return read
}

// maxRemovedRuns is how many ranges of removed messages a room remembers. Older ones have more unread messages after them than
// clients count.
const maxRemovedRuns = 128

// Removed returns the ranges of ids that administrators have removed or that have expired, both ends included, as far as they end
// after an id. It has none from before format 0.3.
func (r *Room) Removed(after uint64) [][2]uint64 { return rangesAfter(r.removed, after) }

// Folded is Removed for the replies that are shown only in their threads. They do not make the room unread.
func (r *Room) Folded(after uint64) [][2]uint64 { return rangesAfter(r.folded, after) }

// addFolded adds the newest message to Room.Folded.
func (t *tally) addFolded(id uint64) {
	if last := len(t.folded) - 1; last > 0 && t.folded[last] == id-1 {
		t.folded = slices.Concat(t.folded[:last], []uint64{id})
		return
	}
	t.folded = slices.Concat(t.folded[max(0, len(t.folded)-2*(maxRemovedRuns-1)):], []uint64{id, id})
}

// rangesAfter returns those of some ranges that end after an id. ends has the first and the last id of each.
func rangesAfter(ends []uint64, after uint64) (out [][2]uint64) {
	for run := range slices.Chunk(ends, 2) {
		if run[1] > after {
			out = append(out, [2]uint64(run))
		}
	}
	return out
}

// remove adds ranges to those of Room.Removed.
func (t *tally) remove(more [][2]uint64) {
	all := append((&Room{removed: t.removed}).Removed(0), more...)
	var ends []uint64
	for _, run := range mergeRanges(all) {
		ends = append(ends, run[:]...)
	}
	t.removed = slices.Clone(ends[max(0, len(ends)-2*maxRemovedRuns):])
}

// removedBy returns the ranges of ids in which an event is known to leave nothing new to read.
func (s *State) removedBy(e *event.Envelope) (runs [][2]uint64) {
	r, _ := s.Room(e.Room)
	switch v := event.ForUsers(e).Event.(type) {
	case *event.MessagesRemoved:
		if upTo := min(v.UpTo, r.LastMessage); v.Until >= e.LogTime() && r.LastMessage > 0 {
			return [][2]uint64{{1, r.LastMessage}}
		} else if upTo > 0 {
			return [][2]uint64{{1, upTo}}
		}
		for _, m := range v.Messages {
			if !v.Replaced {
				runs = append(runs, [2]uint64{m.MessageID, m.MessageID})
			}
		}
	case *event.MessagesPurged:
		// If the range ends with an expired message that was posted here, all posted ones before it have expired too.
		// Those that a legal hold keeps stay in the room, but are no longer unread.
		last := v.Last.MessageID
		imported := slices.ContainsFunc(r.Imports(last-1), func(run [2]uint64) bool { return run[0] <= last })
		if v.Days != 0 && !imported && s.HoldTable.Trail(e.Room).Last.MessageID != last {
			return [][2]uint64{{1, last}}
		}
	}
	return runs
}
