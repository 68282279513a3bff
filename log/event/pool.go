package event

import "parley/log/wire"

// PoolFormed is the first event of a pool.
type PoolFormed struct {
	Domain  string // SIP domain, the authority of room URIs
	PoolURI string // SIP URI of the pool, with "sip:"
	Format  string `json:",omitempty" since:"v0.3"` // that the pool writes; empty: that of 0.2, until FormatRaised
}

// NodeStarted opens an incarnation of a node. Sessions of earlier incarnations have ended.
type NodeStarted struct {
	Incarnation Incarnation
	Version     string
}

// NodeLost ends all sessions of an incarnation of the node Meta.Node.
type NodeLost struct {
	Incarnation Incarnation
	Reason      string
}

func (*PoolFormed) Kind() Kind  { return KindPoolFormed }
func (*NodeStarted) Kind() Kind { return KindNodeStarted }
func (*NodeLost) Kind() Kind    { return KindNodeLost }

func (e *PoolFormed) code(c *wire.Coder) {
	wire.Str(c, 1, &e.Domain)
	wire.Str(c, 2, &e.PoolURI)
	wire.Str(c, 3, &e.Format)
}
func (e *NodeStarted) code(c *wire.Coder) {
	wire.Uint(c, 1, &e.Incarnation)
	wire.Str(c, 2, &e.Version)
}
func (e *NodeLost) code(c *wire.Coder) {
	wire.Uint(c, 1, &e.Incarnation)
	wire.Str(c, 2, &e.Reason)
}

// VotersChosen names the voters that operators chose, before the pool moves the vote of a silent one. An empty list says that all
// votes are back.
type VotersChosen struct{ Nodes []NodeID }

// Kind implements Event.
func (*VotersChosen) Kind() Kind { return KindVotersChosen }

func (e *VotersChosen) code(c *wire.Coder) { wire.Strs(c, 1, &e.Nodes) }
