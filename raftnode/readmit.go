package raftnode

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"parley/internal/base/wait"
	"parley/log/event"
	"parley/raftnode/suffrage"
)

// readmitting runs while this node leads, and gives votes back to nodes that lost their disks. Package suffrage
// chooses the steps.
func (n *Node) readmitting() {
	var caughtUp event.Index // what was committed at the last check
	for range wait.Ticks(n.ctx, vouchEvery/2) {
		if !n.IsLeader() || !n.mayChange() {
			caughtUp = 0
			continue
		}
		before := caughtUp
		caughtUp = event.Index(n.raft.CommitIndex())
		if before == 0 {
			continue
		}
		members := n.Status()
		answers := func(m Member) bool { return m.LastContact <= n.cfg.Timers.recent() }
		for _, m := range members {
			c, ok := n.vouch.claimOf(m.ID)
			if !ok || c.Earned {
				continue
			}
			current := m.Index >= before && m.LastContact < n.cfg.Timers.Silent
			if n.help(m, suffrage.Readmit(c, m.Voter, current, spares(members, m.ID, answers))) {
				break // the membership has changed: start again
			}
		}
	}
}

// mayChange reports whether this node may change the membership by itself. It must not while the pool has two histories, or while this
// node is ending because of its log: a vote that a wrong disk gets then counts against the right one when that is back.
func (n *Node) mayChange() bool {
	n.vouch.mu.Lock()
	defer n.vouch.mu.Unlock()
	return n.refusal.Load() == nil && n.vouch.disputed() == nil
}

// help takes a step and reports whether there was one. After an error the caller checks again, because the membership
// or the leader may have changed.
func (n *Node) help(m Member, step suffrage.Step) bool {
	ctx, cancel := context.WithTimeout(n.ctx, n.cfg.StoreDeadline)
	defer cancel()
	var err error
	what := "give the vote back"
	switch step {
	case suffrage.Demote:
		what = "take the vote of the lost disk away"
		err = n.demote(ctx, m.ID)
	case suffrage.Promote:
		err = n.promote(ctx, m.ID)
	default:
		return false
	}
	switch {
	case n.ctx.Err() != nil:
	case err != nil:
		n.logger.Warn("could not give a node its vote back after it lost its disk; trying again", keyStep, what, keyPeer, m.ID, keyError, err)
	default:
		n.logger.Info("a node that lost its disk has caught up", keyStep, what, keyPeer, m.ID)
	}
	return true
}

// spares reports whether the pool can continue without the vote of a member, because a majority of the other voters answers.
func spares(members []Member, id event.NodeID, answers func(Member) bool) bool {
	voters, there := 0, 0
	for _, m := range members {
		if !m.Voter || m.ID == id {
			continue
		}
		voters++
		if answers(m) {
			there++
		}
	}
	return there > voters/2
}

// voteOf reports whether a member has a vote. If it has none, it returns the index of the newest membership, which says so.
func (n *Node) voteOf(id event.NodeID) (out event.Index, voter bool) {
	switch m := n.fsm.membership(); {
	case m.votes(id):
		return 0, true
	case n.member(id) != nil:
		return m.index, false
	}
	return 0, false
}

// HasVote reports whether the vote of this node counts: the node has everything that it promised, and other nodes
// have confirmed it. For a standby it is false.
func (n *Node) HasVote() bool { return n.vouch.mayStand() && n.fsm.membership().votes(n.cfg.ID) }

// Voteless returns why the vote of this node does not count at the moment. It is empty if the vote counts, and for a standby.
func (n *Node) Voteless() string {
	v := n.vouch
	v.mu.Lock()
	defer v.mu.Unlock()
	if why := cmp.Or(v.unadded(), v.waitsForRecoveredPool()); why != "" {
		return why
	}
	view := v.view()
	if lost := view.Stranded(); len(lost) > 0 && !v.stranded.IsZero() && time.Since(v.stranded) >= strandedAfter {
		return "the pool waits for the operator: " + strandedText(lost)
	}
	if why := v.dataless(); why != "" {
		return why
	}
	if v.confirmed || !slices.Contains(view.Voters, n.cfg.ID) {
		return ""
	}
	if view.Outsider() {
		return "this node has an empty disk, and waits until a majority of the pool's voters runs and sends it the log"
	}
	if silent := v.silent(view, func(id event.NodeID) bool { return slices.Contains(view.Voters, id) }); silent != "" {
		if view.Copied {
			return "the data directory of this node is a copy, so it cannot vote until all other voters have said that it has not run since the copy was made. Start them: " + silent
		}
		return "this node cannot vote until these nodes answer: " + silent
	}
	return "this node cannot vote yet: it is catching up with the others"
}

// Dataless returns why this node, which belongs to a pool that exists, waits for data, and what to do. It is empty if a node has data.
func (n *Node) Dataless() string {
	n.vouch.mu.Lock()
	defer n.vouch.mu.Unlock()
	return n.vouch.dataless()
}

// dataless is Dataless for a caller that has locked mu.
func (v *vouching) dataless() string {
	view := v.view()
	if !v.node.cfg.Exists || !view.Self.Empty() || view.Outsider() {
		return ""
	}
	if silent := v.silent(view, func(event.NodeID) bool { return true }); silent != "" {
		return "this node has no data, and waits for a node that has the data of its pool. Start those that do not answer: " + silent
	}
	return "no node has the data of the pool, and a new one is not formed because the pool exists. " +
		"Are their disks mounted? If the data is lost, stop all nodes and restore a backup " +
		"('parley manual operate/disaster-recovery')"
}

// silent lists the nodes among some that have not answered lately, with their addresses. The caller has locked mu.
func (v *vouching) silent(view suffrage.View, among func(event.NodeID) bool) string {
	var out []string
	for id, addr := range v.elsewhere() {
		if _, ok := view.Heard[id]; !ok && among(id) {
			out = append(out, fmt.Sprintf("%s at %s", id, addr))
		}
	}
	slices.Sort(out)
	return strings.Join(out, ", ")
}

// Removed reports whether the leader says that this node is not a member of the pool.
func (n *Node) Removed() bool {
	n.vouch.mu.Lock()
	defer n.vouch.mu.Unlock()
	return n.vouch.row.Removed
}

// Unadded returns that this node waits to be added to the pool, which has a leader. It is empty if that is not so, or not known.
func (n *Node) Unadded() string {
	n.vouch.mu.Lock()
	defer n.vouch.mu.Unlock()
	return n.vouch.unadded()
}

// unadded is Unadded for a caller that has locked mu.
func (v *vouching) unadded() string {
	if !v.row.Removed {
		return ""
	}
	for id, h := range v.heard {
		if h.Claim.Leads && time.Since(h.at) < vouchFresh {
			return fmt.Sprintf("%s leads the pool, and this node does not belong to it: it was removed from the pool, or the pool was recovered without it. "+
				"Add it with 'parley pool add %s --voter', or stop it", id, v.node.cfg.ID)
		}
	}
	return ""
}

// ready reports whether a standby may get a vote. Either it has earned one, or it knows that it has none yet, and
// will accept the next membership that gives it one.
func (v *vouching) ready(id event.NodeID) bool {
	c, ok := v.claimOf(id)
	return ok && (c.Earned || c.Out > 0)
}

// mayLead reports whether another node has earned its vote, as far as this node knows.
func (v *vouching) mayLead(id event.NodeID) bool {
	c, ok := v.claimOf(id)
	return ok && c.Earned
}

// claimOf returns the claim of a node, if it is recent.
func (v *vouching) claimOf(id event.NodeID) (suffrage.Claim, bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	h, ok := v.heard[id]
	return h.Claim, ok && time.Since(h.at) < vouchFresh
}

// found writes the first entry of a new pool on a running node. If another founder was faster, nothing is left to do:
// the entry is the same and will be replicated.
func (n *Node) found() {
	r := n.ready.Load()
	if r == nil || n.cfg.Log.LastIndex() > 0 || len(n.cfg.Bootstrap) == 0 {
		return
	}
	n.work.Go(func() { // not on this goroutine: raft may be waiting for the lock that it has
		if err := r.BootstrapCluster(n.founders()).Error(); err != nil {
			n.logger.Debug("the pool is already founded", keyError, err)
		}
	})
}

func (n *Node) founders() (conf raft.Configuration) {
	for _, s := range n.cfg.Bootstrap {
		suffrage := raft.Voter
		if s.Standby {
			suffrage = raft.Nonvoter
		}
		conf.Servers = append(conf.Servers, raft.Server{Suffrage: suffrage, ID: raft.ServerID(s.ID), Address: raft.ServerAddress(s.Addr)})
	}
	return conf
}
