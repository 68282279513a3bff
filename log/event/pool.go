package event

// PoolFormed is the first event of a pool.
type PoolFormed struct {
	Domain  string `wire:"1"` // SIP domain, the authority of room URIs
	PoolURI string `wire:"2"` // SIP URI of the pool, with "sip:"
	// that the pool writes; empty: that of 0.2, until FormatRaised
	Format string `wire:"3" json:",omitempty" since:"v0.3"`
}

// NodeStarted opens an incarnation of a node. Sessions of earlier incarnations have ended.
type NodeStarted struct {
	Incarnation Incarnation `wire:"1"`
	Version     string      `wire:"2"`
}

// NodeLost ends all sessions of an incarnation of the node Meta.Node.
type NodeLost struct {
	Incarnation Incarnation `wire:"1"`
	Reason      string      `wire:"2"`
}

func (*PoolFormed) Kind() Kind  { return KindPoolFormed }
func (*NodeStarted) Kind() Kind { return KindNodeStarted }
func (*NodeLost) Kind() Kind    { return KindNodeLost }

// VotersChosen names the voters that operators chose, before the pool moves the vote of a silent one. An empty list says that all
// votes are back.
type VotersChosen struct {
	Nodes []NodeID `wire:"1"`
}

// Kind implements Event.
func (*VotersChosen) Kind() Kind { return KindVotersChosen }
