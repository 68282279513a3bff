package adminapi

import "parley/log/event"

// NetworkView is what one node knows of the members of its pool, and of the network to them.
type NetworkView struct {
	Members []MemberView `json:"members" doc:"all members, including the node itself"`
	Leader  event.NodeID `json:"leader,omitempty" doc:"the leader that the node follows"`
	Moved   bool         `json:"moved,omitempty" doc:"the node is at another address than the pool knows"`

	Elections         int `json:"elections,omitempty" doc:"in the last hour, because a leader fell silent"`
	RepeatedElections int `json:"repeated_elections,omitempty" doc:"in the last 5 minutes, while the check nodes warns"`

	Returned []ReturnedNode `json:"returned,omitempty" doc:"running nodes that a recovery left out, until they rejoin"`
}

// ReturnedNode is a node that `pool recover` left out, and that runs again. It need not be a member.
type ReturnedNode struct {
	Node     event.NodeID `json:"node"`
	History  string       `json:"history,omitempty" doc:"agrees or differs; empty while that is not known"`
	Messages *uint64      `json:"messages,omitempty" doc:"that it holds and the pool lacks; absent if not known"`
}

// The values of ReturnedNode.History.
const (
	HistoryAgrees  = "agrees"
	HistoryDiffers = "differs"
)

// MemberView is what a node knows of one member from its own contact with it.
type MemberView struct {
	Node    event.NodeID `json:"node"`
	Answers bool         `json:"answers,omitempty" doc:"the member has answered within the last seconds"`
	Steady  bool         `json:"steady,omitempty" doc:"answers and calls have not changed for some seconds"`
	Calls   bool         `json:"calls,omitempty" doc:"the member does not answer, but still calls the node"`

	Voter       bool   `json:"voter,omitempty"`
	Votes       bool   `json:"votes,omitempty" doc:"its vote counts now"`
	RegainsVote bool   `json:"regains_vote,omitempty" doc:"it gets its vote back when it has caught up"`
	Diverged    bool   `json:"diverged,omitempty" doc:"it has committed other events than the node"`
	Certificate string `json:"certificate,omitempty" doc:"who refuses whose certificate"`

	Peer  Link `json:"peer,omitzero" doc:"its port for other nodes"`
	HTTPS Link `json:"https,omitzero" doc:"its HTTPS port"`
}

// Link is what a node has measured on the way to one port of another node.
type Link struct {
	Address     string    `json:"address,omitempty"`
	Fault       LinkFault `json:"fault,omitempty" doc:"such as refused, unreachable, large-packets, loss or flapping"`
	RoundTripMS float64   `json:"round_trip_ms,omitempty" doc:"of the last probe that succeeded"`
}

// LinkFault says what is wrong with a Link. It is empty if the link works, or if too little is known.
type LinkFault string

// The values of LinkFault.
const (
	LinkRefused      LinkFault = "refused"       // nothing listens at the port, or a firewall rejects connections
	LinkUnreachable  LinkFault = "unreachable"   // packets vanish, or there is no route
	LinkUnresolved   LinkFault = "unresolved"    // DNS gives no address for the name of the machine
	LinkStalled      LinkFault = "stalled"       // the machine accepts connections, but the process does not respond
	LinkLargePackets LinkFault = "large-packets" // only small packets arrive
	LinkLoss         LinkFault = "loss"          // many packets have to be sent again
	LinkFlapping     LinkFault = "flapping"      // the link fails again and again
)
