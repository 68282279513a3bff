package raftnode

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/testutil/suite"
	"parley/log"
	"parley/log/event"
	"parley/raftnode/internal/store"
	"parley/raftnode/internal/store/storetest"
	"parley/raftnode/suffrage"
)

// commitAlone adds committed events to the log of a stopped node, as if it had been in another pool since.
func (b *bubble) commitAlone(n *bubbleNode, events, term uint64) {
	b.t.Helper()
	l, err := log.Open("log", log.Options{FS: n.disk, CacheBytes: 1 << 20})
	must(b.t, err)
	head, last := l.Head(), uint64(l.LastIndex())
	s := &store.LogStore{Log: l, Stable: store.NewStableStore(n.rows, time.Minute, func(error) {}), Deadline: time.Minute, Fatal: func(error) {}}
	must(b.t, errors.Join(s.Stable.SetUint64([]byte(store.TermKey), term),
		s.StoreLogs(storetest.Chained(b.t, &head, last+1, last+events, term))))
	_, err = l.Commit(l.LastIndex())
	must(b.t, errors.Join(err, s.RenewPromise(), l.Close()))
}

// People have posted while n3 ran with wrong disks of the others, and the right ones are back. Every node names n3, and once that has a
// new disk the pool goes on with what n1 and n2 have. A service manager starts nodes that end.
func TestAllNodesNameTheOneThatIsAstray(t *testing.T) {
	suite.SlowWithRace(t)
	for _, c := range []struct{ right, wrong uint64 }{{3, 2}, {3, 4}} { // events; the longer log is elected, and the shorter one cannot tell
		inBubble(t, names(3), func(t *testing.T, b *bubble) {
			must(t, b.post(b.leader(), "common"))
			b.same(b.leader())
			time.Sleep(2 * vouchEvery)
			disks := map[event.NodeID]*bubbleNode{}
			for _, id := range names(3) {
				disks[id] = b.halt(id)
			}
			b.commitAlone(disks["n1"], c.right, 5)
			b.commitAlone(disks["n2"], c.right, 5)
			b.commitAlone(disks["n3"], c.wrong, 6)
			want := disks["n1"].log.Head().Offset + event.Offset(c.right)
			for range 10 {
				started := make(chan *bubbleNode, 3)
				for _, id := range names(3) {
					if n := b.nodes[id]; n != nil && n.failed() == nil {
						started <- nil
						continue
					} else if n != nil {
						b.halt(id)
					}
					go func() {
						n, _ := b.open(id, founders(3), disks[id].disk, disks[id].rows, b.plug(id)) // it may refuse to start
						started <- n
					}()
				}
				for range 3 {
					if n := <-started; n != nil {
						b.nodes[n.ID()] = n
					}
				}
				time.Sleep(2 * time.Second)
			}
			for id, n := range b.nodes {
				if why, astray := n.Dispute(); why == "" || fmt.Sprint(astray) != "[n3]" {
					t.Errorf("%d and %d events: %s names %v: %q", c.right, c.wrong, id, astray, why)
				}
			}
			if b.nodes["n3"] != nil {
				b.halt("n3")
			}
			b.start("n3", founders(3))
			b.until("the dispute is over", func() bool {
				for _, n := range b.nodes {
					if why, _ := n.Dispute(); why != "" {
						return false
					}
				}
				return true
			})
			l := b.leader()
			if got := l.log.Head().Offset; got != want {
				t.Errorf("the pool goes on at event %d, not %d", got, want)
			}
			must(t, b.post(l, "goes on"))
			b.same(l)
		})
	}
}

// People have posted while n1 and n2 ran with old copies of their disks, and n3 came with its right one. The right disks are back: their
// logs do not contradict each other, and the pool goes on by itself.
func TestDisputeEndsWithItsCause(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		must(t, b.post(b.leader(), "common"))
		b.same(b.leader())
		disks, copies := map[event.NodeID]*bubbleNode{}, map[event.NodeID]*bubbleNode{}
		for _, id := range names(3) {
			n := b.halt(id)
			disks[id], copies[id] = n, &bubbleNode{disk: newBubbleDisk(), rows: n.rows.Clone()}
			_, err := vfs.Clone(n.disk.FS, copies[id].disk.FS, "log", "log")
			must(t, err)
		}
		b.startAll(disks, founders(3), nil)
		for range 5 {
			must(t, b.post(b.leader(), "after the copies were made"))
		}
		b.same(b.leader())
		time.Sleep(2 * vouchEvery)
		want := b.leader().log.Head().Offset
		for _, id := range names(3) {
			disks[id] = b.halt(id)
		}

		b.again("n1", founders(3), copies["n1"])
		b.again("n2", founders(3), copies["n2"])
		for range 3 {
			must(t, b.post(b.leader(), "with the wrong disks"))
		}
		n3, err := b.open("n3", founders(3), disks["n3"].disk, disks["n3"].rows, b.plug("n3"))
		if err == nil {
			b.nodes["n3"] = n3
		}
		b.until("the logs contradict each other", func() bool {
			for _, n := range b.nodes {
				if why, astray := n.Dispute(); why != "" {
					if len(astray) > 0 {
						t.Errorf("%s wants to empty the disk of %v", n.ID(), astray)
					}
					return true
				}
			}
			return errors.Is(err, ErrDisputed)
		})
		time.Sleep(2 * vouchEvery)
		for id := range b.nodes {
			b.halt(id)
		}

		b.startAll(disks, founders(3), nil)
		b.until("the dispute is over", func() bool {
			for _, n := range b.nodes {
				if why, _ := n.Dispute(); why != "" {
					return false
				}
			}
			return true
		})
		time.Sleep(time.Minute)
		l := b.leader()
		must(t, b.post(l, "goes on"))
		b.same(l)
		for id, n := range b.nodes {
			if why, _ := n.Dispute(); why != "" || n.failed() != nil || n.log.Head().Offset != want+1 {
				t.Errorf("%s: event %d, %q, %v", id, n.log.Head().Offset, why, n.failed())
			}
		}
	})
}

// Only a follower has noticed a dispute with n3, which has ended. The leader hears of it, and accepts no commands until the follower
// finds no contradiction any more.
func TestLeaderHearsOfADispute(t *testing.T) {
	inBubble(t, names(3), func(t *testing.T, b *bubble) {
		must(t, b.post(b.leader(), "one"))
		b.same(b.leader())
		time.Sleep(2 * vouchEvery)
		b.halt("n3")
		l := b.leader()
		o := b.others(l)[0].vouch
		o.mu.Lock()
		disk := o.past["n3"].Disk.ID
		o.row.Contradicts = map[event.NodeID]string{"n3": disk}
		o.dispute(&suffrage.Dispute{Node: "n3", Disk: disk, With: o.node.cfg.ID, WithDisk: o.row.Disk.ID, Why: "a test"})
		o.mu.Unlock()
		b.until("the leader knows", func() bool { why, _ := l.Dispute(); return why != "" })
		time.Sleep(time.Minute)
		if why, _ := l.Dispute(); why == "" {
			t.Error("the leader has forgotten the dispute")
		}
		o.mu.Lock()
		o.row.Contradicts = nil
		o.mu.Unlock()
		b.until("the dispute is over", func() bool {
			mine, _ := l.Dispute()
			other, _ := o.node.Dispute()
			return mine == "" && other == ""
		})
	})
}
