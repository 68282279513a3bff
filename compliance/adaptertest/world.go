package adaptertest

import (
	"context"
	"fmt"
	"sync"
	"time"

	"parley/compliance"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/projectionstest"
)

// World is a pool in memory with the real rules: one log, one leader, and any number of nodes. It commits at once.
type World struct {
	format string // in which the pool is formed

	mu     sync.Mutex
	state  *chat.State // owned here
	seen   *chat.State // read by everybody
	events []event.Envelope
	moved  chan struct{}
	now    event.Time
	ids    int
	leader event.NodeID
	faults func(node event.NodeID, c chat.Command) (before, after error)
	frozen map[event.NodeID]*chat.State
}

// NewWorld returns a pool without events, led by n1. Its first event is at 2026-01-02 03:04:05.678901234 UTC.
func NewWorld() *World { return NewWorldIn(event.NewestFormat) }

// NewWorldIn is NewWorld for a pool that is formed in an earlier format: see projectionstest.DecideIn.
func NewWorldIn(format string) *World {
	s := chat.NewState()
	return &World{state: s, seen: s.Clone(), moved: make(chan struct{}), now: 1767323045678901234, leader: "n1",
		format: format, frozen: map[event.NodeID]*chat.State{}}
}

var _ compliance.Source = (*World)(nil)

// Do decides and commits a command one second after the last one.
func (w *World) Do(r chat.Request) (chat.Outcome, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.now += 1e9
	d, err := projectionstest.DecideIn(w.format, w.state, r, chat.Env{At: w.now, NewID: func() string {
		w.ids++
		return fmt.Sprintf("00000000-0000-4000-8000-%012d", w.ids)
	}})
	if err != nil && len(d.Events) == 0 { // the events of a refusal record the attempt
		return chat.Outcome{}, err
	}
	if err := w.commit(d.Events); err != nil {
		return chat.Outcome{}, err
	}
	return chat.Outcome{Offset: event.Offset(len(w.events)), At: w.now, Result: d.Result}, err
}

// RaiseFormat records, one second after the last command, that the pool now uses a later format.
func (w *World) RaiseFormat(format string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.now += 1e9
	meta := event.Meta{By: "admin:test", Salted: w.state.SaltsEvents()}
	if err := w.commit([]event.Draft{{Meta: meta, Event: &event.FormatRaised{Format: format}}}); err != nil {
		panic(fmt.Sprintf("raise the format to %s: %v", format, err))
	}
}

// commit folds events, and appends them to the log. The caller holds mu.
func (w *World) commit(drafts []event.Draft) error {
	for _, draft := range drafts {
		e := event.Envelope{Offset: event.Offset(len(w.events) + 1), At: w.now, Meta: draft.Meta, Event: draft.Event}
		if err := w.state.Fold(e, nil); err != nil {
			return err
		}
		w.events = append(w.events, e)
	}
	w.seen = w.state.Clone()
	close(w.moved)
	w.moved = make(chan struct{})
	return nil
}

// Wait lets time pass before the next command.
func (w *World) Wait(d time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.now += event.Time(d)
}

// Must is Do for scenes. It panics if the command is refused.
func (w *World) Must(r chat.Request) chat.Outcome {
	out, err := w.Do(r)
	if err != nil {
		panic(fmt.Sprintf("%T: %v", r.Command, err))
	}
	return out
}

// Read implements compliance.Source.
func (w *World) Read(from event.Offset, limit int) ([]event.Envelope, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if int(from) > len(w.events) {
		return nil, nil
	}
	run := w.events[from-1:]
	return run[:min(limit, len(run))], nil
}

// WaitFor implements compliance.Source.
func (w *World) WaitFor(ctx context.Context, at event.Offset) error {
	for {
		w.mu.Lock()
		head, moved := event.Offset(len(w.events)), w.moved
		w.mu.Unlock()
		if head >= at {
			return nil
		}
		select {
		case <-moved:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Events returns all events so far.
func (w *World) Events() []event.Envelope {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.events[:len(w.events):len(w.events)]
}

// Head returns the offset of the last event.
func (w *World) Head() event.Offset {
	w.mu.Lock()
	defer w.mu.Unlock()
	return event.Offset(len(w.events))
}

// State returns the newest state.
func (w *World) State() *chat.State { w.mu.Lock(); defer w.mu.Unlock(); return w.seen }

// Lead makes a node the leader.
func (w *World) Lead(n event.NodeID) { w.mu.Lock(); w.leader = n; w.mu.Unlock() }

// Faults makes commands of nodes fail: before they are decided, or after they took effect, like a lost answer.
func (w *World) Faults(f func(node event.NodeID, c chat.Command) (before, after error)) {
	w.mu.Lock()
	w.faults = f
	w.mu.Unlock()
}

// Freeze keeps a node at its present state, as if it was disconnected. Thaw ends that.
func (w *World) Freeze(n event.NodeID) { w.mu.Lock(); w.frozen[n] = w.seen; w.mu.Unlock() }

// Thaw ends Freeze.
func (w *World) Thaw(n event.NodeID) { w.mu.Lock(); delete(w.frozen, n); w.mu.Unlock() }

// Node returns the pool as one of its nodes sees it.
func (w *World) Node(id event.NodeID) *Node { return &Node{world: w, id: id} }

// Node is a compliance.Pool.
type Node struct {
	world *World
	id    event.NodeID
}

var _ compliance.Pool = (*Node)(nil)

// Submit implements compliance.Pool.
func (n *Node) Submit(ctx context.Context, c chat.Command) (chat.Outcome, error) {
	if err := ctx.Err(); err != nil {
		return chat.Outcome{}, chat.AsRefusal(err)
	}
	n.world.mu.Lock()
	faults := n.world.faults
	n.world.mu.Unlock()
	var before, after error
	if faults != nil {
		before, after = faults(n.id, c)
	}
	if before != nil {
		return chat.Outcome{}, before
	}
	out, err := n.world.Do(chat.Request{Origin: chat.Origin{By: event.NodePrincipal(n.id), Node: n.id, Trusted: true}, Command: c})
	if err == nil {
		err = after
	}
	if err != nil {
		return chat.Outcome{}, err
	}
	return out, nil
}

// State implements compliance.Pool.
func (n *Node) State() *chat.State {
	n.world.mu.Lock()
	defer n.world.mu.Unlock()
	if s := n.world.frozen[n.id]; s != nil {
		return s
	}
	return n.world.seen
}

// IsLeader implements compliance.Pool.
func (n *Node) IsLeader() bool {
	n.world.mu.Lock()
	defer n.world.mu.Unlock()
	return n.world.leader == n.id && n.world.frozen[n.id] == nil
}

// Node implements compliance.Pool.
func (n *Node) Node() event.NodeID { return n.id }
