package raftnode

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/suite"
	"parley/log"
	"parley/log/event"
)

// recover does what 'parley pool recover' does on a stopped node.
func (b *bubble) recover(n *bubbleNode, members []Server) {
	b.t.Helper()
	l, err := log.Open("log", log.Options{FS: n.disk, CacheBytes: 1 << 20})
	must(b.t, err)
	r := event.PoolRecovered{Kept: []event.NodeID{n.ID()}, Reason: "a test"}
	for _, m := range members {
		if m.ID != n.ID() {
			r.Lost = append(r.Lost, m.ID)
		}
	}
	must(b.t, errors.Join(RecoverStable(l, n.rows, members, r), l.Close()))
}

// startAll starts stopped nodes, each after its delay.
func (b *bubble) startAll(was map[event.NodeID]*bubbleNode, members []Server, after map[event.NodeID]time.Duration) {
	b.t.Helper()
	type result struct {
		n   *bubbleNode
		err error
	}
	started := make(chan result)
	for id, old := range was {
		go func() {
			time.Sleep(after[id])
			n, err := b.open(id, members, old.disk, old.rows, b.plug(id))
			started <- result{n, err}
		}()
	}
	for range was {
		r := <-started
		must(b.t, r.err)
		b.nodes[r.n.ID()] = r.n
	}
}

// The operator has recovered the pool on n1 although the others run. They go on, and n1 joins them again.
func TestRecoveredAlthoughThePoolIsAlive(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		must(t, b.post(b.leader(), "one"))
		b.same(b.leader())
		one := b.halt("n1")
		must(t, b.post(b.leader(), "two"))
		b.recover(one, founders(3))
		one = b.again("n1", founders(3), one)
		time.Sleep(10 * time.Second)
		for id, n := range b.nodes {
			if err := n.failed(); err != nil {
				t.Fatalf("%s ends: %v", id, err)
			}
		}
		l := b.leader()
		must(t, b.post(l, "three"))
		b.same(l)
		if got := l.log.Head().Offset; got != 3 || len(l.voters()) != 3 {
			t.Errorf("the pool has %d messages and the voters %v", got, l.voters())
		}
		if r, err := one.Recovery(); r != nil || err != nil {
			t.Errorf("n1 records the recovery %+v, %v", r, err)
		}
		b.until("n1 votes", one.HasVote)
	})
}

// All nodes are started at the same time, and two of three can go on without the recovery of n1.
func TestRecoveredAlthoughAMajorityComesBack(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		must(t, b.post(b.leader(), "one"))
		b.same(b.leader())
		was := map[event.NodeID]*bubbleNode{"n1": b.halt("n1")}
		must(t, b.post(b.leader(), "two"))
		b.same(b.leader())
		was["n2"], was["n3"] = b.halt("n2"), b.halt("n3")
		b.recover(was["n1"], founders(3))
		b.startAll(was, founders(3), nil)
		l := b.leader()
		must(t, b.post(l, "three"))
		b.same(l)
		if got := l.log.Head().Offset; got != 3 || len(l.voters()) != 3 {
			t.Errorf("the pool has %d messages and the voters %v", got, l.voters())
		}
	})
}

// Two sites are lost, and the operator has recovered the pool on each of the nodes that are left. One of them leads, whatever the order.
func TestOneOfTwoRecoveredNodesLeads(t *testing.T) {
	suite.SlowWithRace(t)
	delays := []struct {
		id event.NodeID
		by time.Duration
	}{
		{"n1", 0}, {"n1", 20 * time.Second}, {"n2", 4 * time.Second},
		{"n1", time.Second}, {"n1", 3990 * time.Millisecond}, {"n1", 4 * time.Second}, {"n1", 4500 * time.Millisecond},
		{"n2", time.Second}, {"n2", 5 * time.Second}, {"n2", 20 * time.Second},
	}
	for _, late := range delays[:suite.Size(3, len(delays))] {
		inBubble(t, names(5), func(t *testing.T, b *bubble) {
			must(t, b.post(b.leader(), "one"))
			b.same(b.leader())
			was := map[event.NodeID]*bubbleNode{}
			for _, id := range names(5) {
				n := b.halt(id)
				if id == "n1" || id == "n2" {
					b.recover(n, founders(5))
					was[id] = n
				}
			}
			b.startAll(was, founders(5), map[event.NodeID]time.Duration{late.id: late.by})
			l := b.leader()
			o := b.others(l)[0]
			b.until("the other one waits to be added", o.Removed)
			time.Sleep(10 * time.Second)
			if o.IsLeader() || l.failed() != nil || o.failed() != nil {
				t.Fatalf("%s %v later: both lead: %t; %v, %v", late.id, late.by, o.IsLeader(), l.failed(), o.failed())
			}
			must(t, b.post(l, "two"))
			must(t, l.AddVoter(t.Context(), o.ID(), string(o.ID())))
			must(t, b.post(l, "three"))
			b.same(l)
			if got := l.log.Head().Offset; got != 3 || !slices.Contains(l.voters(), o.ID()) {
				t.Errorf("the pool has %d messages and the voters %v", got, l.voters())
			}
		})
	}
}

// Two nodes were recovered while they could not reach each other. When they can, the pools accept no commands.
func TestTwoRecoveredPoolsMeet(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		must(t, b.post(b.leader(), "one"))
		b.same(b.leader())
		time.Sleep(2 * vouchEvery)
		was := map[event.NodeID]*bubbleNode{}
		for _, id := range names(3) {
			was[id] = b.halt(id)
		}
		for _, id := range names(2) {
			b.recover(was[id], founders(3))
			port := b.plug(id)
			port.pull(true)
			n, err := b.open(id, founders(3), was[id].disk, was[id].rows, port)
			must(t, err)
			b.nodes[id] = n
			b.until("it leads", n.IsLeader)
			must(t, b.post(n, string(id)))
		}
		for _, n := range b.nodes {
			n.port.pull(false)
		}
		for _, n := range b.nodes {
			b.until("it accepts no commands", func() bool { why, _ := n.Dispute(); return why != "" })
		}
		b.halt("n2")
		b.start("n2", founders(3))
		n1 := b.nodes["n1"]
		b.until("the dispute is over", func() bool { why, _ := n1.Dispute(); return why == "" })
		must(t, b.post(n1, "goes on"))
	})
}

// n1 was recovered. The others, with their old disks or new ones, wait to be added, and say so.
func TestOthersWaitToBeAdded(t *testing.T) {
	for _, bare := range []bool{false, true} {
		inBubble(t, names(3), func(t *testing.T, b *bubble) {
			must(t, b.post(b.leader(), "one"))
			b.same(b.leader())
			was := map[event.NodeID]*bubbleNode{}
			for _, id := range names(3) {
				was[id] = b.halt(id)
			}
			b.recover(was["n1"], founders(3))
			l := b.again("n1", founders(3), was["n1"])
			b.leader()
			for _, id := range names(3)[1:] {
				if n := was[id]; bare {
					b.start(id, founders(3))
				} else {
					b.again(id, founders(3), n)
				}
			}
			for range 20 {
				time.Sleep(time.Second)
				for _, id := range names(3)[1:] {
					n := b.nodes[id]
					if why := n.Voteless(); !strings.Contains(why, "n1 leads the pool") || !strings.Contains(why, "pool add "+string(id)) || n.vouch.isStranded() {
						t.Fatalf("new disks %t: %s says %q, and waits for the operator: %t", bare, id, why, n.vouch.isStranded())
					}
				}
			}
			for _, id := range names(3)[1:] {
				must(t, l.AddVoter(t.Context(), id, string(id)))
			}
			must(t, b.post(l, "two"))
			b.same(l)
			for _, id := range names(3)[1:] {
				if why := b.nodes[id].Voteless(); why != "" {
					t.Errorf("%s was added, and says %q", id, why)
				}
			}
		})
	}
}
