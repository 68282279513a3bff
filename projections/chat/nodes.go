package chat

import (
	"iter"
	"slices"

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

// StartNode opens a new incarnation of Origin.Node. Result.Epoch is its number.
type StartNode struct {
	Version string `wire:"1"`
}

// LoseNode ends an incarnation of a node that does not answer.
type LoseNode struct {
	Node        event.NodeID      `wire:"1"`
	Incarnation event.Incarnation `wire:"2"`
	Reason      string            `wire:"3"`
}

// SetActiveServers sets the nodes that accept new connections. An empty list means all.
type SetActiveServers struct {
	Nodes []event.NodeID `wire:"1"`
}

// ChooseVoters records the voters that operators chose, while other nodes have their votes. An empty list ends that.
type ChooseVoters struct {
	Nodes []event.NodeID `wire:"1"`
}

func (d *decider) startNode(c *StartNode) (Decision, error) {
	if d.Node == "" {
		return Decision{}, Refuse(CodeInternal, "internal error: a node starts without a name")
	}
	if err := checkLine("the version of the node", c.Version, MaxNameBytes); err != nil {
		return Decision{}, err
	}
	if f := d.s.head.format; f != "" && !event.Knows(c.Version, f) {
		return Decision{}, Refuse(CodeUnsupported, "node %s runs version %s, but the pool has data of version %s; install the version of the other nodes", d.Node, c.Version, f[1:])
	}
	inc := event.Incarnation(1)
	if n := d.s.nodes.Get(d.Node); n != nil {
		inc = n.Incarnation + 1
	}
	return d.one("", &event.NodeStarted{Incarnation: inc, Version: c.Version}, Result{Epoch: uint64(inc)})
}

// loseNode ends an incarnation. It has no effect on one that was lost or replaced before.
func (d *decider) loseNode(c *LoseNode) (Decision, error) {
	n := d.s.nodes.Get(c.Node)
	if n == nil {
		return Decision{}, Refuse(CodeNotFound, "cannot declare the node lost: there is no node %q", c.Node)
	}
	if c.Incarnation > n.Incarnation {
		return Decision{}, Refuse(CodeInvalid, "cannot declare incarnation %[2]d of node %[1]s lost: the latest is incarnation %[3]d", c.Node, c.Incarnation, n.Incarnation)
	}
	if err := checkLine("the reason", c.Reason, MaxDescriptionBytes); err != nil {
		return Decision{}, err
	}
	if c.Incarnation < n.Incarnation || !n.Alive {
		return Decision{}, nil
	}
	e := d.draft("", &event.NodeLost{Incarnation: c.Incarnation, Reason: c.Reason})
	e.Node = c.Node
	return Decision{Events: []event.Draft{e}}, nil
}

func (d *decider) setActiveServers(c *SetActiveServers) (Decision, error) {
	nodes := slices.Clone(c.Nodes)
	slices.Sort(nodes)
	nodes = slices.Compact(nodes)
	for _, n := range nodes {
		if d.s.nodes.Get(n) == nil {
			return Decision{}, Refuse(CodeNotFound, "cannot set the active servers: there is no node %q", n)
		}
	}
	if slices.Equal(nodes, d.s.ActiveServers()) {
		return Decision{}, nil
	}
	return d.one("", &event.ActiveServersSet{Nodes: nodes}, Result{})
}

func (d *decider) chooseVoters(c *ChooseVoters) (Decision, error) {
	nodes := slices.Compact(slices.Sorted(slices.Values(c.Nodes)))
	if slices.Equal(nodes, d.s.ChosenVoters()) {
		return Decision{}, nil
	}
	return d.one("", &event.VotersChosen{Nodes: nodes}, Result{})
}

func (s *State) nodeStarted(e *event.Envelope, v *event.NodeStarted, save Saver) error {
	if e.Node == "" || v.Incarnation == 0 {
		return contradiction("node %q starts incarnation %d: a node needs a name, and its first incarnation is 1", e.Node, v.Incarnation)
	}
	if n := s.nodes.Get(e.Node); n != nil && v.Incarnation <= n.Incarnation {
		return contradiction("node %s starts incarnation %[3]d after incarnation %[2]d", e.Node, n.Incarnation, v.Incarnation)
	}
	s.endSessions(e.Node, e.Offset, save)
	s.nodes.Put(save, &Node{ID: e.Node, Incarnation: v.Incarnation, Alive: true, Version: v.Version, Since: e.Offset})
	return nil
}

func (s *State) nodeLost(e *event.Envelope, v *event.NodeLost, save Saver) error {
	n := s.nodes.Get(e.Node)
	if n == nil || n.Incarnation != v.Incarnation || !n.Alive {
		return contradiction("node %s is lost in incarnation %d, which does not run", e.Node, v.Incarnation)
	}
	s.endSessions(e.Node, e.Offset, save)
	lost := *n
	lost.Alive, lost.Since = false, e.Offset
	s.nodes.Put(save, &lost)
	return nil
}

// Node returns a node that has started at least once.
func (s *State) Node(id event.NodeID) (Node, bool) { return s.nodes.Value(id) }

// Nodes returns all nodes that ever started, by name.
func (s *State) Nodes() iter.Seq[Node] { return s.nodes.All() }

// ActiveServers returns the nodes that accept new connections. An empty list means all.
func (s *State) ActiveServers() []event.NodeID { return s.reg.ActiveServers() }

// ChosenVoters returns the voters that operators chose. It is empty while these are the nodes that vote.
func (s *State) ChosenVoters() []event.NodeID { return s.reg.ChosenVoters() }
