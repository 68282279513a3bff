// Package admissiontest gives tests of the doors a node that is busy.
package admissiontest

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/front/admission"
)

// Node is a queue whose rounds a test can stop.
type Node struct {
	*admission.Queue
	Full atomic.Bool // its memory

	t     testing.TB
	stall atomic.Pointer[func()]
}

// New returns a node that is not busy.
func New(t testing.TB) *Node {
	n := &Node{t: t}
	n.Queue = admission.New(func(context.Context) {
		if stall := n.stall.Swap(nil); stall != nil {
			(*stall)()
		}
	})
	n.WatchMemory(n.Full.Load)
	return n
}

// Stall makes all work wait until resume is called or the test ends. Work of the full kinds is refused meanwhile.
func (n *Node) Stall(full ...admission.Kind) (resume func()) {
	ctx, resume := context.WithCancel(n.t.Context())
	var stalled atomic.Bool
	n.stall.Store(new(func() {
		stalled.Store(true)
		<-ctx.Done()
	}))
	for !stalled.Load() {
		n.Try(admission.Leave, 1) // starts a round
		time.Sleep(time.Millisecond)
	}
	for n.Hurry(admission.Leave) == nil {
	}
	for _, k := range full {
		refused, tell := context.WithCancel(ctx)
		var work sync.WaitGroup
		for range admission.MaxWaiting + 1 {
			work.Go(func() {
				_ = n.Wait(ctx, k, 1, time.Hour) // only a refusal returns before resume
				tell()
			})
		}
		<-refused.Done()
		tell()
		n.t.Cleanup(work.Wait)
	}
	return resume
}
