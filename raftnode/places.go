package raftnode

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"parley/internal/base/wait"
	"parley/log/event"
)

// places knows the addresses at which the other nodes answer. The membership has an address for each node, which is
// outdated after a node has moved. A node that has moved calls others and tells them its address, and they pass it
// on. So a node is also looked for there, and at the address in the configuration. Each call tries one address, so a
// silent address costs no more than a node that is down.
type places struct {
	node *Node

	mu   sync.Mutex
	last map[event.NodeID]place
	told map[event.NodeID]string // addresses reported by other nodes
}

// place is the last address at which a node was called.
type place struct {
	addr     string
	answered bool
}

func newPlaces(n *Node) *places {
	return &places{node: n, last: map[event.NodeID]place{}, told: map[event.NodeID]string{}}
}

// choose returns the address for the next call to a node: the last one if the node answered there, otherwise the one
// after it. member is the address in the membership.
func (p *places) choose(id event.NodeID, member string) string {
	all := p.of(id, member, p.node.vouch.saidBy(id))
	p.mu.Lock()
	defer p.mu.Unlock()
	last := p.last[id]
	i := slices.Index(all, last.addr)
	if i >= 0 && !last.answered {
		i = (i + 1) % len(all)
	}
	return all[max(i, 0)]
}

// of returns the addresses at which a node is looked for. said is the one that it reports for itself.
func (p *places) of(id event.NodeID, member, said string) []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := []string{member}
	for _, a := range []string{said, p.told[id], p.node.configured(id)} {
		if a != "" && !slices.Contains(all, a) {
			all = append(all, a)
		}
	}
	return all
}

func (p *places) note(id event.NodeID, addr string, answered bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.last[id] = place{addr, answered}
}

// refuses reports whether the last call to a node has failed.
func (p *places) refuses(id event.NodeID) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return !p.last[id].answered
}

// hear stores the addresses that another node reports about further nodes.
func (p *places) hear(all map[event.NodeID]string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for id, addr := range all {
		if p.node.member(id) != nil {
			p.told[id] = addr
		}
	}
}

// moved returns the address at which a node answers, if it differs from the one in the membership.
func (p *places) moved(m Member) (addr string, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	last := p.last[m.ID]
	return last.addr, last.answered && last.addr != m.Addr
}

// configured returns the address of another node in this node's configuration, or nothing if it is not there.
func (n *Node) configured(id event.NodeID) string {
	for _, s := range n.cfg.Bootstrap {
		if s.ID == id {
			return s.Addr
		}
	}
	return ""
}

// dial opens a stream to a node. member is its address in the membership.
func (n *Node) dial(ctx context.Context, to event.NodeID, member string, protocol Protocol) (net.Conn, error) {
	addr := n.places.choose(to, member)
	conn, err := n.cfg.Network.Dial(ctx, to, addr, protocol)
	if err == nil || !errors.Is(ctx.Err(), context.Canceled) {
		n.places.note(to, addr, err == nil)
	}
	return conn, err
}

// relocateEvery is how often a leader checks for nodes that have moved.
const relocateEvery = 2 * time.Second

// relocating corrects the membership while this node leads. A node has moved if it answers at another address and not
// at its old one; its certificate proves who it is.
func (n *Node) relocating() {
	for range wait.Ticks(n.ctx, relocateEvery) {
		if !n.IsLeader() {
			continue
		}
		for _, m := range n.Status() {
			now, moved := n.places.moved(m)
			if m.ID == n.cfg.ID { // it does not call itself, and no other node can correct its address while it leads
				now, moved = n.cfg.Advertise, n.cfg.Advertise != m.Addr
			}
			if !moved || n.answers(m.ID, m.Addr) || !n.answers(m.ID, now) {
				continue
			}
			ctx, cancel := context.WithTimeout(n.ctx, n.cfg.StoreDeadline)
			err := n.relocate(ctx, m, now)
			cancel()
			if err != nil && n.ctx.Err() == nil {
				n.logger.Warn("a node has a new address, but the pool could not record it; trying again", keyPeer, m.ID, "address", now, keyError, err)
			} else if err == nil {
				n.logger.Info("a node has a new address", keyPeer, m.ID, "address", now)
			}
			break // the membership has changed: start again
		}
	}
}

func (n *Node) relocate(ctx context.Context, m Member, addr string) error {
	return n.change(ctx, "change the address of "+string(m.ID), func(t time.Duration) raft.Future {
		if m.Voter {
			return n.raft.AddVoter(raft.ServerID(m.ID), raft.ServerAddress(addr), 0, t)
		}
		return n.raft.AddNonvoter(raft.ServerID(m.ID), raft.ServerAddress(addr), 0, t)
	})
}

// answers reports whether a node answers at an address.
func (n *Node) answers(id event.NodeID, addr string) bool {
	ctx, cancel := context.WithTimeout(n.ctx, vouchTimeout)
	defer cancel()
	conn, err := n.cfg.Network.Dial(ctx, id, addr, ProtocolVouch)
	if err == nil {
		conn.Close()
	}
	return err == nil
}

// Runs reports whether another member has called this node for some seconds, so that it is not just starting, and
// accepts a call now.
func (n *Node) Runs(id event.NodeID) bool {
	s := n.member(id)
	return s != nil && n.Calls(id) && n.answers(id, string(s.Address))
}

// Calls reports whether another node has called this one for some seconds, and still does.
func (n *Node) Calls(id event.NodeID) bool {
	v := n.vouch
	v.mu.Lock()
	defer v.mu.Unlock()
	p := v.live[id]
	return p != nil && p.conns > 0 && time.Since(p.at) < vouchFresh && time.Since(p.since) >= vouchFresh
}

// saidBy returns the address that a node reports for itself, or nothing if it has not called yet.
func (v *vouching) saidBy(id event.NodeID) string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.said(id)
}

// said is saidBy for a caller that has locked mu.
func (v *vouching) said(id event.NodeID) string {
	if p := v.live[id]; p != nil && p.addr != "" {
		return p.addr
	}
	return v.past[id].Addr
}

// seen returns the addresses of the nodes that call this one. The caller has locked mu.
func (v *vouching) seen() map[event.NodeID]string {
	out := map[event.NodeID]string{}
	for id, p := range v.live {
		if time.Since(p.at) < vouchFresh {
			out[id] = p.addr
		}
	}
	return out
}

// maxNotice is the maximum size of a notice.
const maxNotice = 4 << 10

// Tell sends a notice about this node to all other nodes, now and whenever one of them or this node starts. It is
// JSON of at most 4 KiB; only the callers know its content.
func (n *Node) Tell(notice json.RawMessage) {
	v := n.vouch
	v.mu.Lock()
	defer v.mu.Unlock()
	v.notice = notice
	v.changed()
}

// Told returns the last notice of a member, or nil if none has arrived since this node started.
func (n *Node) Told(id event.NodeID) json.RawMessage {
	v := n.vouch
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.told[id]
}

// learn stores the notice of another node, and what it reports about others.
func (v *vouching) learn(from event.NodeID, x exchange) {
	if v.node.ready.Load() != nil {
		v.node.places.hear(x.Seen)
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.storeReports(from, x)
	if len(x.Notice) > 0 && len(x.Notice) <= maxNotice {
		v.told[from] = x.Notice
	}
}
