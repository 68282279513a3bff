package chat

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat/table"
)

// The loss or restart of a node ends all its sessions with one event. Taking 300,000 of them out of the tables and the saved
// rows takes seconds, and posts would wait for that. So they stay there, every reader skips them, and each later event removes a few.

// remains are the ended sessions of a node that are still in the tables.
type remains struct {
	before event.Offset // sessions that began before this event have ended
	next   Session      // the node, and the key from which on its sessions are still to be looked at
}

// How many sessions are looked at with the event that ends them, and with each later one.
const (
	sweptAtOnce = 1024
	sweptLater  = 8
)

// over reports whether a session of the tables has ended.
func (s *State) over(x *Session) bool {
	for i := range s.remains {
		if r := &s.remains[i]; x.Since < r.before && x.Node == r.next.Node {
			return true
		}
	}
	return false
}

// endSessions ends all sessions and connections that a node has before an event.
func (s *State) endSessions(node event.NodeID, at event.Offset, save Saver) {
	s.dropConnections(save, node)
	var rooms []event.RoomID
	for x := range s.SessionsOn(node) {
		if len(rooms) == 0 || rooms[len(rooms)-1] != x.Room {
			rooms = append(rooms, x.Room)
		}
	}
	s.leave(node, at)
	for _, room := range rooms {
		t, left, user := s.tally(room), 0, event.Principal("")
		for x := range s.SessionsIn(room) {
			if x.User != user {
				left, user = left+1, x.User
			}
		}
		if left != t.participants {
			t.count(left-t.participants, s.quietAbove())
			s.tallies.Put(save, t)
		}
	}
	s.sweep(save, sweptAtOnce)
}

// leave makes remains of the sessions that a node has before an event.
func (s *State) leave(node event.NodeID, at event.Offset) {
	others := slices.DeleteFunc(slices.Clone(s.remains), func(r remains) bool { return r.next.Node == node })
	s.remains = append(others, remains{at, Session{Node: node}})
}

// sweep looks at up to n sessions of each node with remains, and removes those that have ended.
func (s *State) sweep(save Saver, n int) {
	var later []remains
	for _, r := range s.remains {
		left := n + 1
		some := table.While(s.sessionsOn.From, &r.next, func(x *Session) bool { left--; return left >= 0 && x.Node == r.next.Node })
		if len(some) > n {
			later, some = append(later, remains{r.before, *some[n]}), some[:n]
		}
		for _, x := range some {
			if x.Since < r.before {
				s.dropSession(save, x)
			}
		}
	}
	s.remains = later
}

// linkSessions indexes loaded sessions, and finds the remains among them.
func (s *State) linkSessions() {
	s.sessions.Scan(func(x *Session) bool {
		s.shareSession(x)
		s.sessionsOf.Set(x)
		s.sessionsOn.Set(x)
		if n := s.nodes.Get(x.Node); n != nil && x.Since < n.Since && !s.over(x) {
			s.leave(n.ID, n.Since)
		}
		return true
	})
}

// sessionTable is the table of sessions without the remains, so that hashes and snapshots do not depend on the sweep.
type sessionTable State

func (t *sessionTable) Load(key, value []byte) error { return t.sessions.Load(key, value) }

func (t *sessionTable) Each(yield func(key, value []byte) bool) bool {
	more := true
	t.sessions.Scan(func(x *Session) bool {
		more = (*State)(t).over(x) || yield(table.Key(rowSession, x.parts()...), table.Encode(x, (*Session).code))
		return more
	})
	return more
}
