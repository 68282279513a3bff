package state

import (
	"iter"

	"parley/log/event"
)

// Node is a server process of the pool, as the log knows it.
//
//wiregen:method code
type Node struct {
	ID          event.NodeID      `wire:"1"`
	Incarnation event.Incarnation `wire:"2"` // the newest
	Alive       bool              `wire:"3"` // started and not lost since
	Version     string            `wire:"4"`
	Since       event.Offset      `wire:"5"` // of the event that started it or reported it lost
}

func (s *State) nodeStarted(e *event.Envelope, v *event.NodeStarted, save Saver) error {
	if e.Node == "" || v.Incarnation == 0 {
		return contradiction("node %q starts incarnation %d: a node needs a name, and its first incarnation is 1", e.Node, v.Incarnation)
	}
	if n := s.NodeTable.Get(e.Node); n != nil && v.Incarnation <= n.Incarnation {
		return contradiction("node %s starts incarnation %[3]d after incarnation %[2]d", e.Node, n.Incarnation, v.Incarnation)
	}
	s.Head.startFloor = max(s.Head.startFloor, v.IDFloor)
	s.endSessions(e.Node, e.Offset, save)
	s.NodeTable.Put(save, &Node{ID: e.Node, Incarnation: v.Incarnation, Alive: true, Version: v.Version, Since: e.Offset})
	return nil
}

func (s *State) nodeLost(e *event.Envelope, v *event.NodeLost, save Saver) error {
	n := s.NodeTable.Get(e.Node)
	if n == nil || n.Incarnation != v.Incarnation || !n.Alive {
		return contradiction("node %s is lost in incarnation %d, which does not run", e.Node, v.Incarnation)
	}
	s.endSessions(e.Node, e.Offset, save)
	lost := *n
	lost.Alive, lost.Since = false, e.Offset
	s.NodeTable.Put(save, &lost)
	return nil
}

// Node returns a node that has started at least once.
func (s *State) Node(id event.NodeID) (Node, bool) { return s.NodeTable.Value(id) }

// Nodes returns all nodes that ever started, by name.
func (s *State) Nodes() iter.Seq[Node] { return s.NodeTable.All() }

// ActiveServers returns the nodes that accept new connections. An empty list means all.
func (s *State) ActiveServers() []event.NodeID { return s.Reg.ActiveServers() }

// ChosenVoters returns the voters that operators chose. It is empty while these are the nodes that vote.
func (s *State) ChosenVoters() []event.NodeID { return s.Reg.ChosenVoters() }
