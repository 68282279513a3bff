package raftnode

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/internal/store/storetest"
)

// A leader is replaced while its main loop is blocked by a write. The heartbeats of its successor must not change its
// term before the loop continues: otherwise the entries of that write would be stored with the new term, and the logs
// would differ.
func TestHeartbeatsDoNotBypassTheMainLoop(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		old := b.leader()
		term := old.Term()
		old.disk.hang(true)
		stuck := b.propose(old, "in hand")
		old.port.pull(true)
		next := b.leader(old)
		old.port.pull(false)
		time.Sleep(3 * time.Second) // heartbeats arrive
		if got := old.Term(); got != term || !old.IsLeader() {
			t.Errorf("while its main loop was busy the term changed from %d to %d, leader: %v", term, got, old.IsLeader())
		}
		old.disk.hang(false)
		if _, _, err := stuck.Wait(t.Context()); err == nil {
			t.Error("the old leader acknowledged the entry that it was writing")
		}
		must(t, b.post(next, "of the new term"))
		b.same(next)
	})
}

// If the disks of a majority take seconds for a write, the leader does not lose leadership.
func TestSlowDisksCostNoLeadership(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		l := b.leader()
		term := l.Term()
		for _, n := range b.nodes {
			n.disk.slow(2 * time.Second)
		}
		for range 5 {
			if err := b.post(l, "slowly"); err != nil {
				t.Errorf("post: %v", err)
			}
		}
		if !l.IsLeader() || l.Term() != term {
			t.Errorf("the leadership was lost: term %d, it was %d", l.Term(), term)
		}
		b.same(l)

		// After the loss of the leader one election is enough.
		l.port.pull(true)
		next := b.leader(l)
		for range 3 {
			must(t, b.post(next, "slowly too"))
		}
		if next.Term() != term+1 {
			t.Errorf("it took %d terms until a leader stayed", next.Term()-term)
		}
		l.port.pull(false)
		b.same(next)
	})
}

// A call that compares the log up to an entry must not commit later entries. These may come from an earlier leader,
// and the pool may have committed others in their place.
func TestCommitEndsWhereTheComparisonEnds(t *testing.T) {
	inBubble(t, nil, func(t *testing.T, b *bubble) {
		var founders []Server
		for _, id := range names(3) {
			founders = append(founders, Server{ID: id, Addr: string(id)})
		}
		n1 := b.start("n1", founders)
		call := func(from event.NodeID, a raft.AppendEntriesRequest) {
			t.Helper()
			a.RPCHeader = raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(from), Addr: []byte(from)}
			var answer raft.AppendEntriesResponse
			must(t, b.stranger(from).AppendEntries("n1", "n1", &a, &answer))
			if !answer.Success {
				t.Fatalf("n1 refuses %d entries after entry %d of term %d", len(a.Entries), a.PrevLogEntry, a.Term)
			}
		}
		var head log.Head
		entries := append([]*raft.Log{{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(n1.founders())}},
			storetest.Chained(t, &head, 2, 5, 5)...)
		call("n2", raft.AppendEntriesRequest{Term: 5, Entries: entries, LeaderCommitIndex: 1})
		// n3 also has entry 2, but has committed other entries after it than n1 has.
		call("n3", raft.AppendEntriesRequest{Term: 6, PrevLogEntry: 2, PrevLogTerm: 5, LeaderCommitIndex: 4})
		synctest.Wait()
		if got := n1.log.Head().Index; got != 2 {
			t.Errorf("committed up to entry %d, want 2: later entries were not compared", got)
		}
		head = n1.log.Head()
		call("n3", raft.AppendEntriesRequest{Term: 6, PrevLogEntry: 2, PrevLogTerm: 5, Entries: storetest.Chained(t, &head, 3, 4, 6), LeaderCommitIndex: 4})
		synctest.Wait()
		if got := n1.log.Head(); got != head {
			t.Errorf("committed up to %+v, want %+v", got, head)
		}
	})
}
