package raftnode

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"parley/internal/base/wait"
	"parley/log/event"
)

// Raft needs only the links from the leader to a majority. But a node serves clients only if the leader sends it the
// log, and it can call the leader with their commands. So the leader hands over to a voter under which more nodes
// serve. Each such transfer increases the number of these nodes, so the leadership rests while the links stay as they
// are, and after their repair.

// ErrBrokenLink says that fewer nodes could serve clients under another leader. This node continues to lead.
var ErrBrokenLink = errors.New("a link between nodes is broken")

const (
	// betterFor is how long another voter must be the better leader, unless a link flaps.
	betterFor = vouchFresh + 2*vouchEvery
	// brokenLinkPatience replaces Timers.Silent for a node that runs and only misses this leader. It outlasts a
	// transfer of the leadership, so that the sessions of the node's users go on.
	brokenLinkPatience = 20 * time.Second
	// outOfReachAfter is a silence in both directions that a busy machine does not explain.
	outOfReachAfter = 10 * time.Second
)

// watchLinks keeps the history of the links, and finds out whether this node can call its leader.
func (n *Node) watchLinks() {
	for range wait.Ticks(n.ctx, vouchEvery) {
		n.links.observe(n.vouch.whoCalls(), time.Now())
		var uncallable event.NodeID
		if leader, _, ok := n.Leader(); ok && leader != n.cfg.ID && n.vouch.misses(leader) && !n.forward.connected() {
			uncallable = leader
		}
		before, _ := n.uncallable.Swap(uncallable).(event.NodeID)
		if before != uncallable && n.cfg.OnChange != nil {
			n.cfg.OnChange()
		}
		if n.ReachesLeader() {
			n.leaderlessTicks.Store(0)
		} else {
			n.leaderlessTicks.Add(1)
		}
	}
}

// misses reports whether a node has had the time to answer the calls of this one, and does not.
func (v *vouching) misses(id event.NodeID) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.tried[id] && time.Since(v.heard[id].at) >= vouchFresh
}

// ReachesLeader reports whether this node leads, or knows a leader that it can call.
func (n *Node) ReachesLeader() bool {
	_, leader := n.ready.Load().LeaderWithID()
	uncallable, _ := n.uncallable.Load().(event.NodeID)
	return leader != "" && event.NodeID(leader) != uncallable
}

// reportReachesLeader returns ReachesLeader for the other nodes. It is nil while an election may be the cause.
func (n *Node) reportReachesLeader() *bool {
	switch {
	case n.ready.Load() != nil && n.ReachesLeader():
		return new(true)
	case time.Duration(n.leaderlessTicks.Load())*vouchEvery >= vouchFresh:
		return new(false)
	}
	return nil
}

// PeerReachesLeader returns what another node has said of its ReachesLeader. known is false if it is silent, or has
// only just lost its leader.
func (n *Node) PeerReachesLeader(id event.NodeID) (reaches, known bool) {
	v := n.vouch
	v.mu.Lock()
	defer v.mu.Unlock()
	r := v.reports[id]
	if r.reachesLeader == nil || time.Since(r.at) >= vouchFresh {
		return false, false
	}
	return *r.reachesLeader, true
}

// MayServeElsewhere reports whether the pool may be working without this node: another node says that it reaches a
// leader, or a majority of the voters is out of reach and not known to have ended.
func (n *Node) MayServeElsewhere() bool {
	members := n.Status()
	for _, m := range members {
		if reaches, _ := n.PeerReachesLeader(m.ID); reaches {
			return true
		}
	}
	v := n.vouch
	v.mu.Lock()
	defer v.mu.Unlock()
	return mostVoters(members, func(id event.NodeID) bool {
		return id != n.cfg.ID && time.Since(v.reports[id].at) >= outOfReachAfter && !slices.Contains(v.row.Gone, id)
	})
}

// yieldToBetterLinked gives the leadership to a voter under which more nodes can serve clients.
func (n *Node) yieldToBetterLinked(ctx context.Context) {
	var lasts time.Duration // counted in ticks, so that a pause of this process does not count
	var commit event.Index  // at the last tick: in a busy pool no member has what is committed now
	for range wait.Ticks(ctx, yieldEvery) {
		members, current := n.Status(), n.vouch.whoCalls()
		served := current.served(members, n.cfg.ID)
		to := n.links.stable(current, time.Now()).better(members, n.candidates(members, commit), served)
		commit = event.Index(n.raft.CommitIndex())
		lasts += yieldEvery
		if len(current) == 0 || current.better(members, n.voters(), served) == "" {
			lasts = 0
		}
		if to == "" || lasts < betterFor && !n.links.flaps(current, n.cfg.ID) {
			continue
		}
		n.handedOver.Store(to, n.handOversTo(to).failed(time.Now()))
		n.logger.Warn("this leader and other running nodes cannot reach each other: transferring the leadership. "+
			"Look at the network between them", "to", string(to), "address", n.cfg.Advertise,
			"nodes", event.And(current.stranded(members, n.cfg.ID)))
		if err := n.Transfer(ctx, to); err != nil && ctx.Err() == nil {
			n.logger.Warn("could not transfer the leadership to another node", keyError, err)
		}
	}
}

// handOversTo returns the attempts of yieldToBetterLinked with a voter. If this node leads after one, it has failed.
func (n *Node) handOversTo(id event.NodeID) damping {
	stored, _ := n.handedOver.Load(id)
	attempts, _ := stored.(damping)
	return attempts
}

// candidates returns the other voters that have the log up to commit and could lead now. Those to be avoided come last.
func (n *Node) candidates(members []Member, commit event.Index) []event.NodeID {
	var preferred, avoided []event.NodeID
	for _, m := range members {
		switch {
		case !m.Voter || m.ID == n.cfg.ID || m.Index < commit || m.LastContact >= n.cfg.Timers.recent():
		case !n.vouch.mayLead(m.ID) || n.handOversTo(m.ID).holds(time.Now()):
		case n.avoids(m.ID):
			avoided = append(avoided, m.ID)
		default:
			preferred = append(preferred, m.ID)
		}
	}
	return append(preferred, avoided...)
}

// stranded returns the running members that could serve no clients under a leader.
func (c calls) stranded(members []Member, leader event.NodeID) (out []event.NodeID) {
	for _, m := range members {
		if c.broken(leader, m.ID) {
			out = append(out, m.ID)
		}
	}
	return out
}

// checkLinksOf refuses a successor that has more broken links than this leader, because it would only hand over again.
// Links that were just repaired get the time to show it.
func (n *Node) checkLinksOf(ctx context.Context, id event.NodeID) error {
	ctx, cancel := context.WithTimeout(ctx, callPatience)
	defer cancel()
	for {
		members, current := n.Status(), n.vouch.whoCalls()
		stranded := current.stranded(members, id)
		if len(stranded) <= len(current.stranded(members, n.cfg.ID)) {
			return nil
		}
		if wait.Sleep(ctx, vouchSoon) != nil {
			return fmt.Errorf("%w: if %s led, %s could serve no clients. Repair the network between them first",
				ErrBrokenLink, id, event.And(stranded))
		}
	}
}

// MayResign returns an error of class ErrBrokenLink if this node leads, and its successor would strand more nodes.
// It also fails if this node is the only voter. Resign reports the obstacles that may pass while it waits.
func (n *Node) MayResign(ctx context.Context) error {
	to, err := n.successor(ctx, "", n.raft.CurrentTerm())
	if errors.Is(err, errOnlyVoter) {
		return err
	}
	if to != nil {
		return n.checkLinksOf(ctx, event.NodeID(to.ID))
	}
	return nil
}

// strandsMore reports whether more nodes would be stranded under another voter than under this leader, now or when a
// link that was broken lately fails again.
func (n *Node) strandsMore(id event.NodeID) bool {
	members, current := n.Status(), n.vouch.whoCalls()
	return len(n.links.stable(current, time.Now()).stranded(members, id)) > len(current.stranded(members, n.cfg.ID))
}

// isOnlyHub reports whether there are other voters, and each of them would strand more nodes than this leader does.
func (n *Node) isOnlyHub() bool {
	current := n.vouch.whoCalls()
	others := slices.DeleteFunc(n.voters(), func(id event.NodeID) bool {
		_, runs := current[id]
		return id == n.cfg.ID || !runs
	})
	return len(others) > 0 && !slices.ContainsFunc(others, func(id event.NodeID) bool { return !n.strandsMore(id) })
}

// onlyMissesLeader reports whether a member runs and is linked with most voters, while its link to this leader is
// broken or was so lately. The leader misses the member's answers up to two seconds before the reports show that.
func (n *Node) onlyMissesLeader(id event.NodeID) bool {
	current := n.vouch.whoCalls()
	broken := n.vouch.misses(id) || current.broken(n.cfg.ID, id) || n.links.of(n.cfg.ID, id).holds(time.Now())
	return broken && mostVoters(n.Status(), func(voter event.NodeID) bool { return current.linked(id, voter) })
}
