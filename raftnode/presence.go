package raftnode

import (
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"parley/log/event"
)

// Presence says what this node knows about a member from its own contact with it. Unlike Status, it is known on every node, and
// also while nobody leads.
type Presence struct {
	ID      event.NodeID
	Voter   bool // it belongs to the voters of the membership
	Answers bool // it has answered within the last seconds
	Calls   bool // it has run for some seconds, and goes on calling this node although it does not answer
	Votes   bool // its vote counts at the moment
	Returns bool // it has lost its vote with its disk, and gets it back when it has caught up
	Differs bool // it has committed other events than this node, and ends when the leader tells it
	// At has the addresses at which it is looked for, joined by " or ".
	At string
}

// Presence returns all members, in the order of the membership. In the first seconds after the start of this node settled is
// false: the others may not have answered yet.
func (n *Node) Presence() (out []Presence, settled bool) {
	v := n.vouch
	own := n.HasVote()
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, s := range n.raft.GetConfiguration().Configuration().Servers {
		p := Presence{ID: event.NodeID(s.ID), Voter: s.Suffrage == raft.Voter}
		p.At = strings.Join(n.places.of(p.ID, string(s.Address), v.said(p.ID)), " or ")
		if p.ID == n.cfg.ID {
			p.Answers, p.Votes = true, own
		} else if h, ok := v.heard[p.ID]; ok && time.Since(h.at) < vouchFresh {
			p.Answers, p.Votes = true, p.Voter && (h.Old || h.Claim.Earned)
			p.Returns = !p.Voter && h.Claim.Lost && !h.Claim.Earned
		}
		p.Differs = v.row.Contradicts[p.ID] != ""
		if c := v.live[p.ID]; c != nil {
			p.Calls = oneWay(c.at, v.heard[p.ID].at) && time.Since(c.since) >= vouchFresh // a node that ends at each start has not moved
		}
		out = append(out, p)
	}
	return out, time.Since(v.started) >= vouchFresh
}

// oneWay reports whether contact with a node goes on in one direction, and has ended in the other. The arguments are the times of the last
// contacts. When a node stops, both directions end, up to vouchEvery apart.
func oneWay(working, silent time.Time) bool {
	return time.Since(working) < vouchFresh && time.Since(silent) >= vouchFresh && working.Sub(silent) > 2*vouchEvery
}

// Unreached returns the node that leads the pool but does not reach this one, although this one reaches it. It is empty if there is none.
func (n *Node) Unreached() event.NodeID {
	if _, _, led := n.Leader(); led {
		return ""
	}
	n.vouch.mu.Lock()
	defer n.vouch.mu.Unlock()
	for id, h := range n.vouch.heard {
		var called time.Time
		if c := n.vouch.live[id]; c != nil {
			called = c.at
		}
		if h.Claim.Leads && oneWay(h.at, called) {
			return id
		}
	}
	return ""
}

// Address returns the address at which this node tells the others to call it.
func (n *Node) Address() string { return n.cfg.Advertise }

// Moved reports whether this node is at another address than the one that the pool has for it. The leader corrects that, so
// without one all nodes may have moved.
func (n *Node) Moved() bool {
	m := n.member(n.cfg.ID)
	return m != nil && string(m.Address) != n.cfg.Advertise
}

// Forming returns the founders that have to start before a new pool can form. It is empty if this node belongs to a pool that
// has formed, also if it has lost its disk.
func (n *Node) Forming() []event.NodeID {
	n.vouch.mu.Lock()
	defer n.vouch.mu.Unlock()
	view := n.vouch.view()
	for _, h := range view.Heard {
		if h.Old || !h.Claim.Empty() {
			return nil
		}
	}
	return view.Missing()
}
