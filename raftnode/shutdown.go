package raftnode

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// Shutdown stops this node; the pool continues without it. It waits for proposed entries until ctx ends. It does not
// transfer the leadership: call Transfer before. The log stays open.
func (n *Node) Shutdown(ctx context.Context) error {
	n.down.Do(func() { n.downErr = n.shutdown(ctx) })
	return n.downErr
}

func (n *Node) shutdown(ctx context.Context) error {
	n.cancel()
	n.closing.Lock()
	n.closed = true
	n.closing.Unlock()
	// When raft stops, it never answers what is still in its buffer. So wait until every proposal has its answer.
	proposals := make(chan struct{})
	go func() { n.proposals.Wait(); close(proposals) }()
	n.awaitProposals(ctx, proposals)
	future := n.raft.Shutdown()
	close(n.raftDown)
	n.streams.closeConns() // otherwise calls to peers block raft's goroutines until they time out
	raftDone := make(chan error, 1)
	go func() { raftDone <- future.Error() }()
	select {
	case err := <-raftDone:
		if err != nil {
			return fmt.Errorf("stop raft: %w", err)
		}
	case <-ctx.Done():
		return fmt.Errorf("stop node %s: %w", n.cfg.ID, ctx.Err()) // raft still uses its stores, so they stay open
	}
	n.forward.close()
	n.inbound.close()
	n.vouch.close()
	n.work.Wait()
	return errors.Join(n.store.RenewPromise(), n.vouch.end(), n.closeParts())
}

// awaitProposals returns when answered is closed or ctx ends. A leader without a majority gives up meanwhile, which
// answers them; the detector has ended already.
func (n *Node) awaitProposals(ctx context.Context, answered <-chan struct{}) {
	for {
		select {
		case <-answered:
			return
		case <-ctx.Done():
			return
		case <-time.After(n.cfg.Timers.beat()):
		}
		if term := n.raft.CurrentTerm(); n.leads(term) && !n.hasMajority(term, n.cfg.Timers.Lease) {
			n.forgetLeader(ctx, term)
		}
	}
}

// closeParts closes everything that Open has opened so far.
func (n *Node) closeParts() error {
	var err error
	if n.vouch != nil {
		n.vouch.close()
	}
	if n.streams != nil {
		err = n.streams.Close()
		n.streams.wait()
	} else {
		err = n.cfg.Network.Close()
	}
	if n.trans != nil {
		err = errors.Join(err, n.trans.Close())
	}
	if n.stable != nil {
		err = errors.Join(err, n.stable.Close())
	}
	return err
}
