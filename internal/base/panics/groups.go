package panics

import (
	"context"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"
)

// Relay carries a panic from a goroutine to the one that waits for it. That one then fails as if it had done the work.
type Relay struct {
	first atomic.Pointer[any]
}

// Run runs work, keeps its panic, and reports whether work has returned.
func (r *Relay) Run(work func()) (returned bool) {
	defer func() {
		if value := recover(); value != nil {
			r.keep(value)
		}
	}()
	work()
	return true
}

func (r *Relay) keep(value any) {
	if !isAbort(value) {
		p := capture(value)
		if part := p.vitalPart(); part != "" { // the waiting goroutine may come late
			crash("a panic in "+part, p)
		}
		value = p
	}
	r.first.CompareAndSwap(nil, &value)
}

// Resume goes on with the first panic that Run has kept, if there is one.
func (r *Relay) Resume() {
	if value := r.first.Swap(nil); value != nil {
		panic(*value)
	}
}

// WaitGroup is a sync.WaitGroup whose Wait goes on with a panic of its goroutines. Use it only if Wait is sure to be
// reached when a goroutine ends early.
type WaitGroup struct {
	running sync.WaitGroup
	relay   Relay
}

// Go runs work on a new goroutine.
func (g *WaitGroup) Go(work func()) {
	g.running.Go(func() { g.relay.Run(work) })
}

// Wait waits for all goroutines.
func (g *WaitGroup) Wait() {
	g.running.Wait()
	g.relay.Resume()
}

// Group is an errgroup.Group whose Wait goes on with a panic of its goroutines.
type Group struct {
	running *errgroup.Group
	relay   Relay
}

// NewGroup returns a group that runs at most limit goroutines at once, and a context that ends with the first error
// or panic, or with Wait.
func NewGroup(ctx context.Context, limit int) (*Group, context.Context) {
	running, ctx := errgroup.WithContext(ctx)
	running.SetLimit(limit)
	return &Group{running: running}, ctx
}

// Go runs work on a new goroutine.
func (g *Group) Go(work func() error) {
	g.running.Go(func() error {
		err := context.Canceled // after a panic, it stops the others
		g.relay.Run(func() { err = work() })
		return err
	})
}

// Wait waits for all goroutines, and returns the first error.
func (g *Group) Wait() error {
	err := g.running.Wait()
	g.relay.Resume()
	return err
}
