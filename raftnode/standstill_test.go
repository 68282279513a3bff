package raftnode

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"parley/log/event"
)

// A leader whose main loop hangs still sends heartbeats, so no other node can lead. It must end itself. Here the loop
// hangs because nobody reads its log lines.
func TestNodeEndsWhenRaftStandsStill(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		l := b.leader()
		free := make(chan struct{})
		defer close(free)
		l.lines.block("rejecting vote request", free)
		member := event.NodeID("n1") // others get no stream
		if l.ID() == member {
			member = "n2"
		}
		go func() {
			ask := raft.RequestVoteRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("n9"), Addr: []byte("n9")}, Term: 1}
			_ = b.stranger(member).RequestVote(raft.ServerID(l.ID()), raft.ServerAddress(l.ID()), &ask, &raft.RequestVoteResponse{})
		}()
		time.Sleep(3 * time.Second)
		if err := l.failed(); err != nil || !l.IsLeader() {
			t.Errorf("after 3 s: leads %v, %v", l.IsLeader(), err)
		}
		time.Sleep(4 * time.Second)
		if l.failed() == nil {
			t.Error("after 7 s it has not ended itself")
		}
	})
}

// If the disks take eight seconds for a sync, the main loops are slow too. No node ends itself.
func TestSlowLoopIsNoStandstill(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		l := b.leader()
		for _, n := range b.nodes {
			n.disk.slow(8 * time.Second)
		}
		for range 3 {
			must(t, b.post(l, "slowly"))
		}
		for id, n := range b.nodes {
			if err := n.failed(); err != nil || n.IsLeader() != (n == l) {
				t.Errorf("%s: leads %v, %v", id, n.IsLeader(), err)
			}
			n.disk.slow(0)
		}
	})
}

// A process that was stopped during a write continues after the deadline, and the write ends a moment later.
func TestWriteThatEndsSoonAfterItsDeadline(t *testing.T) {
	for took, hangs := range map[time.Duration]bool{10*time.Second + time.Millisecond: false, 12 * time.Second: true} {
		synctest.Test(t, func(t *testing.T) {
			var failed error
			must(t, watch("write", 10*time.Second, func(err error) { failed = err }, func() error { time.Sleep(took); return nil }))
			synctest.Wait()
			if (failed != nil) != hangs {
				t.Errorf("a write that took %v: %v", took, failed)
			}
		})
	}
}
