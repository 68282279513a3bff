package raftnode

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

// Nodes that have stopped are at no moment said to run at another address, or to lead without reaching this one.
func TestStoppedNodesHaveNotMoved(t *testing.T) {
	for _, phase := range []time.Duration{0, vouchEvery / 2} {
		inBubble(t, names(3), func(t *testing.T, b *bubble) {
			id := b.others(b.leader())[0].cfg.ID
			kept := b.halt(id)
			time.Sleep(vouchEvery / 3) // so that it calls at other times than the others
			left := b.again(id, founders(3), kept)
			time.Sleep(2*vouchFresh + phase)
			for _, n := range b.others(left) {
				b.halt(n.cfg.ID)
			}
			for range 100 {
				time.Sleep(vouchFresh / 50)
				all, _ := left.Presence()
				if left.Unreached() != "" || slices.ContainsFunc(all, func(p Presence) bool { return p.Calls && !p.Answers }) {
					t.Fatalf("unreached by %q; %+v", left.Unreached(), all)
				}
			}
		})
	}
}

// All founders have lost their disks, and only a standby has the data. They name it, whether they hear of it in time or have formed an
// empty pool. A recovery on the standby brings the data back.
func TestOnlyAStandbyHasTheData(t *testing.T) {
	suite.SlowWithRace(t)
	for _, inTime := range []bool{true, false} {
		inBubble(t, names(3), func(t *testing.T, b *bubble) {
			four, l := b.start("n4", nil), b.leader()
			must(t, l.AddStandby(t.Context(), "n4", "n4"))
			must(t, b.post(l, "one"))
			b.same(l)
			four.port.pull(!inTime)
			for _, id := range names(3) {
				b.halt(id)
			}
			for _, id := range names(3) {
				b.start(id, founders(3))
			}
			if !inTime {
				must(t, b.post(b.leader(four), "in the empty pool"))
				four.port.pull(false)
			}
			time.Sleep(time.Minute)
			older, _ := b.nodes["n1"].Rivals()
			_, newer := four.Rivals()
			want := map[bool]string{true: "[n4] [] [] ", false: "[] [n4] [n1 n2 n3] "}[inTime]
			if got := fmt.Sprintf("%v %v %v %s", b.nodes["n1"].Keepers(), older, newer, four.Unreached()); got != want {
				t.Errorf("in time %t: %q, want %q", inTime, got, want)
			}

			for _, id := range names(3) {
				b.halt(id)
			}
			four = b.halt("n4")
			b.recover(four, append(founders(3), Server{ID: "n4", Addr: "n4", Standby: true}))
			b.again("n4", nil, four)
			l = b.leader()
			for _, id := range names(3) {
				b.start(id, founders(3))
			}
			time.Sleep(time.Minute) // the operator takes a while
			for _, id := range names(3) {
				if b.nodes[id].IsLeader() {
					t.Fatalf("%s leads an empty pool beside the recovered one", id)
				}
				must(t, l.AddStandby(t.Context(), id, string(id)))
			}
			b.same(l)
		})
	}
}
