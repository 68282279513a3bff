package raftnode

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"parley/log/event"
	"parley/raftnode/suffrage"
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
	// Addr is the address at which it has last answered, or else the one in the membership.
	Addr string
	// Certificate says who refuses whose certificate, if that is why it does not answer.
	Certificate string
}

// Presence returns all members, in the order of the membership. In the first seconds after the start of this node,
// or after its process has stood still, settled is false: the others may not have answered yet.
func (n *Node) Presence() (out []Presence, settled bool) {
	v := n.vouch
	own := n.HasVote()
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, s := range n.raft.GetConfiguration().Configuration().Servers {
		p := Presence{ID: event.NodeID(s.ID), Voter: s.Suffrage == raft.Voter}
		p.At = strings.Join(n.places.of(p.ID, string(s.Address), v.said(p.ID)), " or ")
		p.Addr = string(s.Address)
		if addr, moved := n.places.moved(Member{ID: p.ID, Addr: p.Addr}); moved {
			p.Addr = addr
		}
		if p.ID == n.cfg.ID {
			p.Answers, p.Votes = true, own
		} else if h, ok := v.heard[p.ID]; ok && time.Since(h.at) < vouchFresh {
			p.Answers, p.Votes = true, p.Voter && h.Claim.Earned
			p.Returns = !p.Voter && h.Claim.Lost && !h.Claim.Earned
		}
		p.Certificate = v.untrusted[p.ID]
		p.Differs = v.row.Contradicts[p.ID] != ""
		if c := v.live[p.ID]; c != nil {
			p.Calls = oneWay(c.at, v.heard[p.ID].at) && time.Since(c.since) >= vouchFresh // a node that ends at each start has not moved
		}
		out = append(out, p)
	}
	silent := slices.ContainsFunc(out, func(p Presence) bool { return !p.Answers })
	if silent && v.pauses.recent(time.Now()) {
		return out, false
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
	mine := n.vouch.claim()
	for id, h := range n.vouch.heard {
		var called time.Time
		if c := n.vouch.live[id]; c != nil {
			called = c.at
		}
		if h.Claim.Leads && oneWay(h.at, called) && samePool(mine, h.Claim) {
			return id
		}
	}
	return ""
}

// Rivals returns the running nodes that have the log of an older pool than this node, and of a newer one. A second pool forms if all
// founders start with empty disks while the nodes that were added later are down.
func (n *Node) Rivals() (olderPool, newerPool []event.NodeID) {
	mine, others := n.vouch.claims()
	for _, c := range others {
		switch {
		case samePool(mine, c):
		case older(mine.Born, mine.Pool, c):
			newerPool = append(newerPool, c.Node)
		default:
			olderPool = append(olderPool, c.Node)
		}
	}
	return olderPool, newerPool
}

// Keepers returns the running nodes that have events, if this node has none and none of them leads.
func (n *Node) Keepers() (out []event.NodeID) {
	mine, others := n.vouch.claims()
	if mine.Last.Index > 0 || slices.ContainsFunc(others, func(c suffrage.Claim) bool { return c.Leads }) {
		return nil
	}
	for _, c := range others {
		if c.Mark.Offset > 0 {
			out = append(out, c.Node)
		}
	}
	return out
}

// claims returns the claim of this node, and those of the nodes that have lately called or answered it, by name. They need not be members.
func (v *vouching) claims() (mine suffrage.Claim, others []suffrage.Claim) {
	v.mu.Lock()
	defer v.mu.Unlock()
	all := map[event.NodeID]suffrage.Claim{}
	for id, p := range v.live {
		if time.Since(p.at) < vouchFresh {
			all[id] = p.claim
		}
	}
	for id, h := range v.heard {
		if time.Since(h.at) < vouchFresh {
			all[id] = h.Claim
		}
	}
	for _, id := range slices.Sorted(maps.Keys(all)) {
		others = append(others, all[id])
	}
	return v.claim(), others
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
		if !h.Claim.Empty() {
			return nil
		}
	}
	return view.Missing()
}
