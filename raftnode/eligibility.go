package raftnode

import (
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"parley/log/event"
	"parley/raftnode/suffrage"
)

// view returns what this node knows about the votes of the pool. The caller has locked mu.
func (v *vouching) view() suffrage.View {
	view := suffrage.View{Self: v.claim(), Heard: map[event.NodeID]suffrage.Heard{}, Gone: v.row.Gone, Waited: true, Copied: v.row.Copied,
		Called: v.node.cfg.Fresh || time.Since(v.started) >= callPatience}
	for id, h := range v.heard {
		if time.Since(h.at) < vouchFresh {
			view.Heard[id] = h.Heard
		}
	}
	view.Voters = v.node.voters()
	for id := range v.elsewhere() {
		if !v.tried[id] && time.Since(v.started) < vouchPatience {
			view.Waited = false
		}
	}
	return view
}

// voters returns the voters as far as this node knows them.
func (n *Node) voters() (out []event.NodeID) {
	if r := n.ready.Load(); r != nil {
		for _, s := range r.GetConfiguration().Configuration().Servers {
			if s.Suffrage == raft.Voter {
				out = append(out, event.NodeID(s.ID))
			}
		}
	}
	if len(out) == 0 && n.cfg.Log.LastIndex() == 0 {
		for _, s := range n.cfg.Bootstrap {
			if !s.Standby {
				out = append(out, s.ID)
			}
		}
	}
	return out
}

// weigh decides about the vote of this node. It is called after an exchange with another node.
func (v *vouching) weigh() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.weighNow()
}

// weighNow is weigh for a caller that has locked mu.
func (v *vouching) weighNow() {
	view := v.view()
	if !v.row.Earned {
		m := v.node.fsm.membership() // the committed membership
		votes := m.index > 0 && m.votes(v.node.cfg.ID)
		disks := view.Formation()
		switch {
		case disks != nil && v.leftOut() == nil:
			v.row.Earned, v.row.Formation = true, disks
			v.save()
			v.node.found()
		case v.row.Out > 0 && (votes && m.index > v.row.Out || !votes && m.index >= v.row.Out && slices.Contains(v.node.voters(), v.node.cfg.ID)):
			// In the second case the entry that gives the vote is not known to be committed. As in Raft it counts at once, because
			// it follows the committed one without the vote: voters is asked after that was read. Otherwise the pool could have no
			// leader that commits it.
			v.row.Earned, v.row.Lost = true, false
			v.save()
			v.node.logger.Info("this node has caught up and votes", keyNode, v.node.cfg.ID)
		}
		view.Self = v.claim()
	}
	if !v.confirmed && !v.row.Removed && len(view.Voters) > 0 && view.Confirmed() {
		v.confirmed = true
		if v.row.Copied {
			v.row.Copied = false
			v.save()
		}
		v.changed()
	}
	v.rally = nil
	r := v.node.ready.Load()
	if r == nil {
		return
	}
	if v.row.Recovered.Index > 0 && !v.row.Joined && len(r.GetConfiguration().Configuration().Servers) > 1 {
		v.row.Joined = true
		v.save()
	}
	if _, leader := r.LeaderWithID(); leader != "" || v.leftOut() != nil {
		v.stranded = time.Time{}
		return
	}
	if v.confirmed {
		if v.rally = view.Rally(); v.rally != nil {
			v.rallied, v.rallyEnds = v.rally, time.Now().Add(vouchFresh+2*v.node.cfg.Timers.Election)
		}
	}
	lost := view.Stranded()
	switch {
	case len(lost) == 0 || v.unadded() != "":
		v.stranded = time.Time{}
	case v.stranded.IsZero():
		v.stranded = time.Now()
		time.AfterFunc(strandedAfter, func() {
			if v.isStranded() {
				v.node.logger.Error("the pool waits for the operator: "+strandedText(lost), keyNode, v.node.cfg.ID)
			}
		})
	}
}

func (v *vouching) isStranded() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return !v.stranded.IsZero() && time.Since(v.stranded) >= strandedAfter
}

// noteGone records whether the process of a node has ended: its machine refuses connections. That counts only if this
// process has heard from the node before, because it does not know what the node did while this process was not
// running. The caller has locked mu.
func (v *vouching) noteGone(id event.NodeID, gone bool) {
	if h, ok := v.heard[id]; slices.Contains(v.row.Gone, id) == gone || gone && (!ok || h.Claim.Empty()) {
		return
	}
	if gone {
		v.row.Gone = append(v.row.Gone, id)
	} else {
		v.row.Gone = slices.DeleteFunc(v.row.Gone, func(o event.NodeID) bool { return o == id })
	}
	v.save()
}

func strandedText(lost []event.NodeID) string {
	return fmt.Sprintf("the disks of %s are new or old copies, and the other voters are not a majority. Start the missing nodes, and put the right disks back. "+
		"If they are lost for good, or are back and other disks have voted in their place, run "+
		"'parley pool recover' with --survivors on the machines that are left ("+
		"'parley manual operate/disaster-recovery#recover-from-a-lost-majority')", event.And(lost))
}

// elected stores how this node was elected, if the votes of nodes without their disks were needed.
func (v *vouching) elected() error {
	v.mu.Lock()
	r := v.rallied
	if time.Now().After(v.rallyEnds) {
		r = nil
	}
	v.mu.Unlock()
	if r == nil {
		return nil
	}
	return v.node.noteRally(r)
}

// mayVote is called before each vote. It returns an error if this node may not vote for the candidate, which is an address.
func (v *vouching) mayVote(term uint64, candidate string) error {
	if v.node.refusal.Load() != nil {
		return errNoVote // this node is ending, because its log is not that of the pool
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if leftOut := v.leftOut(); leftOut != nil && (!leftOut.Agrees() || candidate == v.node.cfg.Advertise) {
		return errNoVote // other candidates reach this node only if they have the recovery: see mayExchange
	}
	if !v.confirmed {
		v.weighNow()
	}
	if v.confirmed && len(v.row.Formation) > 0 && v.node.cfg.Log.LastIndex() == 0 && !slices.ContainsFunc(v.node.cfg.Bootstrap, func(s Server) bool { return s.Addr == candidate }) {
		return errNoVote // the vote is for the new pool, and the candidate is not of it
	}
	if v.confirmed {
		return nil
	}
	if c, ok := v.appeals[candidate]; ok && time.Since(c.at) < vouchFresh && !v.row.Earned && c.rally.Follows(v.claim(), term) {
		return nil
	}
	return errNoVote
}

// mayStand reports whether this node may ask for votes.
func (v *vouching) mayStand() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.confirmed && v.leftOut() == nil
}
