package raftnode

import (
	"time"

	"parley/log/event"
	"parley/raftnode/suffrage"
)

// AnnounceOrder tells the other nodes which recovery the operator has ordered on this node; empty: none. They find the
// text in suffrage.Claim.Order, together with the end of this node's log.
func (n *Node) AnnounceOrder(order string) {
	v := n.vouch
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.order != order {
		v.order = order
		v.changed()
	}
}

// Claims returns the claim of this node, and the newest of each node of its pool that has just answered or called.
func (n *Node) Claims() map[event.NodeID]suffrage.Claim {
	v := n.vouch
	v.mu.Lock()
	defer v.mu.Unlock()
	mine := v.claim()
	claims := map[event.NodeID]suffrage.Claim{n.cfg.ID: mine}
	for id, peer := range v.latest {
		if time.Since(peer.at) >= vouchFresh || !samePool(mine, peer.claim) {
			continue
		}
		if claims[id] = peer.claim; v.stateOf(peer) != nil {
			claims[id] = withoutOldPool(peer.claim)
		}
	}
	return claims
}

// LastAddress returns the address that a node has last reported, even if it is no longer a member. It is empty for a
// node that has never called this one.
func (n *Node) LastAddress(id event.NodeID) string { return n.vouch.saidBy(id) }
