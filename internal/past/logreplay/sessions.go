package logreplay

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
)

// Session is a session with the time of its join. The time is 0 if the session comes from a state.
type Session struct {
	chat.Session
	At event.Time
}

// Sessions tracks who is in which room. It needs only joined, parted, node_lost and node_started, and the first two
// only of the rooms or people of interest. The zero value has no sessions.
type Sessions struct {
	rooms map[event.RoomID]roomSessions // none is empty
	spare []roomSessions                // emptied maps, because most rooms are left and entered again and again
}

// roomSessions stores no field of a Session twice: a large pool has more than a million sessions.
type roomSessions map[client]join

type client struct {
	user     event.Principal
	endpoint event.Endpoint
	node     event.NodeID
}

type join struct {
	offset      event.Offset
	at          event.Time
	incarnation event.Incarnation
}

func sessionOf(room event.RoomID, c client, j join) Session {
	return Session{At: j.at, Session: chat.Session{
		Room: room, User: c.user, Endpoint: c.endpoint, Node: c.node, Incarnation: j.incarnation, Since: j.offset,
	}}
}

// sessionsOf returns a tracker that starts with the sessions of a state.
func sessionsOf(state *chat.State) *Sessions {
	s := &Sessions{}
	for x := range state.Sessions() {
		s.begin(x.Room, client{x.User, x.Endpoint, x.Node}, join{offset: x.Since, incarnation: x.Incarnation})
	}
	return s
}

// Clone returns an independent copy. The copy of nil has no sessions.
func (s *Sessions) Clone() *Sessions {
	if s == nil {
		return &Sessions{}
	}
	rooms := make(map[event.RoomID]roomSessions, len(s.rooms))
	for room, sessions := range s.rooms {
		rooms[room] = maps.Clone(sessions)
	}
	return &Sessions{rooms: rooms}
}

// Follow takes the next event, and calls ended for each session that the event ends, in the order of the joins. ended
// may be nil. If the end of a session was skipped, the client's next join of that room ends the session.
func (s *Sessions) Follow(e *event.Envelope, ended func(Session)) {
	switch v := e.Event.(type) {
	case *event.Joined:
		c := client{e.By, v.Endpoint, e.Node}
		if ended != nil {
			s.end(e.Room, c, ended)
		}
		s.begin(e.Room, c, join{e.Offset, e.At, v.Incarnation})
	case *event.Parted:
		s.end(e.Room, client{e.By, v.Endpoint, e.Node}, ended)
	case *event.NodeLost, *event.NodeStarted:
		for _, x := range slices.SortedFunc(EndedWithNode(s, e), byJoin) {
			s.end(x.Room, client{x.User, x.Endpoint, x.Node}, ended)
		}
	}
}

func (s *Sessions) begin(room event.RoomID, c client, j join) {
	sessions := s.rooms[room]
	if sessions == nil {
		if last := len(s.spare) - 1; last >= 0 {
			sessions, s.spare = s.spare[last], s.spare[:last]
		} else {
			sessions = roomSessions{}
		}
		if s.rooms == nil {
			s.rooms = map[event.RoomID]roomSessions{}
		}
		s.rooms[room] = sessions
	}
	sessions[c] = j
}

func (s *Sessions) end(room event.RoomID, c client, ended func(Session)) {
	sessions := s.rooms[room]
	j, open := sessions[c]
	if !open {
		return
	}
	delete(sessions, c)
	if len(sessions) == 0 {
		delete(s.rooms, room)
		s.spare = append(s.spare, sessions)
	}
	if ended != nil {
		ended(sessionOf(room, c, j))
	}
}

// all yields the open sessions, in no fixed order.
func (s *Sessions) all(yield func(Session) bool) {
	for room, sessions := range s.rooms {
		for c, j := range sessions {
			if !yield(sessionOf(room, c, j)) {
				return
			}
		}
	}
}

// Open returns the open sessions, in the order of the joins.
func (s *Sessions) Open() []Session {
	return slices.SortedFunc(s.all, func(a, b Session) int { return byJoin(a.Session, b.Session) })
}

// SessionsIn yields the open sessions of a room, in the order of CompareSessions.
func (s *Sessions) SessionsIn(room event.RoomID) iter.Seq[chat.Session] {
	in := make([]chat.Session, 0, len(s.rooms[room]))
	for c, j := range s.rooms[room] {
		in = append(in, sessionOf(room, c, j).Session)
	}
	slices.SortFunc(in, CompareSessions)
	return slices.Values(in)
}

// CompareSessions orders sessions by room, user, endpoint and node.
func CompareSessions(a, b chat.Session) int {
	return cmp.Or(cmp.Compare(a.Room, b.Room), cmp.Compare(a.User, b.User), cmp.Compare(a.Endpoint, b.Endpoint),
		cmp.Compare(a.Node, b.Node))
}

func byJoin(a, b chat.Session) int { return cmp.Compare(a.Since, b.Since) }

// SessionsOn yields the open sessions of a node, in no fixed order.
func (s *Sessions) SessionsOn(node event.NodeID) iter.Seq[chat.Session] {
	return func(yield func(chat.Session) bool) {
		for x := range s.all {
			if x.Node == node && !yield(x.Session) {
				return
			}
		}
	}
}

// SessionSet is a *chat.State or a *Sessions.
type SessionSet interface {
	SessionsIn(event.RoomID) iter.Seq[chat.Session]
	SessionsOn(event.NodeID) iter.Seq[chat.Session]
}

// EndedWithNode yields the sessions that the loss or restart of a node ends, in no fixed order, and none for other
// events. before has the sessions before the event.
func EndedWithNode(before SessionSet, e *event.Envelope) iter.Seq[chat.Session] {
	var firstAlive event.Incarnation
	switch v := e.Event.(type) {
	case *event.NodeLost:
		firstAlive = v.Incarnation + 1
	case *event.NodeStarted:
		firstAlive = v.Incarnation
	default:
		return func(func(chat.Session) bool) {}
	}
	node := e.Node
	return func(yield func(chat.Session) bool) {
		for session := range before.SessionsOn(node) {
			if session.Incarnation < firstAlive && !yield(session) {
				return
			}
		}
	}
}

// nodeKinds are the kinds of events that end the sessions of a node.
var nodeKinds = []event.Kind{event.KindNodeStarted, event.KindNodeLost}

// PartNodeLost is the reason of a part that the loss or restart of a node implies. It is never in the log.
const PartNodeLost event.PartReason = "node_lost"

// ImpliedPart returns the parted event that the loss or restart of a node implies for a session. It has the offset,
// time and chain value of its cause.
func ImpliedPart(cause *event.Envelope, s chat.Session) event.Envelope {
	part := *cause
	part.Meta = event.Meta{By: s.User, Room: s.Room, Node: s.Node}
	part.Event = &event.Parted{Endpoint: s.Endpoint, Incarnation: s.Incarnation, Reason: PartNodeLost}
	return part
}
