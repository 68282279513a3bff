package raftnode

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"parley/log/event"
)

// A leader fails to transfer the leadership to a voter that hangs, and then loses its majority for a moment. When it
// leads again it must accept entries.
func TestFailedTransferLeavesNothingBehind(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		for i := range 5 {
			l := b.leader()
			hung, third := b.others(l)[0], b.others(l)[1]
			b.same(l)
			hung.port.freeze(true)
			if i%2 == 1 { // otherwise the transfer fails at a later step
				must(t, b.post(l, "which the hung one lacks"))
			}
			for range 2 {
				if err := l.Transfer(t.Context(), hung.ID()); err == nil {
					t.Fatalf("%s handed over to %s, which hangs", l.ID(), hung.ID())
				}
				must(t, b.post(l, "taken in spite of the failed hand-over"))
			}
			third.port.pull(true)
			b.until("it steps down", func() bool { return !l.IsLeader() })
			third.port.pull(false)
			hung.port.freeze(false)
			time.Sleep(15 * time.Second) // the calls of the old term end
			if now := b.leader(); now != l {
				must(t, now.Transfer(t.Context(), l.ID()))
				b.until("it leads again", l.IsLeader)
			}
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			if err := l.Barrier(ctx); err != nil {
				t.Fatalf("%s leads again and refuses entries: %v", l.ID(), err)
			}
			cancel()
			must(t, b.post(l, "as before"))
		}
	})
}

// Without posts all voters have the same log, also the one that is down. The leadership must not go to it.
func TestTransferGoesToAVoterThatAnswers(t *testing.T) {
	inBubble(t, names(5), func(t *testing.T, b *bubble) {
		l := b.leader()
		if l.ID() != "n5" {
			must(t, l.Transfer(t.Context(), "n5"))
			l = b.leader()
		}
		b.same(l)
		time.Sleep(time.Second) // nor any entry without events
		b.nodes["n1"].port.pull(true)
		time.Sleep(time.Second)
		if err := l.Transfer(t.Context(), ""); err != nil || l.IsLeader() {
			t.Errorf("four of five voters live, and nobody takes the leadership: %v", err)
		}
		l = b.leader()
		if err := l.Transfer(t.Context(), "n1"); !errors.Is(err, ErrSilent) || !l.IsLeader() {
			t.Errorf("%s handed over to n1, which is down: %v", l.ID(), err)
		}
	})
}

// A leader resigns although the first transfer fails. One that nobody can follow says so at once.
func TestResign(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		l := b.leader()
		b.same(l)
		time.Sleep(time.Second)
		first, err := l.successor(t.Context(), "", l.Term())
		must(t, err)
		b.nodes[event.NodeID(first.ID)].port.freeze(true)
		defer b.nodes[event.NodeID(first.ID)].port.freeze(false)
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		if err := l.Resign(ctx); err != nil || l.IsLeader() {
			t.Errorf("%s hangs, and the third voter does not get the leadership: %v", first.ID, err)
		}
	})
	inBubble(t, names(1), func(t *testing.T, b *bubble) {
		if err := b.leader().MayResign(t.Context()); !errors.Is(err, errOnlyVoter) {
			t.Errorf("the only voter may resign: %v", err)
		}
		if err := b.leader().Resign(t.Context()); !errors.Is(err, errOnlyVoter) {
			t.Errorf("the only voter: %v", err)
		}
	})
}

// Entries that are under way during a transfer are committed or refused. The successor leads in the next term, so one
// request was enough.
func TestTransferUnderLoad(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		for range 20 {
			l := b.leader()
			for _, n := range b.nodes {
				n.disk.slow(3 * time.Millisecond)
			}
			term := l.Term()
			done := make(chan struct{})
			go func() {
				defer close(done)
				for l.IsLeader() {
					l.Barrier(t.Context())
					time.Sleep(100 * time.Microsecond)
				}
			}()
			time.Sleep(20 * time.Millisecond)
			must(t, l.Transfer(t.Context(), ""))
			<-done
			if next := b.leader(); next == l || next.Term() != term+1 {
				t.Fatalf("%s leads in term %d after %s in term %d", next.ID(), next.Term(), l.ID(), term)
			}
		}
	})
}

// During a failed transfer an entry was refused. Later entries that continue it must be refused too, because they
// would be void.
func TestEntriesAfterARefusedOneAreRefused(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		l := b.leader()
		must(t, l.door.close(t.Context()))
		if err := b.post(l, "during the hand-over"); !errors.Is(err, ErrNotLeader) {
			t.Errorf("during the hand-over: %v", err)
		}
		l.door.open()
		if err := b.post(l, "behind it"); !errors.Is(err, ErrNotLeader) {
			t.Errorf("behind an entry that was refused: %v", err)
		}
		must(t, l.Barrier(t.Context()))
		must(t, b.post(l, "a new beginning"))
	})
}

// A change of the membership also waits for a barrier. The proposer has not noticed the refusal by then.
func TestChangeOfMembersAdmitsNoEntryAfterARefusedOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &bubble{t: t, ports: map[event.NodeID]*bubblePort{}, nodes: map[event.NodeID]*bubbleNode{}}
		b.choice = struct{ noChoice }{}
		defer b.stop()
		b.found(names(3))
		l := b.leader()
		must(t, l.door.close(t.Context()))
		if err := b.post(l, "during the transfer"); !errors.Is(err, ErrNotLeader) {
			t.Errorf("during the transfer: %v", err)
		}
		l.door.open()
		must(t, l.withChoice(t.Context(), func([]event.NodeID) error { return nil }))
		if err := b.post(l, "behind it"); !errors.Is(err, ErrNotLeader) {
			t.Errorf("behind an entry that was refused: %v", err)
		}
	})
}

// A node that is asked to take the leadership itself does not have it yet, so it must not say that all is done.
func TestTransferIsAskedOfTheSuccessor(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		l := b.leader()
		next := b.others(l)[0]
		if err := next.Transfer(t.Context(), next.ID()); !errors.Is(err, ErrNotLeader) {
			t.Errorf("%s does not lead, and is asked to: %v", next.ID(), err)
		}
		must(t, l.Transfer(t.Context(), l.ID()))
	})
}

// A node whose disk is full ends, but it parts its users first. Meanwhile it must not lead.
func TestFailedNodeDoesNotLead(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		l := b.leader()
		failed := b.others(l)[0]
		failed.Node.fatal(errors.New("no space left on device"))
		failed.port.pull(false)
		time.Sleep(time.Second)
		_ = l.Transfer(t.Context(), failed.ID()) // it raises the term at best
		if now := b.leader(); now == failed {
			t.Errorf("%s has failed and leads", failed.ID())
		}
	})
}

// A node that is to be avoided gives the leadership away when it is elected, and leads if there is no other one.
func TestAvoidedNodeLeadsOnlyAlone(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		l := b.leader()
		avoided, other := b.others(l)[0], b.others(l)[1]
		b.same(l)
		b.avoid.Store(avoided.ID(), true)
		other.port.pull(true) // so the avoided one has the longest log
		must(t, b.post(l, "which the third lacks"))
		b.until("the avoided one has it", func() bool { return avoided.log.Head() == l.log.Head() })
		l.port.pull(true)
		other.port.pull(false)
		b.until("the avoided one, which alone can be elected, gives the leadership to the third", other.IsLeader)
		must(t, b.post(b.leader(), "goes on"))

		b.avoid.Store(other.ID(), true)
		time.Sleep(5 * time.Second)
		if !other.IsLeader() {
			t.Error("if all nodes that run are to be avoided, the leader must go on")
		}
	})
}

// Of two nodes one is to be avoided, and the other one cannot decide commands. The first must lead most of the time, because nobody else
// gets on with the work.
func TestAvoidedNodeLeadsForOneThatCannotDecide(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &bubble{t: t, ports: map[event.NodeID]*bubblePort{}, nodes: map[event.NodeID]*bubbleNode{}}
		defer b.stop()
		b.onLead = func(ctx context.Context, id event.NodeID) {
			if id == "n1" {
				<-ctx.Done()
			}
		}
		b.avoid.Store(event.NodeID("n1"), true)
		b.found(names(2))
		b.leader()
		leads := 0
		for range 300 {
			time.Sleep(time.Second)
			if b.nodes["n1"].IsLeader() {
				leads++
			}
		}
		if leads < 250 {
			t.Errorf("it leads in %d of 300 seconds", leads)
		}
	})
}
