package raftnode

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/testutil/suite"
	"parley/log/event"
)

// snapshot copies the disk of a stopped node, as a snapshot of a whole file system does: nothing tells that it is a copy.
func (b *bubble) snapshot(n *bubbleNode) *bubbleNode {
	b.t.Helper()
	c := &bubbleNode{disk: newBubbleDisk(), rows: n.rows.Clone()}
	_, err := vfs.Clone(n.disk.FS, c.disk.FS, "log", "log")
	must(b.t, err)
	return c
}

// tend does what a service manager does for some time: it starts nodes that end.
func (b *bubble) tend(d time.Duration, disks map[event.NodeID]*bubbleNode) {
	b.t.Helper()
	ended := map[event.NodeID]time.Time{}
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		for id, disk := range disks {
			n := b.nodes[id]
			switch {
			case n != nil && n.failed() == nil:
				delete(ended, id)
			case n != nil && ended[id].IsZero():
				b.t.Logf("%s ends: %v", id, n.failed())
				ended[id] = time.Now()
			case n != nil && time.Since(ended[id]) > b.linger:
				b.halt(id)
			case n == nil:
				started, err := b.open(id, founders(3), disk.disk, disk.rows, b.plug(id))
				if err != nil {
					b.t.Logf("%s does not start: %v", id, err)
					continue
				}
				b.nodes[id] = started
			}
		}
	}
}

var rightDisks = flag.Uint64("rightdisks.seeds", 6, "number of runs of TestRightDisksComeBackTogether")

// People have posted while n2 and n3 ran on snapshots of their disks, and n1 came with its right one. The right disks are back, all at
// about the same time: the pool goes on with every event that they have.
func TestRightDisksComeBackTogether(t *testing.T) {
	suite.SlowWithRace(t)
	for seed := range suite.Size(1, *rightDisks) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			rng := rand.New(rand.NewPCG(seed, 1))
			pause := func(most time.Duration) { time.Sleep(time.Duration(rng.Int64N(int64(most)))) }
			inBubble(t, names(3), func(t *testing.T, b *bubble) {
				b.linger = time.Duration(rng.Int64N(int64(4 * time.Second)))
				posts := func(n int) {
					for range n {
						must(t, b.post(b.leader(), "text"))
					}
				}
				posts(3)
				b.same(b.leader())
				pause(3 * time.Second)
				right, wrong := map[event.NodeID]*bubbleNode{}, map[event.NodeID]*bubbleNode{}
				for _, id := range names(3) {
					right[id] = b.halt(id)
					wrong[id] = b.snapshot(right[id])
				}
				wrong["n1"] = right["n1"]
				b.startAll(right, founders(3), nil)
				posts(1 + rng.IntN(8))
				pause(5 * time.Second)
				b.halt("n1")
				posts(rng.IntN(5))
				pause(5 * time.Second)
				want := b.leader().log.Head()
				b.halt("n2")
				b.halt("n3")

				b.again("n2", founders(3), wrong["n2"])
				b.again("n3", founders(3), wrong["n3"])
				posts(rng.IntN(12))
				pause(5 * time.Second)
				b.tend(time.Duration(rng.Int64N(int64(20*time.Second))), wrong)
				oneByOne := rng.IntN(3) == 0
				for _, id := range []event.NodeID{"n2", "n3"} {
					if b.nodes[id] != nil {
						b.halt(id)
					}
					if oneByOne {
						wrong[id] = right[id]
						b.tend(time.Duration(rng.Int64N(int64(20*time.Second))), wrong)
					}
				}
				pause(4 * time.Second)
				b.tend(time.Minute, right)
				l := b.leader()
				if run, err := l.log.Read(want.Offset, 1); err != nil || len(run) != 1 || run[0].Chain != want.Chain {
					t.Errorf("%s leads without event %d: %v", l.ID(), want.Offset, err)
				}
				must(t, b.post(l, "goes on"))
				b.same(l)
				for id, n := range b.nodes {
					if why, astray := n.Dispute(); why != "" {
						t.Errorf("%s: %q %v", id, why, astray)
					}
					if r, err := n.Recovery(); err != nil || r != nil {
						t.Errorf("%s has continued the pool alone: %+v, %v", id, r, err)
					}
				}
			})
		})
	}
}

// n3 has lost its disk and gets a copy, which was complete when it was made. n1 cannot know that n3 has run since, and n2 is down: they do
// not continue without the messages that n2 and n3 have accepted.
func TestOlderCompleteCopy(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		must(t, b.post(b.leader(), "one"))
		b.same(b.leader())
		time.Sleep(2 * vouchEvery)
		n1, n3 := b.halt("n1"), b.halt("n3")
		n3.disk.place = "the original"
		b.again("n3", founders(3), n3)
		must(t, b.post(b.leader(), "two"))
		n3 = b.halt("n3")
		copied := b.snapshot(n3)
		copied.disk.place = "a copy"
		b.again("n3", founders(3), n3)
		must(t, b.post(b.leader(), "three"))
		b.halt("n3")
		n2 := b.halt("n2")

		b.again("n1", founders(3), n1)
		b.again("n3", founders(3), copied)
		time.Sleep(time.Minute)
		for id, n := range b.nodes {
			if n.IsLeader() {
				t.Fatalf("%s leads without the third message", id)
			}
		}
		if why := b.nodes["n3"].Voteless(); !strings.Contains(why, "is a copy") || !strings.Contains(why, "n2 at n2") {
			t.Errorf("n3 says: %s", why)
		}
		b.again("n2", founders(3), n2)
		l := b.leader()
		must(t, b.post(l, "four"))
		b.same(l)
		if got := l.log.Head().Offset; got != 4 {
			t.Errorf("the pool has %d messages", got)
		}
		b.until("n3 votes again", b.nodes["n3"].HasVote)
	})
}

// A directory that was moved in order, to a new machine, keeps its vote.
func TestMovedDirectoryVotes(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		must(t, b.post(b.leader(), "one"))
		b.same(b.leader())
		for _, place := range []string{"here", "there"} {
			n3 := b.halt("n3")
			n3.disk.place = place
			b.again("n3", founders(3), n3)
			b.until("n3 votes", b.nodes["n3"].HasVote)
		}
		b.halt("n1")
		must(t, b.post(b.leader(), "two"))
	})
}

// n1 keeps its disk and runs all the time. The other two lose theirs, and are back before anybody has missed them.
func TestTwoNewDisksAtOnce(t *testing.T) {
	for _, away := range []time.Duration{100 * time.Millisecond, 900 * time.Millisecond, 5 * time.Second} {
		inBubble(t, names(3), func(t *testing.T, b *bubble) {
			must(t, b.post(b.leader(), "one"))
			b.same(b.leader())
			time.Sleep(2 * vouchEvery)
			b.halt("n2")
			b.halt("n3")
			time.Sleep(away)
			b.start("n2", founders(3))
			b.start("n3", founders(3))
			must(t, b.post(b.leader(), "two"))
			if got := b.leader().log.Head().Offset; got != 2 {
				t.Errorf("%v: the pool has %d messages", away, got)
			}
		})
	}
}
