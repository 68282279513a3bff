package raftnode

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/suffrage"
)

// Two nodes can have committed different events, for example after a majority ran on old copies of its disks. Then the pool accepts
// no commands until one of the two has another disk, or their logs continue each other again.

// Dispute returns why the pool accepts no commands: two nodes have committed different events. It is empty if there is no dispute.
// astray are the nodes whose events the pool cannot use, if that is known.
func (n *Node) Dispute() (why string, astray []event.NodeID) {
	v := n.vouch
	v.mu.Lock()
	defer v.mu.Unlock()
	d := v.disputed()
	if d == nil {
		return "", nil
	}
	claims := map[event.NodeID]suffrage.Claim{}
	for id, h := range v.heard {
		h.Claim.Leads = h.Claim.Leads && time.Since(h.at) < vouchFresh
		claims[id] = h.Claim
	}
	claims[n.cfg.ID] = v.claim()
	why = d.Why
	if few, many, ok := suffrage.Sides(claims); ok && len(few)+len(many) > 2 {
		verb := "have"
		if len(few) == 1 {
			verb = "has"
		}
		why = fmt.Sprintf("%s %s committed other events than %s", event.And(few), verb, event.And(many))
	} else if d.With != "" {
		why = fmt.Sprintf("%s and %s have committed different events", min(d.Node, d.With), max(d.Node, d.With))
	}
	if r := n.continuedBy(claims); len(r) > 0 { // the others may be more, and have the older history
		return fmt.Sprintf("%s. The operator continued the pool on %s with 'parley pool recover', and the others lack what was accepted there since", why, event.And(r)), nil
	}
	return why, suffrage.Astray(claims, n.voters())
}

// continuedBy returns the nodes that were recovered, and whose recovery this node does not have. claims has the last claim of each node.
func (n *Node) continuedBy(claims map[event.NodeID]suffrage.Claim) (out []event.NodeID) {
	for id, c := range claims {
		if c.Recovered.Index > 0 && !n.has(c.Recovered, 0) {
			out = append(out, id)
		}
	}
	slices.Sort(out)
	return out
}

// disputed returns the dispute that is not settled yet, or nil. The caller has locked mu.
func (v *vouching) disputed() *suffrage.Dispute {
	if d := v.row.Dispute; d != nil && v.counts(d) {
		return d
	}
	return nil
}

// counts reports whether a dispute is not settled by a recovery, or by the removal of one of its nodes from the pool.
// The caller has locked mu.
func (v *vouching) counts(d *suffrage.Dispute) bool {
	gone := func(id event.NodeID) bool { return id != "" && id != v.node.cfg.ID && v.outside(id) }
	return (d.Outside || !gone(d.Node) && !gone(d.With)) && !v.blamesLeftOut(d)
}

// settled waits until there is no dispute. It returns false if ctx ends.
func (v *vouching) settled(ctx context.Context) bool {
	for {
		v.mu.Lock()
		d, wake := v.disputed(), v.wake
		v.mu.Unlock()
		if d == nil {
			return ctx.Err() == nil
		}
		select {
		case <-wake:
		case <-time.After(vouchEvery): // the membership may have changed
		case <-ctx.Done():
			return false
		}
	}
}

// whileSettled returns a context that ends when a dispute begins.
func (v *vouching) whileSettled(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	v.node.work.Go(func() {
		for {
			v.mu.Lock()
			d, wake := v.disputed(), v.wake
			v.mu.Unlock()
			if d != nil {
				cancel()
			}
			select {
			case <-wake:
			case <-ctx.Done():
				return
			}
		}
	})
	return ctx, cancel
}

// compare returns how the committed log of another node contradicts the log of this node, or why it belongs to
// another pool. A leader has everything that is committed, so it also notices a node that has committed more. same says
// that this node has the whole log of the other one. If all results are empty, this node cannot tell.
func (n *Node) compare(c suffrage.Claim) (differs, foreign string, same bool) {
	head := n.cfg.Log.Head()
	if c.Mark.Index == 0 || head.Index == 0 {
		return "", "", false
	}
	if c.Pool != "" && head.Offset > 0 {
		if run, err := n.cfg.Log.Read(1, 1); err == nil && len(run) == 1 && run[0].Chain.String() != c.Pool {
			if older(run[0].At, run[0].Chain.String(), c) {
				return "", fmt.Sprintf("it has the log of a pool that was formed at %s, but %s belongs to a pool that was formed at %s", c.Born, n.cfg.ID, run[0].At), false
			}
			return "", "", false
		}
	}
	// The term is compared first: a leader that has just been replaced must not answer for the term of its successor.
	leads := n.ready.Load() != nil && c.Term <= n.Term() && n.leading()
	r, err := n.cfg.Log.Outline(c.Mark.Index)
	switch {
	case errors.Is(err, log.ErrNotFound) && leads,
		err == nil && (leads || c.Mark.Index <= head.Index) && r.Term != c.Mark.Term,
		err == nil && overrules(r.Term, written(r), c.Mark.Term, c.Mark.Written):
		return fmt.Sprintf("%s has committed %s, and with it %d events, but %s does not have this entry", c.Node, c.Mark.Position, c.Mark.Offset, n.cfg.ID), "", false
	}
	if r, err := n.cfg.Log.Outline(c.Last.Index); err == nil && c.Last.Index <= head.Index && overrules(c.Last.Term, c.Written, r.Term, written(r)) {
		return fmt.Sprintf("%s has committed entry %d of term %d, which %s does not have", n.cfg.ID, r.Index, r.Term, c.Node), "", false
	}
	if err != nil || c.Mark.Index > head.Index && !leads || c.Mark.Offset == 0 || c.Mark.Offset > head.Offset {
		return "", "", false
	}
	run, err := n.cfg.Log.Read(c.Mark.Offset, 1)
	switch {
	case err != nil || len(run) != 1:
		return "", "", false
	case run[0].Chain.String() != c.Mark.Chain:
		return fmt.Sprintf("%s and %s have committed different events up to event %d", c.Node, n.cfg.ID, c.Mark.Offset), "", false
	}
	return "", "", n.has(c.Last, c.Written)
}

// overrules reports whether a node has stored an entry that cannot be in the same history as the committed entry with the same index. Each
// later leader has all committed entries, so the stored entry cannot be of a later term; and a term has one leader, so it cannot have
// two entries with this index.
func overrules(stored uint64, at event.Time, committed uint64, when event.Time) bool {
	return stored > committed || stored == committed && at != 0 && when != 0 && at != when
}

// bar ends the exchange of entries and votes with a node that has committed other events than this one, and allows it again once their
// logs continue each other. Raft compares entries by term and index alone, and nodes that ran on old copies of their disks have used
// these for other entries: a log with entries of both histories could win an election. differs is the result of compare, and sure says
// that the node that has compared the logs had the longer one: the other one cannot tell. The caller has locked mu.
func (v *vouching) bar(c suffrage.Claim, differs string, sure bool) {
	if differs != "" || sure {
		v.node.streams.bar(c.Node, differs != "")
	}
}

// shares reports whether another node is known to have the same history as this one, so that its promises count here. p is the process that
// has sent the claim. If that node has committed more, only it can tell, and it does so when it answers. The caller has locked mu.
func (v *vouching) shares(c suffrage.Claim, p *process) bool {
	if c.Contradicts[v.node.cfg.ID] == v.row.Disk.ID {
		return false
	}
	answered := v.heard[c.Node].Claim.Process == c.Process || time.Since(p.since) >= vouchFresh
	head := v.node.cfg.Log.Head()
	return answered || head.Offset == 0 || c.Mark.Index <= head.Index
}

// concerns reports whether another node tells of a dispute that this node has to know. The caller has locked mu.
func (v *vouching) concerns(c suffrage.Claim) bool {
	d := c.Dispute
	return d != nil && d.Node != v.node.cfg.ID && v.past[d.Node].Disk.ID == d.Disk && v.counts(d) && !v.withdrawn(d, c)
}

// agree notes that the logs of this node and another one do not contradict each other. The caller has locked mu.
func (v *vouching) agree(c suffrage.Claim) {
	v.contradict(c, false)
	if i := slices.Index(v.row.Unproven, c.Node); i >= 0 {
		v.row.Unproven = slices.Delete(v.row.Unproven, i, i+1)
		v.save()
	}
	if d, self := v.row.Dispute, v.node.cfg.ID; d != nil && (d.Settles(c) || d.Node == c.Node && d.With == self || d.Node == self && d.With == c.Node || v.withdrawn(d, c)) {
		v.settle(c.Node)
	}
}

// withdrawn reports whether the node that noticed a dispute has compared the logs again, and found no contradiction. c is the claim that
// has just arrived. The caller has locked mu.
func (v *vouching) withdrawn(d *suffrage.Dispute, c suffrage.Claim) bool {
	if d.With == "" || d.With == v.node.cfg.ID {
		return d.With != "" && v.row.Contradicts[d.Node] != d.Disk
	}
	if c.Node != d.With {
		h, ok := v.heard[d.With]
		if !ok || time.Since(h.at) >= vouchFresh {
			return false
		}
		c = h.Claim
	}
	return c.Contradicts[d.Node] != d.Disk
}

// settle ends a dispute. The caller has locked mu.
func (v *vouching) settle(by event.NodeID) {
	v.row.Dispute, v.doubted = nil, false
	v.save()
	v.changed()
	v.node.logger.Warn("the logs of the nodes agree again", keyPeer, by)
}

// contradict notes whether another node has committed other events than this one. The caller has locked mu.
func (v *vouching) contradict(c suffrage.Claim, does bool) {
	if disk, known := v.row.Contradicts[c.Node]; does == known && (!does || disk == c.Disk.ID) {
		return
	}
	next := maps.Clone(v.row.Contradicts) // claims that are being sent have the old one
	if next == nil {
		next = map[event.NodeID]string{}
	}
	delete(next, c.Node)
	if does {
		next[c.Node] = c.Disk.ID
	}
	v.row.Contradicts = next
	v.save()
}

// contradicts reports whether another node has committed other events, as far as this one knows.
func (v *vouching) contradicts(id event.NodeID) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.row.Contradicts[id] != ""
}

func (v *vouching) dispute(d *suffrage.Dispute) {
	v.row.Dispute = d
	v.save()
	v.changed()
	v.node.logger.Error("this node accepts no commands, because two nodes have committed different events "+
		"('parley manual operate/disaster-recovery#wrong-disks')", keyWhy, d.Why)
}
