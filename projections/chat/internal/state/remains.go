package state

import (
	"slices"

	"parley/log/event"
	"parley/projections/internal/table"
)

// The loss or restart of a node ends all its sessions with one event. Taking 300,000 of them out of the tables and the saved
// rows takes seconds, and posts would wait for that. So they stay there, every reader skips them, and each later event removes a few.

// remains are the ended sessions of a node that are still in the tables.
type remains struct {
	node   event.NodeID
	before event.Offset // sessions that began before this event have ended
	next   table.Cursor // the first session that is still to be looked at
}

// How many sessions are looked at with the event that ends them, and with each later one.
const (
	sweptAtOnce = 1024
	sweptLater  = 8
)

// hasEnded reports whether a session of the tables has ended.
func (s *State) hasEnded(l sessionLink) bool {
	for i := range s.Remains {
		if r := &s.Remains[i]; l.since < r.before && l.node == r.node {
			return true
		}
	}
	return false
}

// endSessions ends all sessions and connections that a node has before an event.
func (s *State) endSessions(node event.NodeID, at event.Offset, save Saver) {
	s.dropConnections(save, node)
	if s.CountSessionsOn(node) == 0 {
		return
	}
	s.sessionsOn.add(node, -s.CountSessionsOn(node))
	staying := map[event.RoomID]int{}
	var counted table.Cursor
	s.visitSessions(func(userInRoom table.Cursor, x Session) {
		if x.Node == node {
			s.noteParted(save, x, event.PartClosed, at)
		} else if userInRoom != counted {
			counted = userInRoom
			staying[x.Room]++
		}
	})
	s.leave(node, at)
	s.setParticipants(save, staying)
	s.Sweep(save, sweptAtOnce)
}

// setParticipants corrects the number of participants of each room.
func (s *State) setParticipants(save Saver, counts map[event.RoomID]int) {
	var changed []*tally
	s.Tallies.Visit(func(t *tally) {
		if present := counts[t.room]; present != t.Participants {
			corrected := *t
			corrected.count(present-t.Participants, s.quietAbove())
			changed = append(changed, &corrected)
		}
	})
	for _, t := range changed {
		s.Tallies.Put(save, t)
	}
}

// leave makes remains of the sessions that a node has before an event.
func (s *State) leave(node event.NodeID, at event.Offset) {
	others := slices.DeleteFunc(slices.Clone(s.Remains), func(r remains) bool { return r.node == node })
	s.Remains = append(others, remains{node: node, before: at})
}

// Sweep looks at about n sessions for each node with remains, and removes those that have ended.
func (s *State) Sweep(save Saver, n int) {
	var later []remains
	for _, r := range s.Remains {
		ended, next := s.findRemains(r, n)
		for _, x := range ended {
			s.dropSession(save, x)
		}
		if next != (table.Cursor{}) {
			later = append(later, remains{r.node, r.before, next})
		}
	}
	s.Remains = later
}

// findRemains returns the ended ones among the next n sessions, and where to go on, which is zero at the end.
func (s *State) findRemains(r remains, n int) (ended []Session, next table.Cursor) {
	var last table.Cursor
	s.SessionIndex.Scan(r.next, func(at table.Cursor, user event.Principal, room event.RoomID, l sessionLink) bool {
		if n <= 0 && at != last { // a cursor cannot point between the sessions of one user in one room
			next = at
			return false
		}
		n, last = n-1, at
		if l.node == r.node && l.since < r.before {
			ended = append(ended, l.session(room, user))
		}
		return true
	})
	return ended, next
}

// linkSessions counts the loaded sessions, and finds the remains among them.
func (s *State) linkSessions() {
	s.SessionIndex.ShareStrings(s.userText(), s.roomText())
	for _, client := range s.loadedClients { // in place: the state is not shared while it loads
		s.shareNodeID(&client.node)
	}
	s.loadedClients = nil
	s.visitSessions(func(_ table.Cursor, x Session) {
		if n := s.NodeTable.Get(x.Node); n != nil && x.Since < n.Since {
			s.leave(n.ID, n.Since)
		} else {
			s.sessionsOn.add(x.Node, +1)
		}
	})
}

// sessionTable is the table of sessions without the remains, so that hashes and snapshots do not depend on the sweep.
type sessionTable State

func (t *sessionTable) Load(key, value []byte) error {
	if t.loadedClients == nil {
		t.loadedClients = map[sessionClient]*sessionClient{}
	}
	return table.Decode(key, value, (*Session).key, (*Session).code, func(x *Session) {
		client := t.loadedClients[x.client()]
		if client == nil {
			client = new(x.client())
			t.loadedClients[*client] = client
		}
		t.SessionIndex.Set(x.User, x.Room, sessionLink{client, x.Since})
	})
}

func (t *sessionTable) Each(yield func(key, value []byte) bool) bool { return t.EachIn(nil, yield) }

// EachIn implements table.BufferedRows.
func (t *sessionTable) EachIn(buffer *table.Buffer, yield func(key, value []byte) bool) bool {
	var x Session // one for all rows, because it escapes to the heap
	for x = range (*State)(t).Sessions() {
		if !yield(x.keyIn(buffer), table.EncodeIn(buffer, &x, (*Session).code)) {
			return false
		}
	}
	return true
}
