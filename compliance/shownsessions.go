package compliance

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"parley/internal/past/logreplay"
	"parley/log/event"
	"parley/projections/chat"
)

// shownSessions has the sessions that the events of a selection have opened and not ended, by room. The reader of a
// selection knows no other sessions. They can differ from those in the room state even in a selected room, because a
// wrong clock can date a join or a part outside the selected period.
type shownSessions map[event.RoomID]map[sessionKey]chat.Session

// sessionKey identifies a session within its room.
type sessionKey struct {
	user     event.Principal
	endpoint event.Endpoint
	node     event.NodeID
}

func (s shownSessions) clone() shownSessions {
	out := make(shownSessions, len(s))
	for room, sessions := range s {
		out[room] = maps.Clone(sessions)
	}
	return out
}

// follow applies a selected event.
func (s shownSessions) follow(e *event.Envelope) {
	switch v := e.Event.(type) {
	case *event.Joined:
		if s[e.Room] == nil {
			s[e.Room] = map[sessionKey]chat.Session{}
		}
		s[e.Room][sessionKey{e.By, v.Endpoint, e.Node}] = chat.Session{
			Room: e.Room, User: e.By, Endpoint: v.Endpoint, Node: e.Node, Incarnation: v.Incarnation, Since: e.Offset,
		}
	case *event.Parted:
		s.end(e.Room, sessionKey{e.By, v.Endpoint, e.Node})
	default:
		for session := range s.endedWithNode(e) {
			s.end(session.Room, sessionKey{session.User, session.Endpoint, session.Node})
		}
	}
}

func (s shownSessions) end(room event.RoomID, key sessionKey) {
	delete(s[room], key)
	if len(s[room]) == 0 {
		delete(s, room)
	}
}

// in returns the sessions of a room, by user.
func (s shownSessions) in(room event.RoomID) iter.Seq[chat.Session] {
	return slices.Values(slices.SortedFunc(maps.Values(s[room]), compareSessions))
}

// endedWithNode returns the sessions that the loss or restart of a node ends, in any order.
func (s shownSessions) endedWithNode(e *event.Envelope) iter.Seq[chat.Session] {
	firstAlive, isOfNode := logreplay.FirstAlive(e)
	return func(yield func(chat.Session) bool) {
		if !isOfNode {
			return
		}
		for _, sessions := range s {
			for _, session := range sessions {
				if session.Node == e.Node && session.Incarnation < firstAlive && !yield(session) {
					return
				}
			}
		}
	}
}

func compareSessions(a, b chat.Session) int {
	return cmp.Or(cmp.Compare(a.Room, b.Room), cmp.Compare(a.User, b.User), cmp.Compare(a.Endpoint, b.Endpoint),
		cmp.Compare(a.Node, b.Node))
}

// sessionsIn returns the sessions of a room that the output can know of, by user.
func (c *cursor) sessionsIn(room event.RoomID) iter.Seq[chat.Session] {
	if c.shown != nil {
		return c.shown.in(room)
	}
	return c.state.SessionsIn(room)
}

// endedWithNode returns those sessions that the loss or restart of a node ends and that the output can know of.
func (c *cursor) endedWithNode(e *event.Envelope) iter.Seq[chat.Session] {
	if c.shown != nil {
		return c.shown.endedWithNode(e)
	}
	return logreplay.EndedWithNode(c.state, e)
}
