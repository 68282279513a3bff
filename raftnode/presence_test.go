package raftnode

import (
	"slices"
	"testing"
	"time"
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
