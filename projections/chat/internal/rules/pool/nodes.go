package pool

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// StartNode opens a new incarnation of Origin.Node. Result.Epoch is its number.
type StartNode struct {
	Version string `wire:"1"`
	// SkipIDsAt, unless 0, is the time on a node that cannot rule out a rollback. Message ids then jump.
	SkipIDsAt event.Time `wire:"2"`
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

func (d Decider) StartNode(c *StartNode) (rules.Decision, error) {
	if d.Node == "" {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInternal, "internal error: a node starts without a name")
	}
	if err := rules.CheckLine("the version of the node", c.Version, rules.MaxNameBytes); err != nil {
		return rules.Decision{}, err
	}
	if f := d.State.Head.Format; f != "" && !event.Knows(c.Version, f) {
		return rules.Decision{}, refusal.Refuse(refusal.CodeUnsupported, "node %s runs version %s, but the pool has data of version %s; install the version of the other nodes", d.Node, c.Version, f[1:])
	}
	inc := event.Incarnation(1)
	if n := d.State.NodeTable.Get(d.Node); n != nil {
		inc = n.Incarnation + 1
	}
	started := &event.NodeStarted{Incarnation: inc, Version: c.Version}
	if c.SkipIDsAt != 0 && d.State.CanStore(&event.NodeStarted{IDFloor: 1}) {
		started.IDFloor = d.precautionaryIDFloor(c.SkipIDsAt)
	}
	return d.One("", started, rules.Result{Epoch: uint64(inc)})
}

// LoseNode ends an incarnation. It has no effect on one that was lost or replaced before.
func (d Decider) LoseNode(c *LoseNode) (rules.Decision, error) {
	n := d.State.NodeTable.Get(c.Node)
	if n == nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot declare the node lost: there is no node %q", c.Node)
	}
	if c.Incarnation > n.Incarnation {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot declare incarnation %[2]d of node %[1]s lost: the latest is incarnation %[3]d", c.Node, c.Incarnation, n.Incarnation)
	}
	if err := rules.CheckLine("the reason", c.Reason, rules.MaxDescriptionBytes); err != nil {
		return rules.Decision{}, err
	}
	if c.Incarnation < n.Incarnation || !n.Alive {
		return rules.Decision{}, nil
	}
	e := d.Draft("", &event.NodeLost{Incarnation: c.Incarnation, Reason: c.Reason})
	e.Node = c.Node
	return rules.Decision{Events: []event.Draft{e}}, nil
}

func (d Decider) SetActiveServers(c *SetActiveServers) (rules.Decision, error) {
	nodes := slices.Clone(c.Nodes)
	slices.Sort(nodes)
	nodes = slices.Compact(nodes)
	for _, n := range nodes {
		if d.State.NodeTable.Get(n) == nil {
			return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot set the active servers: there is no node %q", n)
		}
	}
	if slices.Equal(nodes, d.State.ActiveServers()) {
		return rules.Decision{}, nil
	}
	return d.One("", &event.ActiveServersSet{Nodes: nodes}, rules.Result{})
}

func (d Decider) ChooseVoters(c *ChooseVoters) (rules.Decision, error) {
	nodes := slices.Compact(slices.Sorted(slices.Values(c.Nodes)))
	if slices.Equal(nodes, d.State.ChosenVoters()) {
		return rules.Decision{}, nil
	}
	return d.One("", &event.VotersChosen{Nodes: nodes}, rules.Result{})
}
