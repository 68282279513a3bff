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
	before event.Offset    // sessions that began before this event have ended
	next   *CompactSession // the first session that is still to be looked at; nil: the first of all
}

// How many sessions are looked at with the event that ends them, and with each later one.
const (
	sweptAtOnce = 1024
	sweptLater  = 8
)

// Over reports whether a session of the tables has ended.
func (s *State) Over(x *CompactSession) bool {
	for i := range s.Remains {
		if r := &s.Remains[i]; x.Since < r.before && x.Node == r.node {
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
	s.sessionsOn = s.sessionsOn.plus(node, -s.CountSessionsOn(node))
	s.Tallies.Visit(func(t *tally) {
		for x := range s.OpenIn(t) {
			if x.Node == node {
				s.noteLiveSent(save, x)
			}
		}
	})
	s.leave(node, at)
	s.countParticipants(save)
	s.Sweep(save, sweptAtOnce)
}

// countParticipants corrects the number of participants of each room, in one pass over the sessions.
func (s *State) countParticipants(save Saver) {
	var changed []*tally
	s.Tallies.Visit(func(t *tally) {
		var user event.Principal
		present := 0
		for x := range s.OpenIn(t) {
			if present == 0 || x.User != user {
				user, present = x.User, present+1
			}
		}
		if present != t.Participants {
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

// Sweep looks at up to n sessions for each node with remains, and removes those that have ended.
func (s *State) Sweep(save Saver, n int) {
	var later []remains
	for _, r := range s.Remains {
		some := make([]*CompactSession, 0, min(n, s.SessionIndex.Len())+1)
		take := func(x *CompactSession) bool {
			some = append(some, x)
			return len(some) <= n
		}
		if r.next == nil {
			s.SessionIndex.Scan(take)
		} else {
			s.SessionIndex.From(r.next, take)
		}
		if len(some) > n {
			later, some = append(later, remains{r.node, r.before, some[n]}), some[:n]
		}
		for _, x := range some {
			if x.Node == r.node && x.Since < r.before {
				s.dropSession(save, x)
			}
		}
	}
	s.Remains = later
}

// linkSessions gives the loaded sessions to their rooms, and finds the remains among them.
func (s *State) linkSessions() {
	shareRoom, inRoom := s.roomText(), map[event.RoomID][]occupant{}
	clients := map[sessionClient]*sessionClient{}
	s.SessionIndex.Scan(func(x *CompactSession) bool {
		shareRoom(&x.Room)
		shared := clients[*x.sessionClient]
		if shared == nil {
			shared = s.newClient(*x.sessionClient)
			clients[*shared] = shared
		}
		x.sessionClient = shared
		inRoom[x.Room] = append(inRoom[x.Room], occupantOf(x))
		if n := s.NodeTable.Get(x.Node); n != nil && x.Since < n.Since && !s.Over(x) {
			s.leave(n.ID, n.Since)
		}
		if !s.Over(x) {
			s.sessionsOn = s.sessionsOn.plus(x.Node, +1)
		}
		return true
	})
	for room, occupants := range inRoom {
		if t := s.Tallies.Get(room); t != nil { // in place: the state is not shared while it loads
			t.sessions = occupancyOf(occupants)
		}
	}
}

// sessionTable is the table of sessions without the remains, so that hashes and snapshots do not depend on the sweep.
type sessionTable State

func (t *sessionTable) Load(key, value []byte) error {
	add := func(x *Session) { t.SessionIndex.Set(x.compact()) }
	return table.Decode(key, value, (*Session).key, (*Session).code, add)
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
