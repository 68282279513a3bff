package raftnode

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/internal/store"
	"parley/raftnode/suffrage"
)

// claim returns the claim of this node. The caller has locked mu.
func (v *vouching) claim() suffrage.Claim {
	n := v.node
	c := suffrage.Claim{Node: n.cfg.ID, Addr: n.cfg.Advertise, Site: n.cfg.Site, Process: v.process, Disk: v.row.Disk, Earned: v.row.Earned, Lost: v.row.Lost,
		Out: v.row.Out, Cut: v.row.Cut, Formation: v.row.Formation, Dispute: v.row.Dispute, Contradicts: v.row.Contradicts, Doubted: v.doubted, Leads: n.leading(), Rally: v.rally,
		Votes: v.confirmed, Recovers: v.plan != nil, Recovered: v.row.Recovered}
	c.Order = v.order
	c.Term, _ = n.stable.GetUint64([]byte(store.TermKey)) // 0 if there is none; damage ends the node elsewhere
	if v.row.Idle {
		vote, err := n.stable.Get([]byte(store.VoteKey))
		c.Idle = (err == nil || store.IsNotFound(err)) && len(vote) == 0
	}
	if !n.cfg.Exists {
		for _, s := range n.cfg.Bootstrap {
			c.Founders = append(c.Founders, s.ID)
		}
	}
	slices.Sort(c.Founders)
	c.Last, c.Written = n.entry(n.cfg.Log.LastIndex())
	if head := n.cfg.Log.Head(); head.Index > 0 {
		c.Mark.Position, c.Mark.Written = n.entry(head.Index)
		c.Mark.Offset = head.Offset
		if head.Offset > 0 {
			c.Mark.Chain = head.Chain.String()
		}
	}
	if v.pool == "" && c.Mark.Offset > 0 {
		if run, err := n.cfg.Log.Read(1, 1); err == nil && len(run) == 1 {
			v.pool, v.born = run[0].Chain.String(), run[0].At
		}
	}
	c.Pool, c.Born = v.pool, v.born
	c.LeftOut = v.leftOut()
	c.Lineage = v.ownLineage() // after the ends of the log, so that it has all recoveries up to them
	if c.LeftOut != nil {
		c.Leads, c.Votes = false, false
	}
	for _, w := range v.past {
		if c.Known.Before(w.Last) {
			c.Known = w.Last
		}
	}
	return c
}

// entry returns the position of the entry at i, and when a leader wrote it. If a truncation has removed it meanwhile, it returns those of
// the last entry before it.
func (n *Node) entry(i event.Index) (suffrage.Position, event.Time) {
	for ; i > 0; i-- {
		if r, err := n.cfg.Log.Outline(i); err == nil {
			return suffrage.Position{Term: r.Term, Index: i}, written(r)
		} else if !errors.Is(err, log.ErrNotFound) {
			break
		}
	}
	return suffrage.Position{}, 0
}

func (n *Node) position(i event.Index) suffrage.Position {
	p, _ := n.entry(i)
	return p
}

// written returns when a leader wrote an entry, or 0 if that is not known. All copies of the entry have the same time.
func written(r log.Record) event.Time {
	if r.AppendedAt.IsZero() {
		return 0
	}
	return event.Time(r.AppendedAt.UnixNano())
}

// judge answers the claim of another node.
func (v *vouching) judge(c suffrage.Claim, caller **process) exchange {
	differs, foreign, same := v.node.compare(c)
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.leftOut() != nil {
		differs = "" // only the recovered pool can tell
	}
	v.bar(c, differs, c.Mark.Index <= v.node.cfg.Log.Head().Index)
	p := v.live[c.Node]
	twin := p != nil && p.name != c.Process && p.conns > 0 && time.Since(p.at) < vouchFresh
	if twin && v.acrossRecovery(p.claim) && !v.acrossRecovery(c) { // the old machine gives way, whichever called first
		twin = false
	}
	if same && !twin {
		v.agree(c)
	}
	mine := v.claim()
	switch {
	case twin:
		return exchange{Claim: mine, Verdict: &suffrage.Verdict{Twin: p.addr}, Notice: v.notice}
	case p == nil || p.name != c.Process:
		p = &process{name: c.Process, addr: c.Addr, since: time.Now()}
		v.live[c.Node] = p
	}
	if *caller == nil {
		*caller = p
		p.conns++
	}
	p.at, p.claim = time.Now(), c
	if v.plan != nil {
		v.plan.heard[c.Node] = heard{suffrage.Heard{Claim: c}, p.at}
	}
	verdict := v.past[c.Node].Judge(c)
	verdict.Differs, verdict.Foreign, verdict.Same = differs, foreign, same
	verdict.Removed = v.node.leading() && v.node.member(c.Node) == nil && samePool(mine, c)
	if why := v.node.usurps(mine, c); why != "" {
		defer v.node.refuse(fmt.Errorf("%w: %s", ErrForeign, why))
	}
	if verdict.Fine() && verdict.Generation == 0 && v.shares(c, p) {
		if w := v.past[c.Node].Learn(c); w != v.past[c.Node] {
			v.past[c.Node], v.pastNews = w, true
		}
	}
	if !c.Earned && c.Out == 0 && v.node.leading() {
		verdict.Out, verdict.Voter = v.node.voteOf(c.Node)
	}
	return v.addReports(exchange{Claim: mine, Verdict: &verdict, Notice: v.notice}, c.Node)
}

// samePool reports whether two nodes can belong to the same pool. A node without events does not know its pool.
func samePool(a, b suffrage.Claim) bool { return a.Pool == "" || b.Pool == "" || a.Pool == b.Pool }

// older reports whether a pool was formed before that of a claim. The older pool wins.
func older(born event.Time, pool string, than suffrage.Claim) bool {
	return born < than.Born || born == than.Born && pool < than.Pool
}

// usurps returns why this node has no right to its pool, or nothing: it was alone with an empty disk and has formed a new one, and now
// a node of the older pool calls it.
func (n *Node) usurps(mine, other suffrage.Claim) string {
	if samePool(mine, other) || older(mine.Born, mine.Pool, other) || len(mine.Formation) != 1 || n.ready.Load() == nil || len(n.raft.GetConfiguration().Configuration().Servers) != 1 {
		return ""
	}
	return fmt.Sprintf("%s belongs to a pool that was formed at %s, and this node has formed another one at %s, because its data directory was empty and no other node had contacted it; "+
		"keep the directory, and start the node with an empty one", other.Node, other.Born, mine.Born)
}

// heed handles what another node's claim says about this node and the pool.
func (v *vouching) heed(c suffrage.Claim) {
	differs, _, same := v.node.compare(c)
	v.mu.Lock()
	defer v.mu.Unlock()
	if c.Rally != nil {
		v.appeals[c.Addr] = appeal{c.Rally, time.Now()}
	}
	if v.acrossRecovery(c) {
		v.bar(c, "", true) // mayExchange decides
		return
	}
	v.bar(c, differs, c.Mark.Index <= v.node.cfg.Log.Head().Index)
	self := v.node.cfg.ID
	// A node that does not belong to the pool cannot stop it, unless it leads another one. Adding it does not change
	// that, as long as it has its old disk.
	stranger := !c.Leads && (v.outside(c.Node) || v.unproven(c.Node))
	// Only the node with the longer log can tell.
	if disk := c.Contradicts[self]; !same && differs == "" && disk != "" && disk == v.row.Disk.ID {
		differs = fmt.Sprintf("%s says that it and %s have committed different events", c.Node, self)
	}
	switch disk := v.row.Contradicts[c.Node]; {
	case same:
		differs = ""
		v.agree(c)
	case differs != "":
		if stranger && disk != c.Disk.ID {
			v.node.logger.Warn("a node has accepted messages that the pool does not have. Keep its data directory, and start it with an empty one", keyPeer, c.Node)
		}
		v.contradict(c, true)
	case disk != "" && disk != c.Disk.ID:
		v.contradict(c, false)
	}
	switch d := v.row.Dispute; {
	case differs != "" && !stranger && v.disputed() == nil:
		v.dispute(&suffrage.Dispute{Node: c.Node, Disk: c.Disk.ID, With: self, WithDisk: v.row.Disk.ID, Why: differs,
			Outside: v.outside(c.Node), Screened: true})
	case d == nil && !stranger && v.concerns(c):
		v.dispute(c.Dispute)
	case differs == "" && d != nil && (d.Settles(c) || v.withdrawn(d, c)): // the operator has replaced a directory
		v.settle(c.Node)
	}
}

// added notes which nodes a membership has added to the pool. Each can come with an old disk that has other events. After a restart,
// Raft applies memberships again that this node knows already.
func (v *vouching) added(at event.Index, ids []event.NodeID) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if at <= v.row.Members {
		return
	}
	v.row.Members = at
	for _, id := range ids {
		if id != v.node.cfg.ID && !slices.Contains(v.row.Unproven, id) {
			v.row.Unproven = append(v.row.Unproven, id)
		}
	}
	v.save()
}

// unproven reports whether a node was added to the pool, and has had no log that continues the pool's since then. The caller has locked mu.
func (v *vouching) unproven(id event.NodeID) bool {
	m := v.node.fsm.membership() // the node may belong to a newer one that is not committed yet
	return slices.Contains(v.row.Unproven, id) || m.index > 0 && !m.has(id)
}

// changed wakes all goroutines that wait for a change of the standing.
func (v *vouching) changed() {
	close(v.wake)
	v.wake = make(chan struct{})
}

// hear handles the answer of another node.
func (v *vouching) hear(from event.NodeID, h suffrage.Heard) {
	v.mu.Lock()
	defer v.mu.Unlock()
	before := v.heard[from]
	switch {
	case !h.Claim.Empty():
		v.noteGone(from, false)
	case before.Claim.Process != "" && before.Claim.Process != h.Claim.Process && time.Since(before.at) < vouchFresh:
		v.noteGone(from, true) // it has started again with an empty disk before it was missed
	}
	v.heard[from] = heard{h, time.Now()}
	v.bar(h.Claim, h.Verdict.Differs, h.Claim.Mark.Index >= v.node.cfg.Log.Head().Index)
	if v.plan != nil {
		v.plan.heard[from] = v.heard[from]
	}
	if v.alone() { // the other node is no member: it does not judge this one
		return
	}
	verdict, changed := h.Verdict, false
	switch {
	case verdict.Twin != "":
		if v.twinSince.IsZero() {
			v.twinSince = time.Now()
		} else if time.Since(v.twinSince) > twinPatience {
			v.node.refuse(fmt.Errorf("%w: %s gets requests from this one and from the one at %s; stop one of the two, and give each node its own name and directory",
				ErrTwin, from, verdict.Twin))
		}
		return
	case verdict.Foreign != "":
		v.node.refuse(fmt.Errorf("%w: %s; keep the directory, and start the node with an empty one", ErrForeign, verdict.Foreign))
		return
	case verdict.Differs != "" && h.Claim.Leads && !v.node.leading():
		v.node.refuse(fmt.Errorf("%w: %s. If a node has a wrong disk, such as an old copy, stop it and put the right one back. If none has, keep this data directory: "+
			"it may have the only copy of accepted messages. To go on with the pool's log, move the directory to another place and start the node with an empty one. "+
			"To go on with this node's log, stop the other nodes and run 'parley pool recover' on this directory", ErrDisputed, verdict.Differs))
		return
	case verdict.Same:
		v.agree(h.Claim)
	}
	v.twinSince = time.Time{}
	if h.Claim.Leads && verdict.Removed != v.row.Removed && samePool(v.claim(), h.Claim) {
		changed = true
		if v.row.Removed = verdict.Removed; v.row.Removed {
			v.confirmed = false
			v.node.logger.Warn(v.unadded(), keyNode, v.node.cfg.ID)
		}
	}
	if (v.row.Contradicts[from] == h.Claim.Disk.ID || verdict.Differs != "") && v.node.cfg.Log.Head().Offset > 0 {
		v.doubted = v.doubted || verdict.Behind != "" // that node remembers another history, in which this one has promised other things
	} else if verdict.Behind != "" && v.row.Earned {
		v.lose(fmt.Sprintf("%s says that %s", from, verdict.Behind))
		changed = true
		if v.node.leading() {
			defer v.node.refuse(fmt.Errorf("%w: %s says that %s", ErrShortLog, from, verdict.Behind))
		}
	}
	if !v.row.Earned && verdict.Generation > v.row.Disk.Generation {
		v.row.Disk.Generation, changed = verdict.Generation, true
	}
	if !v.row.Earned && v.row.Out == 0 && (verdict.Out > 0 || verdict.Voter && !v.row.Lost) {
		v.row.Out, v.row.Lost, changed = verdict.Out, v.row.Lost || verdict.Voter, true
	}
	if changed {
		v.save()
	}
}
