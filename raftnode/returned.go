package raftnode

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"parley/log/event"
	"parley/raftnode/internal/lineage"
	"parley/raftnode/suffrage"
)

// This file has what a node does about other nodes that a recovery left out. Nothing that they say counts, and they get
// entries only if their logs agree. leftout.go has their side.

// Returned is a running node that a recovery left out, and that has not rejoined the pool.
type Returned struct {
	ID event.NodeID
	suffrage.LeftOut
}

// Returned returns the left-out nodes that have lately called or answered this one, by name.
func (n *Node) Returned() (returned []Returned) {
	v := n.vouch
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.leftOut() != nil {
		return nil
	}
	for _, id := range slices.Sorted(maps.Keys(v.latest)) {
		peer := v.latest[id]
		state := v.stateOf(peer)
		if state == nil || time.Since(peer.at) >= vouchFresh || peer.claim.Last.Index == 0 {
			continue
		}
		if state.Differs() || v.outside(id) { // a member whose log agrees is only catching up
			returned = append(returned, Returned{id, *state})
		}
	}
	return returned
}

// HasOtherHistory reports whether another node was last heard with a log that a recovery left out, and that differs.
func (n *Node) HasOtherHistory(id event.NodeID) bool {
	v := n.vouch
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.stateOf(v.latest[id]).Differs()
}

// refuseOtherHistory returns an error for a running node that cannot rejoin with its data.
func (n *Node) refuseOtherHistory(id event.NodeID) error {
	if slices.ContainsFunc(n.Returned(), func(r Returned) bool { return r.ID == id && r.Differs() }) {
		return fmt.Errorf("%w. Run `parley pool rejoin` on its machine first", ErrOtherEvents)
	}
	return nil
}

// latestClaim is the last claim of another node, whether it has called or answered.
type latestClaim struct {
	claim   suffrage.Claim
	at      time.Time
	differs string // the result of Node.compare, for a node that a recovery left out
}

// stateOf returns how a node relates to a recovery that left it out, or nil. The caller has locked mu.
func (v *vouching) stateOf(peer latestClaim) *suffrage.LeftOut {
	if peer.at.IsZero() {
		return nil
	}
	return lineage.Assess(v.chosenLineage(), peer.claim, peer.differs != "")
}

// screened is a claim after screen.
type screened struct {
	latestClaim
	leftOut bool // a recovery has left the sender out
	ignored bool // the two nodes do not judge each other, because one of them is left out and not known to agree
}

// screen is the first thing that happens to each claim. It learns of recoveries, and decides what counts.
func (v *vouching) screen(c suffrage.Claim) screened {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.learnRecovery(c)
	s := screened{latestClaim: latestClaim{claim: c, at: time.Now()}}
	state := v.stateOf(s.latestClaim)
	if state != nil && v.leftOut() == nil {
		s.differs, _, _ = v.node.compare(c)
		state = v.stateOf(s.latestClaim)
	}
	if p := v.live[c.Node]; state == nil || state.Agrees() || p == nil || p.name == c.Process || p.conns == 0 {
		v.latest[c.Node] = s.latestClaim // otherwise another machine has taken over the name, and runs
	}
	v.closeForbiddenStreams()
	if state.Differs() && v.leftOut() == nil {
		v.noteOldHistoryOf(c, *state)
	}
	if state != nil {
		s.claim = withoutOldPool(c)
		v.contradict(c, false)
		if d := v.row.Dispute; d != nil && d.Settles(c) { // the operator has replaced a directory
			v.settle(c.Node)
		}
	}
	s.leftOut = state != nil
	s.ignored = s.leftOut && !state.Agrees() || v.leftOut().Differs()
	if v.plan != nil && (s.ignored || v.leftOut() != nil) {
		v.plan.heard[c.Node] = heard{suffrage.Heard{Claim: s.claim}, s.at}
	}
	return s
}

// withoutOldPool returns the claim of a left-out node without what it says for its old pool.
func withoutOldPool(c suffrage.Claim) suffrage.Claim {
	c.Leads, c.Votes, c.Rally, c.Dispute, c.Contradicts = false, false, nil, nil, nil
	return c
}

// answerIgnored answers a claim that is not judged.
func (v *vouching) answerIgnored(s screened) exchange {
	v.mu.Lock()
	defer v.mu.Unlock()
	return exchange{Claim: v.claim(), Verdict: &suffrage.Verdict{Unjudged: true, Differs: s.differs}}
}

// screenVerdict returns the part of another node's verdict that counts. ok is false if that node has not judged.
func (v *vouching) screenVerdict(from screened, verdict suffrage.Verdict) (_ suffrage.Verdict, ok bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if from.leftOut {
		return suffrage.Verdict{}, !from.ignored
	}
	if verdict.Differs != "" && v.leftOut() != nil && lineage.Includes(v.chosenLineage(), from.claim.Lineage) {
		v.fence()
	}
	return verdict, !from.ignored && !verdict.Unjudged && !v.leftOut().Differs()
}

// acrossRecovery reports whether a recovery has left out this node, or the node of a claim. Then their logs cannot be
// in dispute. The caller has locked mu.
func (v *vouching) acrossRecovery(c suffrage.Claim) bool {
	return v.leftOut() != nil || lineage.Assess(v.chosenLineage(), c, false) != nil
}

// mayExchange reports whether Raft may use a stream with another node. After a recovery that node must first have
// shown its log in a claim, because Raft alone follows any higher term. The caller has locked mu.
func (v *vouching) mayExchange(id event.NodeID, incoming, isNew bool) bool {
	if !lineage.EndsWithRecovery(v.chosenLineage()) {
		return true
	}
	self := v.leftOut()
	if self != nil && !self.Agrees() {
		return false
	}
	peer, known := v.latest[id]
	if !known {
		return false
	}
	state := v.stateOf(peer)
	if state == nil {
		return true
	}
	return state.Agrees() && self == nil && !incoming && (!isNew || time.Since(peer.at) < vouchFresh)
}

// mayOpenStream is mayExchange for a new stream.
func (v *vouching) mayOpenStream(id event.NodeID, incoming bool) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.mayExchange(id, incoming, true)
}

// closeForbiddenStreams ends the streams of Raft that mayExchange no longer allows. The caller has locked mu.
func (v *vouching) closeForbiddenStreams() {
	if !lineage.EndsWithRecovery(v.chosenLineage()) {
		return
	}
	for _, stream := range v.node.streams.tracked() {
		if !v.mayExchange(stream.peer, stream.incoming, false) {
			_ = stream.Conn.Close() // Raft notices it, and closes the rest
		}
	}
}

// admitsAcrossRecovery is the part of Node.Admits that a recovery decides.
func (v *vouching) admitsAcrossRecovery(id event.NodeID) (admits, decided bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	self := v.leftOut()
	peer, known := v.latest[id]
	state := v.stateOf(peer)
	switch {
	case id == v.node.cfg.ID:
		return false, false
	case self.Differs() || state.Differs():
		return false, true
	}
	// The membership of a left-out node may have none of the nodes that the recovered pool has now.
	return true, self != nil && known && state == nil && samePool(suffrage.Claim{Pool: self.Lineage.Pool}, peer.claim)
}

// mayDepose reports whether the term of another node counts for a leader.
func (v *vouching) mayDepose(id event.NodeID) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	peer := v.latest[id]
	return v.stateOf(peer) == nil || peer.claim.Last.Index == 0
}

// blamesLeftOut reports whether one of the two nodes of a dispute is one that a recovery left out. The caller has
// locked mu.
func (v *vouching) blamesLeftOut(d *suffrage.Dispute) bool {
	chosen := v.chosenLineage()
	if !lineage.EndsWithRecovery(chosen) {
		return false
	}
	isLeftOut := func(id event.NodeID, disk string, outside bool) bool {
		if id == "" || id == v.node.cfg.ID {
			return v.leftOut() != nil
		}
		if peer, known := v.latest[id]; known && peer.claim.Disk.ID == disk {
			return v.stateOf(peer) != nil
		}
		// Releases up to 0.6 also stored disputes with left-out nodes, which may be off by now. If this guess is wrong,
		// the dispute begins again when the two nodes meet.
		if d.Screened {
			return false
		}
		if record := v.past[id]; record.Disk.ID == disk {
			return lineage.LeavesOutLogEndingAt(chosen, record.Last)
		}
		return outside || slices.Contains(v.row.Unproven, id)
	}
	return isLeftOut(d.Node, d.Disk, d.Outside) || isLeftOut(d.With, d.WithDisk, false)
}

// dropLeftOutDispute ends a stored dispute with a node that a recovery left out. The caller has locked mu.
func (v *vouching) dropLeftOutDispute() {
	d := v.row.Dispute
	if d == nil || !v.blamesLeftOut(d) {
		return
	}
	v.row.Dispute, v.row.Contradicts, v.doubted = nil, nil, false // the next claims renew other contradictions
	v.save()
	v.changed()
	v.node.logger.Warn("the pool accepts commands again: its dispute was with a node that a recovery left out")
}
