package raftnode

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
)

// Future waits for the result of an entry. It is an alias of an unnamed type, so that Node implements the Proposer
// interface of raftnode/sequencer without importing it.
type Future = interface {
	// Wait returns the offsets of the entry's first and last event after the entry is committed. Errors are of class
	// ErrVoid or ErrNotLeader (no effect) or ErrUnknownOutcome, which is also returned if ctx ends first.
	Wait(ctx context.Context) (first, last event.Offset, err error)
}

type future struct {
	done        chan struct{}
	first, last event.Offset
	err         error
}

func newFuture() *future { return &future{done: make(chan struct{})} }

func failed(err error) *future {
	f := newFuture()
	f.err = err
	close(f.done)
	return f
}

// Wait implements Future.
func (f *future) Wait(ctx context.Context) (first, last event.Offset, err error) {
	select {
	case <-f.done:
		return f.first, f.last, f.err
	default:
	}
	select {
	case <-f.done:
		return f.first, f.last, f.err
	case <-ctx.Done():
		return 0, 0, fmt.Errorf("%w: %w", ErrUnknownOutcome, ctx.Err())
	}
}

// begin registers a goroutine that waits for raft. It returns false if the node is shutting down.
func (n *Node) begin() bool {
	n.closing.RLock()
	defer n.closing.RUnlock()
	if n.closed {
		return false
	}
	n.proposals.Add(1)
	return true
}

// Propose submits an entry that this node has sealed. Entries that one goroutine proposes are committed in that order
// or not at all. It blocks only while raft's queue of entries is full, for at most StoreDeadline.
func (n *Node) Propose(s *event.Sealed) Future {
	if !n.IsLeader() || !n.begin() {
		return failed(ErrNotLeader)
	}
	start := time.Now()
	f := newFuture()
	var r raft.ApplyFuture
	if !n.door.pass(submitEntry, func() {
		n.cfg.Log.Expect(s)
		r = n.raft.Apply(s.Data, n.cfg.StoreDeadline)
	}) {
		n.proposals.Done()
		return failed(errHandingOver)
	}
	go func() {
		defer n.proposals.Done()
		defer close(f.done)
		if err := r.Error(); err != nil {
			f.err = classify("propose", err)
			return
		}
		switch c := r.Response().(type) {
		case log.Committed:
			n.metrics.commits.Inc()
			n.metrics.commitSeconds.Observe(time.Since(start).Seconds())
			if f.first, f.last = c.First, c.Last; c.Void {
				f.err = ErrVoid
			}
		case error: // the log could not commit it, so the node is ending
			f.err = fmt.Errorf("%w: %w", ErrUnknownOutcome, c)
		default:
			f.err = fmt.Errorf("%w: package raft has returned no result for the entry", ErrUnknownOutcome)
		}
	}()
	return f
}

// Barrier waits until every entry of this and earlier leaders is either committed and applied to this node's log, or
// can never be committed. It works only on the leader. It is for the caller of Propose, who starts afresh with it:
// after a refused entry, Propose refuses all others until Barrier is called.
func (n *Node) Barrier(ctx context.Context) error {
	return n.barrier(ctx, submitRestart)
}

func (n *Node) barrier(ctx context.Context, what submission) error {
	if !n.begin() {
		return ErrNotLeader
	}
	var r raft.Future
	if !n.door.pass(what, func() { r = n.raft.Barrier(n.cfg.StoreDeadline) }) {
		n.proposals.Done()
		return errHandingOver
	}
	done := make(chan error, 1)
	go func() {
		defer n.proposals.Done()
		done <- r.Error()
	}()
	select {
	case err := <-done:
		if err != nil {
			return classify("barrier", err)
		}
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Verify confirms that this node still leads. Its Future returns without an error after a majority of voters has
// answered, in this term, a message that was sent after the call. The library's VerifyLeader counts standbys as
// voters: it would confirm an old leader that has only a standby on its side of a partition.
func (n *Node) Verify() Future {
	asked := n.contacts.ask()
	term := n.raft.CurrentTerm()
	if !n.IsLeader() || !n.begin() {
		return failed(ErrNotLeader)
	}
	f := newFuture()
	go func() {
		defer n.proposals.Done()
		defer close(f.done)
		// The detector also gives up after a lease without answers.
		ctx, cancel := context.WithTimeout(n.ctx, 2*n.cfg.Timers.Heartbeat)
		defer cancel()
		for {
			changed := n.contacts.changed()
			if n.raft.CurrentTerm() != term || !n.IsLeader() {
				f.err = ErrNotLeader
				return
			}
			if n.confirmed(asked, term) {
				return
			}
			select {
			case <-changed:
			case <-ctx.Done():
				f.err = fmt.Errorf("confirm that this node still leads: %w: no majority has answered", ErrUnknownOutcome)
				return
			}
		}
	}()
	return f
}

// confirmed reports whether a majority of voters has accepted a message that was sent after asked, in this term.
func (n *Node) confirmed(asked time.Time, term uint64) bool {
	voters, yes := 0, 0
	for _, s := range n.raft.GetConfiguration().Configuration().Servers {
		if s.Suffrage != raft.Voter {
			continue
		}
		voters++
		if s.ID == raft.ServerID(n.cfg.ID) || n.contacts.acked(s.ID, term, asked) {
			yes++
		}
	}
	return yes > voters/2
}

// classify wraps an error of raft. The class says whether the call had no effect or may have had one.
func classify(what string, err error) error {
	switch {
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrEnqueueTimeout):
		return fmt.Errorf("%s: %w: %w", what, ErrNotLeader, err)
	}
	return fmt.Errorf("%s: %w: %w", what, ErrUnknownOutcome, err)
}
