package raftnode

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"parley/internal/base/wait"
	"parley/log/event"
)

// The leadership is transferred by this code and not by the library. The library's transfer can hang for ever if its
// target hangs; then the leader refuses every entry, even in later terms, and looks healthy. Here each step has a
// time limit. After the last one the leader either accepts entries again or has lost leadership.

// errHandingOver says that the leadership is being transferred to another node. It is of class ErrNotLeader: no effect.
var errHandingOver = fmt.Errorf("%w any more: it is transferring the leadership to another node", ErrNotLeader)

// ErrSilent says that a node cannot take the leadership because it does not answer. This node continues to lead.
var ErrSilent = errors.New("has not answered")

var errOnlyVoter = errors.New("there is no other voter")

// door admits entries to raft. It is shut during a transfer of the leadership, because the successor needs all entries.
type door struct {
	mu     sync.Mutex
	shut   bool
	gap    bool          // an entry was refused, so later entries that build on it must be refused too
	inside int           // calls of submit that are running
	empty  chan struct{} // closed when inside becomes 0, if close waits for that
}

// submission says what a caller gives to raft.
type submission int

const (
	submitEntry   submission = iota
	submitRestart            // the proposer's barrier: its next entry does not build on one that was refused
	submitBarrier            // any other barrier
)

// pass calls submit, which gives an entry or a barrier to raft, unless the door is shut. After it has refused an
// entry it refuses all others until the proposer restarts.
func (d *door) pass(what submission, submit func()) bool {
	entry := what == submitEntry
	d.mu.Lock()
	if d.shut || entry && d.gap {
		d.gap = d.gap || entry
		d.mu.Unlock()
		return false
	}
	if what == submitRestart {
		d.gap = false
	}
	d.inside++
	d.mu.Unlock()
	submit()
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.inside--; d.inside == 0 && d.empty != nil {
		close(d.empty)
		d.empty = nil
	}
	return true
}

func (d *door) isShut() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.shut
}

// close shuts the door and waits until no call of submit is running. After an error the door is open again.
func (d *door) close(ctx context.Context) error {
	d.mu.Lock()
	if d.shut {
		d.mu.Unlock()
		return errHandingOver
	}
	d.shut = true
	empty := make(chan struct{})
	if d.inside == 0 {
		close(empty)
	} else {
		d.empty = empty
	}
	d.mu.Unlock()
	select {
	case <-empty:
		return nil
	case <-ctx.Done():
		d.open()
		return fmt.Errorf("earlier entries are still waiting; this node continues to lead: %w", ctx.Err())
	}
}

func (d *door) open() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.shut, d.empty = false, nil
}

// Transfer transfers the leadership to a voter that answers. An empty id means the best one, see successor. A named
// voter is refused with ErrBrokenLink if fewer nodes could serve clients under it. Transfer returns after this node has
// lost leadership. After an error this node still leads, unless it lost leadership for another reason.
func (n *Node) Transfer(ctx context.Context, id event.NodeID) error {
	if id == n.cfg.ID && n.IsLeader() {
		return nil
	}
	what := "transfer the leadership"
	if id != "" {
		what += " to " + string(id)
		if s := n.member(id); s == nil || s.Suffrage != raft.Voter {
			return fmt.Errorf("%s: the pool has no such voter", what)
		}
	}
	if !n.IsLeader() || !n.begin() {
		return fmt.Errorf("%s: %w", what, ErrNotLeader)
	}
	defer n.proposals.Done()
	if err := n.checkLinksOf(ctx, id); err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	if err := n.handOver(ctx, id); err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	return nil
}

// Resign returns when this node does not lead. On a busy machine a transfer can miss a time limit, so it tries again until ctx
// ends. The pauses let the entries through that an attempt has held up.
func (n *Node) Resign(ctx context.Context) error {
	for {
		err := n.Transfer(ctx, "")
		if err == nil || !n.IsLeader() {
			return nil
		}
		if errors.Is(err, errOnlyVoter) || wait.Sleep(ctx, yieldEvery) != nil {
			return err
		}
	}
}

func (n *Node) handOver(ctx context.Context, id event.NodeID) error {
	term := n.raft.CurrentTerm()
	to, err := n.successor(ctx, id, term)
	if err != nil {
		return err
	}
	// Send most of what the successor lacks while the door is still open.
	early, stop := context.WithTimeout(ctx, n.cfg.Timers.RPC)
	defer stop()
	if err := n.caughtUp(early, to.ID, term, n.cfg.Log.LastIndex()); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, n.cfg.Timers.Election)
	defer cancel()
	if err := n.door.close(ctx); err != nil {
		return err
	}
	defer n.door.open()
	// After a barrier raft's queue is empty, so the log has its last entry.
	barrier := make(chan error, 1)
	go func() { barrier <- n.raft.Barrier(n.cfg.Timers.Election).Error() }()
	select {
	case err := <-barrier:
		if err != nil {
			return classify("barrier", err)
		}
	case <-ctx.Done():
		return fmt.Errorf("the last entries were not committed in time; this node continues to lead: %w", ctx.Err())
	}
	if err := n.caughtUp(ctx, to.ID, term, n.cfg.Log.LastIndex()); err != nil {
		return err
	}
	asked := make(chan error, 1)
	go func() {
		asked <- n.trans.TimeoutNow(to.ID, to.Address, &raft.TimeoutNowRequest{RPCHeader: n.header()}, &raft.TimeoutNowResponse{})
	}()
	tick := time.NewTicker(handOverPoll)
	defer tick.Stop()
	for n.leads(term) {
		select {
		case err := <-asked:
			if err != nil {
				return fmt.Errorf("%s has refused it: %w", to.ID, err)
			}
			asked = nil
		case <-tick.C:
		case <-ctx.Done():
			return fmt.Errorf("%s did not take over within %v; this node continues to lead: %w", to.ID, n.cfg.Timers.Election, ctx.Err())
		}
	}
	return nil
}

const handOverPoll = 2 * time.Millisecond

// leads reports whether this node leads in the given term.
func (n *Node) leads(term uint64) bool { return n.IsLeader() && n.raft.CurrentTerm() == term }

// fitness ranks the voters that could lead next.
type fitness struct {
	avoided bool        // it should lead only if no other can
	strands int         // running nodes to which its link is broken, or was so lately
	match   event.Index // how far it has the log
}

func (f fitness) exceeds(other fitness) bool {
	switch {
	case f.avoided != other.avoided:
		return other.avoided
	case f.strands != other.strands:
		return f.strands < other.strands
	}
	return f.match > other.match
}

// successor returns the named voter, or the fittest one. It must have answered recently, and its vote must be earned.
// At the beginning of a term successor waits for these answers.
func (n *Node) successor(ctx context.Context, id event.NodeID, term uint64) (*raft.Server, error) {
	ctx, cancel := context.WithTimeout(ctx, n.cfg.Timers.recent())
	defer cancel()
	members, links := n.Status(), n.links.stable(n.vouch.whoCalls(), time.Now())
	for {
		changed := n.contacts.changed()
		if !n.leads(term) {
			return nil, ErrNotLeader
		}
		var best *raft.Server
		var fittest fitness
		candidates := 0
		for _, s := range n.raft.GetConfiguration().Configuration().Servers {
			if s.Suffrage != raft.Voter || s.ID == raft.ServerID(n.cfg.ID) || id != "" && s.ID != raft.ServerID(id) {
				continue
			}
			candidates++
			c := n.contacts.of(s.ID, term)
			answers := c.term == term && time.Since(c.last) < n.cfg.Timers.recent()
			if answers && n.vouch.mayLead(event.NodeID(s.ID)) {
				voter := event.NodeID(s.ID)
				fit := fitness{avoided: n.avoids(voter), strands: len(links.stranded(members, voter)), match: c.match}
				if best == nil || fit.exceeds(fittest) {
					best, fittest = &s, fit
				}
			}
		}
		if best != nil {
			return best, nil
		}
		if candidates == 0 {
			return nil, errOnlyVoter
		}
		select {
		case <-changed:
		case <-ctx.Done():
			if id != "" {
				return nil, fmt.Errorf("%s %w for %v", id, ErrSilent, time.Since(n.contacts.of(raft.ServerID(id), term).last).Round(time.Millisecond))
			}
			return nil, fmt.Errorf("no other voter %w within %v", ErrSilent, n.cfg.Timers.recent())
		}
	}
}

const (
	// yieldEvery is how often a leader that is to be avoided looks for another one.
	yieldEvery = time.Second
	// yieldAgain is how long it does not yield to the same node again. It leads once more, so that node may be unable to decide commands.
	yieldAgain = time.Minute
)

// avoids reports whether a node should lead only if no other voter can.
func (n *Node) avoids(id event.NodeID) bool {
	at, yielded := n.yielded.Load(id)
	return n.cfg.Avoid != nil && n.cfg.Avoid(id) || yielded && time.Since(at.(time.Time)) < yieldAgain
}

// yield gives the leadership away while this node is to be avoided and another voter is not. Without one, or if
// that voter would strand more nodes, it goes on leading.
func (n *Node) yield(ctx context.Context) {
	for ctx.Err() == nil {
		if n.cfg.Avoid(n.cfg.ID) {
			to, err := n.successor(ctx, "", n.raft.CurrentTerm())
			if err == nil && !n.avoids(event.NodeID(to.ID)) && !n.strandsMore(event.NodeID(to.ID)) {
				n.yielded.Store(event.NodeID(to.ID), time.Now())
				n.logger.Info("this node leads and is to be stopped: transferring the leadership", "to", string(to.ID))
				err = n.Transfer(ctx, event.NodeID(to.ID))
			}
			if err != nil && ctx.Err() == nil {
				n.logger.Debug("could not transfer the leadership to another node", keyError, err)
			}
		}
		_ = wait.Sleep(ctx, yieldEvery)
	}
}

// caughtUp waits until a node has the log up to an index. It fails if the node stops answering.
func (n *Node) caughtUp(ctx context.Context, id raft.ServerID, term uint64, index event.Index) error {
	look := time.NewTicker(n.cfg.Timers.recent())
	defer look.Stop()
	for {
		changed := n.contacts.changed()
		if !n.leads(term) {
			return ErrNotLeader
		}
		c := n.contacts.of(id, term)
		if c.match >= index {
			return nil
		}
		silent := time.Since(c.last)
		if silent > n.cfg.Timers.recent() {
			return fmt.Errorf("%s %w for %v", id, ErrSilent, silent.Round(time.Millisecond))
		}
		select {
		case <-changed:
		case <-look.C:
		case <-ctx.Done():
			return fmt.Errorf("%s has the log only up to entry %d of %d: %w", id, c.match, index, ctx.Err())
		}
	}
}
