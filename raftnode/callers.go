package raftnode

import (
	"context"
	"maps"
	"slices"
	"time"

	"parley/internal/base/wait"
	"parley/log/event"
)

// Raft needs only the calls of the leader, but the other nodes call it with the commands of their clients. A leader behind a
// firewall that lets no call in would lead for ever, and be the only node that serves anybody. So it hands over to a voter with
// which more nodes can work.

// callers is what a node has last said about who calls it.
type callers struct {
	ids []event.NodeID
	at  time.Time
}

// calls has for each node those that call it.
type calls map[event.NodeID][]event.NodeID

func (c calls) reach(from, to event.NodeID) bool { return from == to || slices.Contains(c[to], from) }

// whoCalls returns who calls this node, and each node that has lately told it.
func (v *vouching) whoCalls() calls {
	v.mu.Lock()
	defer v.mu.Unlock()
	out := calls{v.node.cfg.ID: slices.Collect(maps.Keys(v.seen()))}
	for id, c := range v.callers {
		if time.Since(c.at) < vouchFresh {
			out[id] = c.ids
		}
	}
	return out
}

// better returns the voter under which most members could serve clients, if these are more than under the leader. It must be
// able to win an election, and pass may.
func (c calls) better(members []Member, leader event.NodeID, may func(event.NodeID) bool) (best event.NodeID) {
	count := func(lead event.NodeID) (served int, elected bool) {
		votes := 0 // for it, less those that it cannot ask for
		for _, m := range members {
			if c.reach(lead, m.ID) && c.reach(m.ID, lead) {
				served++
			}
			if m.Voter && c.reach(lead, m.ID) {
				votes++
			} else if m.Voter {
				votes--
			}
		}
		return served, votes > 0
	}
	most, _ := count(leader)
	for _, m := range members {
		if served, elected := count(m.ID); m.Voter && served > most && elected && may(m.ID) {
			best, most = m.ID, served
		}
	}
	return best
}

// uncalledFor is how long another voter must be the better leader. When a node starts or stops, the others notice it up to
// vouchFresh apart.
const uncalledFor = vouchFresh + 2*vouchEvery

// yieldUncalled gives the leadership away when nodes cannot call this one, but another voter.
func (n *Node) yieldUncalled(ctx context.Context) {
	var lasts time.Duration // counted in ticks, so that a pause of this process does not count
	for range wait.Ticks(ctx, yieldEvery) {
		to := n.vouch.whoCalls().better(n.Status(), n.cfg.ID, func(id event.NodeID) bool { return n.vouch.mayLead(id) && !n.avoids(id) })
		if lasts += yieldEvery; to == "" {
			lasts = 0
		}
		if lasts < uncalledFor {
			continue
		}
		lasts = 0
		n.yielded.Store(to, time.Now())
		n.logger.Warn("other nodes cannot call this leader: transferring the leadership. Look at the network between them and this node", "to", string(to), "address", n.cfg.Advertise)
		if err := n.Transfer(ctx, to); err != nil && ctx.Err() == nil {
			n.logger.Warn("could not transfer the leadership to another node", keyError, err)
		}
	}
}
