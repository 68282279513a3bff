package raftnode

import (
	"fmt"
	"time"

	"parley/log/event"
	"parley/raftnode/internal/lineage"
	"parley/raftnode/suffrage"
)

// A recovery is the operator's choice of history. This file has what a node does that the recovery left out: from the
// moment when it learns of the recovery, it no longer acts for its old pool. returned.go has the side of the pool.
// A new member that has not received the recovery's entry yet is in the same state, with a log that agrees.

// LeftOut returns what this node knows about a recovery that its log lacks, or nil. changed is closed when the result
// may be another one.
func (n *Node) LeftOut() (leftOut *suffrage.LeftOut, changed <-chan struct{}) {
	v := n.vouch
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.leftOut(), v.wake
}

// Fenced returns why this node serves nobody and what to do, if a recovery has left it out and its log differs.
func (n *Node) Fenced() string {
	leftOut, _ := n.LeftOut()
	if !leftOut.Differs() {
		return ""
	}
	return fencedText(*leftOut)
}

func fencedText(leftOut suffrage.LeftOut) string {
	return fmt.Sprintf("the pool was recovered without this node, whose history differs, so it has stopped its "+
		"clients, feeds, backups and deletion. It holds %s. To set its data aside and join the pool again, run "+
		"`parley pool rejoin` on this machine", lineage.Holdings(leftOut))
}

// Recoveries returns how many recoveries and restores the log of this node has.
func (n *Node) Recoveries() int {
	v := n.vouch
	v.mu.Lock()
	defer v.mu.Unlock()
	return len(v.ownLineage().Recoveries)
}

// ownLineage returns the recoveries in the log of this node. The caller has locked mu.
func (v *vouching) ownLineage() suffrage.Lineage {
	return suffrage.Lineage{Pool: v.pool, Recoveries: v.recoveries.Recoveries(v.node.cfg.Log)}
}

// leftOut is Node.LeftOut for a caller that has locked mu. The state ends when the log gets the recovery's entry, or
// when the operator recovers the pool on this node.
func (v *vouching) leftOut() *suffrage.LeftOut {
	if v.row.LeftOut == nil {
		return nil
	}
	if _, lacks := lineage.LeavesOut(v.row.LeftOut.Lineage, v.ownLineage()); !lacks {
		return nil
	}
	return v.row.LeftOut
}

// chosenLineage returns the recoveries of the pool, as far as this node knows them. The caller has locked mu.
func (v *vouching) chosenLineage() suffrage.Lineage {
	if leftOut := v.leftOut(); leftOut != nil {
		return leftOut.Lineage
	}
	return v.ownLineage()
}

// learnRecovery notes a recovery that another node has, or has learned of. The caller has locked mu.
func (v *vouching) learnRecovery(c suffrage.Claim) {
	before := v.leftOut()
	next := lineage.Learn(before, v.ownLineage(), c)
	if next == before {
		return
	}
	if term := v.claim().Term; next.Direct && v.node.cfg.Log.LastIndex() > 0 && term > c.Term &&
		(before == nil || !before.Direct) {
		next.Fit = suffrage.FitDiffers // its term would depose every leader of the pool
	}
	// What this node remembers of the old pool must not count against the nodes that the operator chose.
	v.row.Dispute, v.row.Contradicts, v.doubted = nil, nil, false
	for id, record := range v.past {
		v.past[id], v.pastNews = suffrage.Record{Addr: record.Addr, Site: record.Site}, true
	}
	v.storeLeftOut(next)
}

// fence notes that the pool has found other events in the log of this node. The caller has locked mu.
func (v *vouching) fence() {
	if leftOut := v.leftOut(); leftOut != nil && !leftOut.Differs() {
		v.storeLeftOut(&suffrage.LeftOut{Lineage: leftOut.Lineage, Direct: leftOut.Direct, Fit: suffrage.FitDiffers})
	}
}

// storeLeftOut replaces standing.LeftOut, which is never changed in place. The caller has locked mu.
func (v *vouching) storeLeftOut(next *suffrage.LeftOut) {
	v.row.LeftOut = next
	v.save()
	v.publishLeftOut()
	v.closeForbiddenStreams()
	v.changed()
}

func (v *vouching) publishLeftOut() {
	if dir := v.node.reachDir(); dir != "" {
		if err := writeLeftOut(dir, v.row.LeftOut); err != nil {
			v.node.logger.Warn("`parley pool rejoin` cannot learn whether a recovery left this node out", keyError, err)
		}
	}
}

// committed returns the last committed entry. The mark of the log does not move for entries without data.
func (n *Node) committed() event.Index {
	index := n.cfg.Log.Head().Index
	if r := n.ready.Load(); r != nil {
		index = max(index, event.Index(r.CommitIndex()))
	}
	return index
}

// logExtent identifies the state of the log with which a recovery was compared.
type logExtent struct {
	committed event.Index
	last      event.Index
	recovery  suffrage.Position
	members   string
}

// followRecoveries does the work that follows from a recovery and may block. It ends when the node does.
func (v *vouching) followRecoveries() {
	var compared logExtent
	var logged string
	tick := time.NewTicker(vouchEvery)
	defer tick.Stop()
	for {
		v.mu.Lock()
		leftOut := v.leftOut()
		if leftOut == nil && v.row.LeftOut != nil {
			v.storeLeftOut(nil)
		}
		v.dropLeftOutDispute()
		own, wake := v.ownLineage(), v.wake
		v.mu.Unlock()
		if leftOut != nil {
			if v.node.leading() {
				v.node.forgetLeader(v.node.ctx, v.node.ready.Load().CurrentTerm())
			}
			recovery, lacks := lineage.LeavesOut(leftOut.Lineage, own)
			now := logExtent{v.node.committed(), v.node.cfg.Log.LastIndex(), recovery.Position, recovery.Members}
			if lacks && (now != compared || leftOut.Fit == suffrage.FitUnknown) && v.compareWith(leftOut, recovery) {
				compared = now
			} else if leftOut.Differs() && logged != fencedText(*leftOut) {
				logged = fencedText(*leftOut)
				v.node.logger.Error(logged)
			}
		}
		select {
		case <-tick.C:
		case <-wake:
		case <-v.node.ctx.Done():
			return
		}
	}
}

// compareWith finds out whether this node can rejoin with its data, and reports whether it has stored the result.
func (v *vouching) compareWith(leftOut *suffrage.LeftOut, recovery suffrage.Recovery) bool {
	n := v.node
	fork, err := lineage.FindFork(n.cfg.Log, n.committed(), recovery)
	if err != nil {
		n.logger.Debug("the log could not be compared with a recovery; trying again", keyError, err)
		return false
	}
	next := *leftOut
	if fork.Fit == suffrage.FitDiffers && !leftOut.Differs() { // at once, because counting can take long
		next.Fit, next.Counted = suffrage.FitDiffers, false
		v.updateLeftOut(leftOut, next, recovery)
		return false
	}
	if fork.Fit == suffrage.FitAgrees && leftOut.Fit != suffrage.FitUnknown {
		return true
	}
	if fork.Common > 0 || fork.Fit == suffrage.FitAgrees {
		var count lineage.Count
		count, err = lineage.CountAfter(n.ctx, n.cfg.Log, fork.Common)
		next.Common, next.Messages, next.Counted = count.Common, count.Messages, err == nil
		next.Tail = suffrage.Tail{Recovery: recovery.Position, End: count.LastAct, Holds: count.Holds}
	}
	if n.ctx.Err() != nil {
		return false
	}
	if err != nil {
		n.logger.Warn("the messages that only this node holds could not be counted", keyError, err)
	}
	next.Fit = suffrage.FitDiffers
	if fork.Fit == suffrage.FitAgrees || !leftOut.Differs() && next.Counted && next.Messages == 0 {
		next.Fit, next.Messages = suffrage.FitAgrees, 0 // any others were never confirmed
	}
	return v.updateLeftOut(leftOut, next, recovery)
}

// updateLeftOut stores the result of a comparison, unless the log has got the recovery meanwhile, or the node has
// learned something new.
func (v *vouching) updateLeftOut(before *suffrage.LeftOut, next suffrage.LeftOut, compared suffrage.Recovery) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	lacked, lacks := lineage.LeavesOut(before.Lineage, v.ownLineage())
	if v.row.LeftOut != before || !lacks || lacked.Position != compared.Position {
		return false
	}
	v.storeLeftOut(&next)
	return true
}

// waitsForRecoveredPool returns why a node whose log agrees has no leader, or nothing. The caller has locked mu.
func (v *vouching) waitsForRecoveredPool() string {
	if v.leftOut() == nil || v.node.cfg.Log.LastIndex() == 0 {
		return ""
	}
	if _, _, led := v.node.Leader(); led {
		return ""
	}
	return fmt.Sprintf("the pool was recovered, and this node waits for its leader. "+
		"If `parley pool status` does not list it there, add it with `parley pool add %s`", v.node.cfg.ID)
}
