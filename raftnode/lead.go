package raftnode

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"parley/internal/base/wait"
)

const (
	leadRetry    = 50 * time.Millisecond // pause before OnLead is called again
	leadAttempts = 5                     // early returns of OnLead, until the leadership is transferred

	clocksRetry = 10 * time.Millisecond // between two looks for the clocks of the other nodes
)

// watchLeadership starts and ends OnLead. Raft blocks while it sends to notify, so this loop must not block.
func (n *Node) watchLeadership(notify <-chan bool, observed <-chan raft.Observation) {
	var cancel context.CancelFunc = func() {}
	var running chan struct{} // closed when the last term's OnLead has returned
	changed := func() {
		n.forward.follow()
		if n.cfg.OnChange != nil {
			n.cfg.OnChange()
		}
	}
	for {
		select {
		case lead := <-notify:
			cancel()
			cancel = func() {}
			if lead {
				term := n.raft.CurrentTerm()
				n.contacts.lead(term)
				n.logger.Info("this node leads the pool", keyTerm, term)
				ctx, stop := context.WithCancel(n.ctx)
				before, done := running, make(chan struct{})
				cancel, running = stop, done
				n.work.Go(func() { n.tellAll(ctx, term) })
				n.work.Go(func() { n.yieldToBetterLinked(ctx) })
				if n.cfg.Avoid != nil {
					n.work.Go(func() { n.yield(ctx) })
				}
				n.work.Go(func() {
					defer close(done)
					defer stop()
					if before != nil {
						<-before
					}
					n.lead(ctx)
				})
			} else {
				n.contacts.committed() // whoever waits for answers gives up
				n.logger.Info("this node lost leadership", keyTerm, n.raft.CurrentTerm())
			}
			n.metrics.leaderChanges.Inc()
			changed()
		case <-observed:
			changed()
		case <-n.ctx.Done():
			cancel()
			if running != nil {
				<-running
			}
			for { // raft may still be stepping down
				select {
				case <-notify:
				case <-observed:
				case <-n.raftDown:
					return
				}
			}
		}
	}
}

// awaitClocks waits until this node has the clocks of a majority of the voters, so that it does not date an entry by
// its own clock alone. It returns false if they do not answer in time.
func (n *Node) awaitClocks(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, vouchFresh)
	defer cancel()
	for !n.vouch.hearsMajority() {
		if wait.Sleep(ctx, clocksRetry) != nil {
			return false
		}
	}
	return true
}

// hearsMajority reports whether a majority of the voters, with this node, has answered lately. An answer has the clock
// of its node.
func (v *vouching) hearsMajority() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	voters, heard := v.node.voters(), 0
	for _, id := range voters {
		if id == v.node.cfg.ID || time.Since(v.heard[id].at) < vouchFresh {
			heard++
		}
	}
	return 2*heard > len(voters)
}

// lead runs OnLead during one term.
func (n *Node) lead(ctx context.Context) {
	if n.vouch.elected() != nil || n.cfg.OnLead == nil { // after an error the node ends anyway
		<-ctx.Done()
		return
	}
	for attempt := 1; n.vouch.settled(ctx); attempt++ {
		settled, stop := n.vouch.whileSettled(ctx)
		if n.awaitClocks(settled) {
			n.cfg.OnLead(settled)
		}
		stop()
		if wait.Sleep(ctx, leadRetry) != nil {
			return
		}
		if n.door.isShut() { // an operator is already transferring the leadership
			attempt = 0
		}
		if attempt > 0 && attempt%leadAttempts == 0 {
			n.logger.Warn("this node leads but cannot decide commands: transferring the leadership", "attempts", attempt)
			if err := n.Transfer(ctx, ""); err != nil && ctx.Err() == nil {
				n.logger.Warn("could not transfer the leadership to another node", keyError, err)
			}
		}
	}
}
