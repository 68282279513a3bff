package raftnode

import (
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"parley/log/event"
)

// Two candidates ask for a vote in the same term.
func TestOneVoteATerm(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		l := b.leader()
		voter := b.others(l)[0]
		b.same(l)
		rivals := []event.NodeID{l.ID(), b.others(l)[1].ID()}
		for _, id := range rivals {
			b.halt(id)
		}
		term := voter.Term() + 100
		var granted []event.NodeID
		for _, id := range rivals {
			// Their logs are newer than the voter's, even if an entry of the old leader is still on its way to it.
			ask := raft.RequestVoteRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id), Addr: []byte(id)},
				Term: term, LastLogIndex: 1000, LastLogTerm: term - 1, LeadershipTransfer: true}
			var answer raft.RequestVoteResponse
			must(t, b.stranger(id).RequestVote(raft.ServerID(voter.ID()), raft.ServerAddress(voter.ID()), &ask, &answer))
			if answer.Granted {
				granted = append(granted, id)
			}
		}
		if len(granted) != 1 || granted[0] != rivals[0] {
			t.Errorf("votes for %v in term %d", granted, term)
		}
	})
}

// Two entries continue the same event. The second one that is committed has no effect.
func TestOneOfTwoIsVoid(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		l := b.leader()
		one, two := b.next(l, "one"), b.next(l, "two")
		first, second := l.Propose(one), l.Propose(two)
		_, _, err := first.Wait(t.Context())
		_, _, void := second.Wait(t.Context())
		if err != nil || !errors.Is(void, ErrVoid) {
			t.Errorf("%v, %v", err, void)
		}
		b.same(l)
	})
}

// Two of five nodes have an entry: it must not count as committed.
func TestCommitNeedsAMajority(t *testing.T) {
	inBubble(t, names(5), func(t *testing.T, b *bubble) {
		l := b.leader()
		must(t, b.post(l, "by all"))
		b.same(l)
		here := b.others(l)[0]
		for _, n := range b.others(l)[1:] {
			n.port.pull(true)
		}
		before := here.log.Head()
		b.propose(l, "by two")
		b.until("both have the entry", func() bool { return here.log.LastIndex() == l.log.LastIndex() && here.log.LastIndex() > before.Index })
		time.Sleep(100 * time.Millisecond)
		if got := here.log.Head(); got.Offset != before.Offset {
			t.Errorf("%s has committed event %d", here.ID(), got.Offset)
		}
	})
}

// The leader is lost, and a node that missed the last posts is running again. It must not become leader.
func TestShortLogDoesNotLead(t *testing.T) {
	for range 6 {
		inBubble(t, names(3), func(t *testing.T, b *bubble) {
			l := b.leader()
			late, other := b.others(l)[0], b.others(l)[1]
			late.port.pull(true)
			must(t, b.post(l, "which it misses"))
			b.until("the others have it", func() bool { return other.log.Head() == l.log.Head() })
			b.halt(l.ID())
			late.port.pull(false)
			b.until("one of them leads", func() bool { return other.IsLeader() || late.IsLeader() })
			if late.IsLeader() {
				t.Errorf("%s leads with a short log", late.ID())
			}
		})
	}
}
