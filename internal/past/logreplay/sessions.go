package logreplay

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
)

// Sessions tracks who is in which room. It needs only joined, parted, node_lost and node_started, and the first two
// only of the rooms or people of interest. The zero value has no sessions.
type Sessions struct {
	joins map[sessionKey]event.Envelope // the joined event of each open session
}

type sessionKey struct {
	node     event.NodeID
	room     event.RoomID
	user     event.Principal
	endpoint event.Endpoint
}

// Follow takes the next event, and calls ended with the joined event of each session that it ends, in the order of the
// log. The loss or restart of a node ends all its sessions.
func (s *Sessions) Follow(e *event.Envelope, ended func(joined *event.Envelope)) {
	switch v := e.Event.(type) {
	case *event.Joined:
		if s.joins == nil {
			s.joins = map[sessionKey]event.Envelope{}
		}
		s.joins[sessionKey{e.Node, e.Room, e.By, v.Endpoint}] = *e
	case *event.Parted:
		key := sessionKey{e.Node, e.Room, e.By, v.Endpoint}
		if joined, open := s.joins[key]; open {
			delete(s.joins, key)
			ended(&joined)
		}
	case *event.NodeLost, *event.NodeStarted:
		var onNode []event.Envelope
		for key, joined := range s.joins {
			if key.node == e.Node {
				onNode = append(onNode, joined)
				delete(s.joins, key)
			}
		}
		slices.SortFunc(onNode, ByOffset)
		for i := range onNode {
			ended(&onNode[i])
		}
	}
}

// Open returns the joined event of each open session, in the order of the log.
func (s *Sessions) Open() []event.Envelope { return slices.SortedFunc(maps.Values(s.joins), ByOffset) }

// ByOffset compares events by their order in the log.
func ByOffset(a, b event.Envelope) int { return cmp.Compare(a.Offset, b.Offset) }

// SessionOf returns the session that a joined event opened.
func SessionOf(joined *event.Envelope) chat.Session {
	session := chat.Session{Room: joined.Room, User: joined.By, Node: joined.Node, Since: joined.Offset}
	if v, ok := joined.Event.(*event.Joined); ok {
		session.Endpoint, session.Incarnation = v.Endpoint, v.Incarnation
	}
	return session
}

// EndedWithNode yields the sessions that the loss or restart of a node ends, in no fixed order, and none for other
// events. It is for a caller that has the whole state before the event, and so needs no Sessions.
func EndedWithNode(before *chat.State, e *event.Envelope) iter.Seq[chat.Session] {
	firstAlive, isOfNode := FirstAlive(e)
	if !isOfNode {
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

// FirstAlive returns the first incarnation of a node whose sessions outlast the loss or restart of that node. For other
// events it returns false.
func FirstAlive(e *event.Envelope) (incarnation event.Incarnation, isOfNode bool) {
	switch v := e.Event.(type) {
	case *event.NodeLost:
		return v.Incarnation + 1, true
	case *event.NodeStarted:
		return v.Incarnation, true
	}
	return 0, false
}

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
