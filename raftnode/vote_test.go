package raftnode

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/internal/store"
	"parley/raftnode/internal/store/storetest"
)

func founders(n int) (out []Server) {
	for _, id := range names(n) {
		out = append(out, Server{ID: id, Addr: string(id)})
	}
	return out
}

// leaderless fails if a node leads within half a minute.
func (b *bubble) leaderless() {
	b.t.Helper()
	for end := time.Now().Add(30 * time.Second); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		for id, n := range b.nodes {
			if n.IsLeader() {
				b.t.Fatalf("%s leads", id)
			}
		}
	}
}

// n2 is down while the others post. Then n1, which has everything, is down, and n3 returns with a new disk: it must
// not help n2 to become leader. When n1 is back, n3 gets its log and its vote again.
func TestNewDiskHasNoVote(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		b.leader()
		two := b.halt("n2")
		l := b.leader()
		for range 5 {
			must(t, b.post(l, "while n2 is down"))
		}
		b.same(l)
		head := l.log.Head()
		one := b.halt("n1")
		b.halt("n3")
		b.again("n2", founders(3), two)
		three := b.start("n3", founders(3))
		b.leaderless()
		b.again("n1", founders(3), one)
		l = b.leader()
		if got := l.log.Head(); got.Offset < head.Offset {
			t.Errorf("the pool goes on at event %d, it was at %d", got.Offset, head.Offset)
		}
		b.same(l)
		b.until("n3 has its vote back", three.HasVote)
	})
}

// Two of four nodes return with new disks. Every majority included one of the others, so these have everything. The
// pool continues and records the loss.
func TestNewDisksFollowTheOldOnes(t *testing.T) {
	inBubble(t, names(4), func(t *testing.T, b *bubble) {
		l := b.leader()
		for range 5 {
			must(t, b.post(l, "before"))
		}
		b.same(l)
		time.Sleep(2 * vouchEvery)
		b.halt("n3")
		b.halt("n4")
		one := b.halt("n1")
		time.Sleep(5 * time.Second) // until n2 knows that the others are gone
		b.start("n3", founders(4))
		b.start("n4", founders(4))
		b.leaderless()
		b.again("n1", founders(4), one)
		l = b.leader()
		must(t, b.post(l, "after"))
		b.same(l)
		r, err := l.Recovery()
		if err != nil || r == nil || !slices.Equal(r.Kept, []event.NodeID{"n1", "n2"}) || !slices.Equal(r.Lost, []event.NodeID{"n3", "n4"}) {
			t.Errorf("noted is %+v, %v", r, err)
		}
		for id, n := range b.nodes {
			b.until(string(id)+" votes", n.HasVote)
		}
	})
}

// Two of three nodes end, and then the third. The two return with new disks. The third was running until they had
// ended, so it has everything that they had, and they vote for it.
func TestNewDisksFollowTheLastOne(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		l := b.leader()
		for range 5 {
			must(t, b.post(l, "before"))
		}
		b.same(l)
		time.Sleep(2 * vouchEvery)
		b.halt("n2")
		b.halt("n3")
		time.Sleep(2 * vouchEvery)
		one := b.halt("n1")
		b.start("n2", founders(3))
		b.start("n3", founders(3))
		b.leaderless()
		one = b.again("n1", founders(3), one)
		if l = b.leader(); l != one {
			t.Fatalf("%s leads", l.ID())
		}
		must(t, b.post(l, "after"))
		b.same(l)
		r, err := l.Recovery()
		if err != nil || r == nil || !slices.Equal(r.Kept, []event.NodeID{"n1"}) || !slices.Equal(r.Lost, []event.NodeID{"n2", "n3"}) {
			t.Errorf("noted is %+v, %v", r, err)
		}
		for id, n := range b.nodes {
			b.until(string(id)+" votes", n.HasVote)
		}
	})
}

// Two of three nodes have acknowledged events that the third lacks, and return with new disks. The third must not continue
// alone. After the old disks are back, no event is missing.
func TestLostMajorityWaits(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		b.same(b.leader())
		one := b.halt("n1")
		l := b.leader()
		for range 5 {
			must(t, b.post(l, "while n1 is down"))
		}
		b.same(l)
		head := l.log.Head()
		two, three := b.halt("n2"), b.halt("n3")
		one = b.again("n1", founders(3), one)
		b.start("n2", founders(3))
		b.start("n3", founders(3))
		b.leaderless()
		for id, n := range b.nodes {
			if why := n.Voteless(); !strings.Contains(why, "pool recover") || !strings.Contains(why, "n2 and n3") {
				t.Errorf("%s says %q", id, why)
			}
		}
		b.halt("n2")
		b.halt("n3")
		b.again("n2", founders(3), two)
		b.again("n3", founders(3), three)
		if l = b.leader(); l.log.Head().Offset < head.Offset {
			t.Errorf("the pool goes on at event %d, it was at %d", l.log.Head().Offset, head.Offset)
		}
		b.same(l)
		if r, err := l.Recovery(); r != nil || err != nil || one.failed() != nil {
			t.Errorf("noted is %+v, %v", r, err)
		}
	})
}

// Two of three nodes are started with older copies of their disks, and the pool waits. After the right disks are back, it
// continues without the operator.
func TestWrongDisksAreForgotten(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		all := names(3)
		disks, copies := map[event.NodeID]*bubbleNode{}, map[event.NodeID]*bubbleNode{}
		b.same(b.leader())
		for _, id := range all {
			n := b.halt(id)
			disks[id], copies[id] = n, &bubbleNode{disk: newBubbleDisk(), rows: n.rows.Clone()}
			_, err := vfs.Clone(n.disk.FS, copies[id].disk.FS, "log", "log")
			must(t, err)
		}
		for _, id := range all {
			b.again(id, founders(3), disks[id])
		}
		l := b.leader()
		for range 5 {
			must(t, b.post(l, "after the copies were made"))
		}
		b.same(l)
		time.Sleep(2 * vouchEvery)
		head := l.log.Head()
		for _, id := range all {
			disks[id] = b.halt(id)
		}
		b.again("n1", founders(3), disks["n1"])
		b.again("n2", founders(3), copies["n2"])
		b.again("n3", founders(3), copies["n3"])
		b.leaderless()
		for _, id := range all {
			if n := b.halt(id); id == "n1" {
				disks[id] = n
			}
		}
		for _, id := range all {
			b.again(id, founders(3), disks[id])
		}
		if l = b.leader(); l.log.Head().Offset < head.Offset {
			t.Errorf("the pool goes on at event %d, it was at %d", l.log.Head().Offset, head.Offset)
		}
		must(t, b.post(l, "with the right disks"))
		b.same(l)
	})
}

// A new pool has no recovery to record.
func TestNewPoolIsNotRecovered(t *testing.T) {
	for _, founders := range []int{2, 3, 4} {
		inBubble(t, names(founders), func(t *testing.T, b *bubble) {
			if r, err := b.leader().Recovery(); r != nil || err != nil {
				t.Errorf("%d founders: noted is %+v, %v", founders, r, err)
			}
		})
	}
}

// The operator has recovered the pool without n2 and n3. These return with their disks and learn that they were
// removed. They remember it after a restart, and do not continue as the old pool.
func TestRemovedNodesStayOut(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		b.same(b.leader())
		two, three, one := b.halt("n2"), b.halt("n3"), b.halt("n1")
		l, err := log.Open("log", log.Options{FS: one.disk, CacheBytes: 1 << 20})
		must(t, err)
		must(t, RecoverStable(l, one.rows, founders(3), event.PoolRecovered{Kept: names(1), Lost: names(3)[1:], Reason: "a test"}))
		must(t, l.Close())
		b.again("n1", founders(3), one)
		b.leader()
		two, three = b.again("n2", founders(3), two), b.again("n3", founders(3), three)
		b.until("they hear of it", func() bool { return two.Removed() && three.Removed() })
		two, three = b.halt("n2"), b.halt("n3")
		b.halt("n1")
		b.again("n2", founders(3), two)
		b.again("n3", founders(3), three)
		b.leaderless()
	})
}

// A second process with the name of a node ends itself, and the first one is not affected.
func TestTwin(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		l := b.leader()
		must(t, b.post(l, "one"))
		copied := b.others(l)[0]
		// No node reaches the second process: the address leads to the first.
		port := &bubblePort{b: b, id: copied.ID(), calls: make(chan accepted), done: make(chan struct{})}
		twin, err := b.open(copied.ID(), founders(3), newBubbleDisk(), storetest.NewMemStable(), port)
		must(t, err)
		b.until("the second one ends", func() bool { return errors.Is(twin.failed(), ErrTwin) })
		must(t, errors.Join(twin.Shutdown(t.Context()), twin.log.Close()))
		if err := copied.failed(); err != nil || !copied.HasVote() {
			t.Errorf("the first one: votes %v, %v", copied.HasVote(), err)
		}
		must(t, b.post(l, "two"))
	})
}

// A node does not start on the directory of another.
func TestDirectoryOfAnother(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		b.leader()
		two, three := b.halt("n2"), b.halt("n3")
		if _, err := b.open("n3", founders(3), two.disk, two.rows, b.plug("n3")); !errors.Is(err, ErrForeign) {
			t.Errorf("n3 on the directory of n2: %v", err)
		}
		b.again("n2", founders(3), two)
		b.again("n3", founders(3), three)
		b.same(b.leader())
	})
}

// A pool was recovered without n1, which is added again while it is off, and then returns with more committed events.
// It is fenced, and does not change its log. The pool goes on, and gives n1 its log once that directory was moved away.
func TestSecondHistory(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		common := b.leader()
		must(t, b.post(common, "common"))
		b.same(common)
		b.halt("n2")
		three, one := b.halt("n3"), b.halt("n1")

		// n1 alone has committed more events, as if n2 had stored them too and then lost its disk.
		l, err := log.Open("log", log.Options{FS: one.disk, CacheBytes: 1 << 20})
		must(t, err)
		head := l.Head()
		term := l.LastIndex()
		s := &store.LogStore{Log: l, Stable: store.NewStableStore(one.rows, time.Minute, func(error) {}), Deadline: time.Minute, Fatal: func(error) {}}
		r, err := l.Record(term)
		must(t, err)
		must(t, s.StoreLogs(storetest.Chained(t, &head, uint64(term)+1, uint64(term)+3, r.Term)))
		_, err = l.Commit(l.LastIndex())
		must(t, err)
		must(t, errors.Join(s.RenewPromise(), l.Close()))

		l, err = log.Open("log", log.Options{FS: three.disk, CacheBytes: 1 << 20})
		must(t, err)
		must(t, RecoverStable(l, three.rows, founders(3), event.PoolRecovered{Kept: names(3)[2:], Lost: names(2), Reason: "a test"}))
		must(t, l.Close())
		lead := b.again("n3", founders(3), three)
		if b.leader() != lead {
			t.Fatal("the recovered node does not lead")
		}
		must(t, b.post(lead, "after the recovery"))
		must(t, lead.AddStandby(t.Context(), "n1", "n1"))

		back := b.again("n1", founders(3), one)
		b.until("n1 is fenced", func() bool { return back.Fenced() != "" })
		time.Sleep(2 * vouchEvery)
		b.halt("n1")
		if why, _ := lead.Dispute(); why != "" {
			t.Errorf("n1 stops the pool: %s", why)
		}
		must(t, b.post(lead, "goes on"))
		l, err = log.Open("log", log.Options{FS: one.disk, CacheBytes: 1 << 20, ReadOnly: true})
		must(t, err)
		if got := l.Head(); got != head {
			t.Errorf("n1's directory has %+v, it had %+v", got, head)
		}
		must(t, l.Close())
		b.start("n1", nil) // its directory was moved away
		b.same(lead)
	})
}

// Of two voters one is down when a third node gets a vote, and the other one is lost before it can say that this is committed. The two
// that run are a majority, so one of them must lead.
func TestNewVoteCountsBeforeItIsCommitted(t *testing.T) {
	inBubble(t, names(2), func(t *testing.T, b *bubble) {
		l := b.leader()
		down := b.others(l)[0]
		three := b.start("n3", nil)
		must(t, l.AddStandby(t.Context(), "n3", "n3"))
		b.same(l)
		b.until("n3 knows that it has no vote", func() bool { return l.vouch.ready("n3") })
		down.port.pull(true)
		three.disk.slow(50 * time.Millisecond)
		promoted := make(chan error, 1)
		go func() { promoted <- l.Promote(t.Context(), "n3") }()
		time.Sleep(20 * time.Millisecond)
		l.port.pull(true) // while n3 stores its vote
		three.disk.slow(0)
		b.until("n3 has the entry with its vote", func() bool { return slices.Contains(three.voters(), "n3") })
		if three.fsm.membership().votes("n3") {
			t.Fatal("it knows that the entry is committed, so this tests nothing")
		}
		down.port.pull(false)
		b.until("n3 leads", three.IsLeader)
		must(t, b.post(three, "goes on"))
		l.port.pull(false)
		<-promoted // its outcome was not known
		b.same(three)
	})
}
