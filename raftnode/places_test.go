//go:build !race

// hashicorp/raft reads the id of a peer without its lock while it changes the peer's address (its issue 681). The id stays the
// same, so nothing goes wrong, but the race detector fails the test. CI runs this file without the detector.

package raftnode_test

import (
	"encoding/json"
	"net"
	"testing"

	"parley/log/event"
	"parley/raftnode"
)

// Two of three nodes get new addresses at the same time, so no node reaches a majority at the addresses in the
// membership. They find each other through the third node, and the membership is corrected without an operator.
func TestMovedNodesAreFound(t *testing.T) {
	p := newTestPool(t)
	p.form(ids(3)...)
	p.leader()
	p.stop("n2")
	p.stop("n3")
	old := p.addrs["n2"]
	delete(p.addrs, "n2")
	delete(p.addrs, "n3")
	p.start("n2").Tell(json.RawMessage(`"hello"`))
	p.start("n3")
	eventually(t, "every node knows where the others are", func() bool {
		for _, n := range p.nodes {
			for _, m := range n.Status() {
				if m.Addr != p.addrs[m.ID] {
					return false
				}
			}
		}
		return true
	})
	if p.addrs["n2"] == old {
		t.Fatal("n2 has not moved")
	}
	for _, id := range ids(3) {
		leader := p.nodes[id]
		eventually(t, string(id)+" leads, and the others reach it", func() bool {
			if l := p.leader(); l != leader {
				_ = l.Transfer(t.Context(), id) // the node may not have the whole log yet
				return false
			}
			_, addr, _ := p.nodes["n1"].Leader()
			return addr == p.addrs[id]
		})
	}
	eventually(t, "n1 has heard what n2 tells", func() bool { return string(p.nodes["n1"].Told("n2")) == `"hello"` })
	for _, m := range p.nodes["n1"].Status() {
		if m.State == raftnode.StateDown {
			t.Errorf("%+v", m)
		}
	}
}

// The whole pool moves to another network. All addresses in the membership are wrong, so the nodes use those in the
// configuration.
func TestWholePoolMoves(t *testing.T) {
	p := newTestPool(t)
	p.form(ids(3)...)
	p.leader()
	listeners, servers := map[event.NodeID]net.Listener{}, []raftnode.Server{}
	for _, id := range ids(3) {
		p.stop(id)
		delete(p.addrs, id)
	}
	for _, id := range ids(3) {
		listeners[id] = p.listen(id)
		servers = append(servers, raftnode.Server{ID: id, Addr: p.addrs[id]})
	}
	for _, id := range ids(3) {
		p.startOn(id, listeners[id], servers)
	}
	leader := p.leader()
	eventually(t, "the membership has the new addresses of the others", func() bool {
		for _, m := range leader.Status() {
			if m.Addr != p.addrs[m.ID] && m.ID != leader.ID() {
				return false
			}
		}
		return true
	})
}
