package raftnode

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/suffrage"
)

// Errors that end a node because of its data directory. The directory is not changed.
var (
	// ErrTwin says that another process runs with the name of this node.
	ErrTwin = errors.New("another process runs with the name of this node")
	// ErrForeign says that the data directory belongs to another node or another pool.
	ErrForeign = errors.New("the data directory belongs to another node or pool")
	// ErrDisputed says that this node and its pool have committed different events.
	ErrDisputed = errors.New("this node has committed other events than its pool")
)

const (
	vouchEvery    = time.Second            // between two claims, after the vote is confirmed
	vouchSoon     = 100 * time.Millisecond // the same before that
	vouchTimeout  = 2 * time.Second        // limit for one exchange
	vouchFresh    = 4 * time.Second        // how long an answer counts
	vouchPatience = time.Second            // how long to wait for all nodes before a majority is enough
	callPatience  = 4 * time.Second        // within this time each running node calls one that has started: vouchEvery, and a lost packet
	twinPatience  = 15 * time.Second       // a process that has ended may seem alive for some seconds
	strandedAfter = 3 * time.Second        // how long the pool may need to find a leader by itself
	maxClaim      = 1 << 20
)

// vouching exchanges claims with the other nodes, judges their claims, and prevents this node from voting until its
// vote is earned.
type vouching struct {
	node    *Node
	process string
	started time.Time
	pauses  pauses

	mu        sync.Mutex
	row       standing
	past      map[event.NodeID]suffrage.Record
	pastNews  bool // past has changes that are not stored yet
	heard     map[event.NodeID]heard
	tried     map[event.NodeID]bool
	live      map[event.NodeID]*process
	calls     map[event.NodeID]context.CancelFunc
	calling   sync.WaitGroup
	confirmed bool
	led       bool      // this process has known a leader
	doubted   bool      // a node with other committed events says that the disk of this one is an older copy
	stranded  time.Time // since when the pool cannot continue without the operator; zero: it can
	twinSince time.Time
	rally     *suffrage.Rally   // the rally of this node, while it has one
	rallied   *suffrage.Rally   // the last rally of this node
	rallyEnds time.Time         // until then it can bring votes
	appeals   map[string]appeal // rallies of others, by their address
	ended     bool              // the node is stopping
	inbound   map[net.Conn]struct{}
	notice    json.RawMessage                  // see Tell
	told      map[event.NodeID]json.RawMessage // notices of other nodes
	callers   map[event.NodeID]callers         // see whoCalls
	lists     map[event.NodeID][]event.NodeID  // memberships of other nodes
	untrusted map[event.NodeID]string          // see Presence.Certificate
	wake      chan struct{}                    // closed when the standing of a node has changed
	plan      *recoveryPlan                    // a recovery that is not decided yet; nil: none
	pool      string
	born      event.Time
}

type heard struct {
	suffrage.Heard
	at time.Time
}

// appeal is the rally of another node.
type appeal struct {
	rally *suffrage.Rally
	at    time.Time
}

func newVouching(n *Node) *vouching {
	return &vouching{node: n, process: newName(), started: time.Now(), past: map[event.NodeID]suffrage.Record{}, heard: map[event.NodeID]heard{},
		tried: map[event.NodeID]bool{}, live: map[event.NodeID]*process{}, calls: map[event.NodeID]context.CancelFunc{},
		appeals: map[string]appeal{}, inbound: map[net.Conn]struct{}{}, told: map[event.NodeID]json.RawMessage{}, wake: make(chan struct{}),
		lists: map[event.NodeID][]event.NodeID{}, untrusted: map[event.NodeID]string{}, callers: map[event.NodeID]callers{}}
}

// load reads what this node knows about its own vote. kept is the result of the check of the log, nil if the log has
// everything that was promised.
func (v *vouching) load(place string, kept error) error {
	n := v.node
	known, err := n.stable.readRow(standingKey, &v.row)
	if err != nil {
		return err
	}
	if _, err := n.stable.readRow(pastKey, &v.past); err != nil {
		return err
	}
	if known && v.row.Version > standingVersion {
		return fmt.Errorf("read %s: version %d, this program knows %d: %w", standingKey, v.row.Version, standingVersion, log.ErrVersion)
	}
	if known && v.row.Node != n.cfg.ID {
		return fmt.Errorf("%w: it belongs to node %s, and this is node %s; give each node its own directory", ErrForeign, v.row.Node, n.cfg.ID)
	}
	if !known {
		used, err := n.used()
		if err != nil {
			return err
		}
		// A directory of a version without standings keeps its vote.
		v.row = standing{Node: n.cfg.ID, Disk: suffrage.Disk{ID: newName(), Generation: 1}, Earned: used}
	}
	v.row.Version = standingVersion
	v.row.Disk.Starts++
	p := recoveryPlan{heard: map[event.NodeID]heard{}}
	if _, err := n.stable.readRow(planKey, &p); err != nil {
		return err
	}
	if len(p.Members) > 0 {
		v.plan = &p
	}
	switch {
	case kept != nil:
		if len(v.elsewhere()) == 0 || v.plan != nil {
			return kept
		}
		v.lose(kept.Error())
	case !v.row.copied(place) || len(v.elsewhere()) == 0:
	case !v.row.Ended:
		v.lose("the data directory is a copy, made while the node was running or after a crash")
	default:
		v.row.Copied = true
	}
	v.row.Place, v.row.Ended = place, false
	return n.stable.writeRow(standingKey, v.row)
}

// used reports whether the directory has been part of a pool.
func (n *Node) used() (bool, error) {
	if n.cfg.Log.LastIndex() > 0 {
		return true, nil
	}
	_, err := n.stable.Get([]byte(raftVoteKey))
	if isNotFound(err) {
		return false, nil
	}
	return err == nil, err
}

// lose takes the vote of this node. The caller has locked mu, or is the only one that knows v.
func (v *vouching) lose(why string) {
	had := v.row.Earned
	v.row.lose()
	v.row.Idle = !v.confirmed
	if err := v.node.stable.write([]byte(raftVoteKey), nil); err != nil { // an old vote must not be used again
		return // the failed write ends the node
	}
	v.confirmed = false
	if had {
		why, _, _ = strings.Cut(why, keepData) // the node mends itself
		v.node.logger.Warn("this node does not vote until it has caught up with the others: "+why, keyNode, v.node.cfg.ID)
	}
}

// meet waits until the other nodes have judged this node's log, or do not answer in time.
func (v *vouching) meet() error {
	for {
		v.mu.Lock()
		done := time.Since(v.started) > vouchPatience
		if !done {
			done = true
			for id := range v.elsewhere() {
				done = done && v.tried[id]
			}
		}
		v.mu.Unlock()
		if err := v.node.refusal.Load(); err != nil {
			return *err
		}
		if done {
			return nil
		}
		time.Sleep(5 * time.Millisecond)
	}
}

// end records that the node stopped in order: copies of the directory that are made from now on are complete.
func (v *vouching) end() error {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.row.Ended = true
	return errors.Join(v.node.stable.writeRow(standingKey, v.row), v.node.stable.writeRow(pastKey, v.past))
}

// cut records that a leader replaces the end of the log. at is the position of the last entry.
func (v *vouching) cut(at suffrage.Position) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.row.Cut.Before(at) {
		return nil
	}
	v.row.Cut = at
	return v.node.stable.writeRow(standingKey, v.row)
}

// outside reports whether a node is known not to be a member.
func (v *vouching) outside(id event.NodeID) bool {
	return v.node.ready.Load() != nil && v.node.member(id) == nil
}

func (v *vouching) save() {
	if err := v.node.stable.writeRow(standingKey, v.row); err != nil && v.node.ctx.Err() == nil {
		v.node.logger.Error("could not store whether this node may vote", keyError, err)
	}
}

// elsewhere returns the known addresses of the other nodes.
func (v *vouching) elsewhere() map[event.NodeID]string {
	out := map[event.NodeID]string{}
	if r := v.node.ready.Load(); r != nil {
		for _, s := range r.GetConfiguration().Configuration().Servers {
			out[event.NodeID(s.ID)] = string(s.Address)
		}
		if v.alone() { // an earlier member may have been recovered too, and not have answered
			for id, w := range v.past {
				out[id] = w.Addr
			}
		}
	}
	if len(out) == 0 {
		for id, w := range v.past {
			out[id] = w.Addr
		}
		for _, s := range v.node.cfg.Bootstrap {
			out[s.ID] = s.Addr
		}
		if v.plan != nil {
			for _, s := range v.plan.Members {
				out[s.ID] = s.Addr
			}
		}
	}
	delete(out, v.node.cfg.ID)
	return out
}

// alone reports whether this node has continued the pool alone, and no node was added since.
func (v *vouching) alone() bool {
	return v.row.Recovered.Index > 0 && !v.row.Joined && v.node.ready.Load() != nil && len(v.node.raft.GetConfiguration().Configuration().Servers) == 1
}

// claim returns the claim of this node. The caller has locked mu.
func (v *vouching) claim() suffrage.Claim {
	n := v.node
	c := suffrage.Claim{Node: n.cfg.ID, Addr: n.cfg.Advertise, Site: n.cfg.Site, Process: v.process, Disk: v.row.Disk, Earned: v.row.Earned, Lost: v.row.Lost,
		Out: v.row.Out, Cut: v.row.Cut, Formation: v.row.Formation, Dispute: v.row.Dispute, Contradicts: v.row.Contradicts, Doubted: v.doubted, Leads: n.leading(), Rally: v.rally,
		Votes: v.confirmed, Recovers: v.plan != nil, Recovered: v.row.Recovered, Joined: v.row.Joined}
	c.Term, _ = n.stable.GetUint64([]byte(raftTermKey)) // 0 if there is none; damage ends the node elsewhere
	if v.row.Idle {
		vote, err := n.stable.Get([]byte(raftVoteKey))
		c.Idle = (err == nil || isNotFound(err)) && len(vote) == 0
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
	v.bar(c, differs, c.Mark.Index <= v.node.cfg.Log.Head().Index)
	p := v.live[c.Node]
	twin := p != nil && p.name != c.Process && p.conns > 0 && time.Since(p.at) < vouchFresh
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
	return exchange{Claim: mine, Verdict: &verdict, Notice: v.notice, Seen: v.seen()}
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
	v.bar(c, differs, c.Mark.Index <= v.node.cfg.Log.Head().Index)
	if c.Rally != nil {
		v.appeals[c.Addr] = appeal{c.Rally, time.Now()}
	}
	self, left := v.node.cfg.ID, v.left(c)
	// A node that does not belong to the pool, for example after a recovery without it, cannot stop the pool. Adding it does not change
	// that, as long as it has its old disk.
	stranger := !c.Leads && (v.outside(c.Node) || v.unproven(c.Node))
	if disk := c.Contradicts[self]; !same && !left && differs == "" && disk != "" && disk == v.row.Disk.ID { // only the node with the longer log can tell
		differs = fmt.Sprintf("%s says that it and %s have committed different events", c.Node, self)
	}
	switch disk := v.row.Contradicts[c.Node]; {
	case same || left:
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
		v.dispute(&suffrage.Dispute{Node: c.Node, Disk: c.Disk.ID, With: self, WithDisk: v.row.Disk.ID, Why: differs, Outside: v.outside(c.Node)})
	case d == nil && !left && !stranger && v.concerns(c):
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
	case h.Old || !h.Claim.Empty():
		v.noteGone(from, false)
	case before.Claim.Process != "" && before.Claim.Process != h.Claim.Process && time.Since(before.at) < vouchFresh:
		v.noteGone(from, true) // it has started again with an empty disk before it was missed
	}
	v.heard[from] = heard{h, time.Now()}
	if !h.Old {
		v.bar(h.Claim, h.Verdict.Differs, h.Claim.Mark.Index >= v.node.cfg.Log.Head().Index)
	}
	if v.plan != nil && !h.Old {
		v.plan.heard[from] = v.heard[from]
	}
	if v.alone() { // the other node is no member: it does not judge this one
		return
	}
	verdict, changed, left := h.Verdict, false, v.left(h.Claim)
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
	case verdict.Differs != "" && h.Claim.Leads && !v.node.leading() && !left:
		v.node.refuse(fmt.Errorf("%w: %s. If a node has a wrong disk, such as an old copy, stop it and put the right one back. If none has, keep this data directory: "+
			"it may have the only copy of accepted messages. To go on with the pool's log, move the directory to another place and start the node with an empty one. "+
			"To go on with this node's log, stop the other nodes and run 'parley pool recover' on this directory", ErrDisputed, verdict.Differs))
		return
	case verdict.Same:
		v.agree(h.Claim)
	}
	v.twinSince = time.Time{}
	if !left && h.Claim.Leads && verdict.Removed != v.row.Removed && samePool(v.claim(), h.Claim) {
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
		case disks != nil:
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
	if _, leader := r.LeaderWithID(); leader != "" {
		v.stranded, v.led = time.Time{}, true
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
		"If they are lost for good, or are back and other disks have voted in their place, stop all nodes, and run 'parley pool recover' on exactly one of those that are left (docs/runbook.md, A lost majority)", event.And(lost))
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
	return v.confirmed
}
