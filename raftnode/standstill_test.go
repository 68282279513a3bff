package raftnode

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"parley/log/event"
	"parley/raftnode/internal/store"
)

// A leader whose main loop hangs still sends heartbeats, so no other node can lead. It must end itself. Here the loop
// hangs because nobody reads its log lines.
func TestNodeEndsWhenRaftStandsStill(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		l := b.leader()
		defer hangMainLoop(b, l)()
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
			var disk store.DiskWatch
			must(t, disk.Watch("write", 10*time.Second, func(err error) { failed = err }, sleeping(took)))
			synctest.Wait()
			if (failed != nil) != hangs {
				t.Errorf("a write that took %v: %v", took, failed)
			}
		})
	}
}

func sleeping(d time.Duration) func() error {
	return func() error {
		time.Sleep(d)
		return nil
	}
}

// hangMainLoop makes the main loop of a node wait until release is called.
func hangMainLoop(b *bubble, l *bubbleNode) (release func()) {
	free := make(chan struct{})
	l.lines.block("rejecting vote request", free)
	member := event.NodeID("n1") // others get no stream
	if l.ID() == member {
		member = "n2"
	}
	go func() {
		header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("n9"), Addr: []byte("n9")}
		ask, id := raft.RequestVoteRequest{RPCHeader: header, Term: 1}, l.ID()
		_ = b.stranger(member).RequestVote(raft.ServerID(id), raft.ServerAddress(id), &ask, &raft.RequestVoteResponse{})
	}()
	return func() { close(free) }
}

// overload lets some time pass in which a process is very late. Virtual time never is.
func overload(l *lateness, d time.Duration) {
	for range d / time.Second {
		l.mu.Lock()
		l.extra = l.longest
		l.mu.Unlock()
		time.Sleep(time.Second)
	}
}

func TestOverloadedNodeEndsItselfLater(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		l := b.leader()
		defer hangMainLoop(b, l)()
		overload(l.lateness, 40*time.Second)
		must(t, l.failed())
		overload(l.lateness, 15*time.Second)
		if l.failed() == nil {
			t.Error("after 55 s it has not ended itself")
		}
	})
}

func TestWriteOfOverloadedNodeMayTakeLonger(t *testing.T) {
	for took, hangs := range map[time.Duration]bool{90 * time.Second: false, 110 * time.Second: true} {
		synctest.Test(t, func(t *testing.T) {
			late := &lateness{beat: time.Second, longest: 6 * time.Second}
			disk := &store.DiskWatch{Overloaded: late.severe}
			go overload(late, took-time.Second)
			failed := make(chan error, 1)
			must(t, disk.Watch("write", 10*time.Second, func(err error) { failed <- err }, sleeping(took)))
			synctest.Wait()
			if (len(failed) > 0) != hangs {
				t.Errorf("a write that took %v: taken for hung is %v", took, !hangs)
			}
		})
	}
}

func TestOverloadedLeaderGivesNodesUpLater(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		l := b.settledLeader()
		b.others(l)[0].port.freeze(true)
		overload(l.lateness, l.cfg.Timers.Silent+time.Second)
		if down := l.Down(); len(down) > 0 {
			t.Errorf("%v is down already", down)
		}
		overload(l.lateness, l.lateness.longest)
		if down := l.Down(); len(down) != 1 {
			t.Errorf("%v are down, want one node", down)
		}
	})
}
