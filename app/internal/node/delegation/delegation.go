// Package delegation moves work that needs something outside the pool, such as backups, away from a node that cannot
// reach it.
//
// One node, the performer, does the work of a duty. That is the leader, unless it has named a delegate in its notice to
// the other nodes. A delegate keeps the duty until it is stalled, drained, cut off or gone, or the leadership changes.
// Nothing is stored.
//
// Two nodes can work at once for a moment, as at a change of the leader, so a duty must be safe under that.
package delegation

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/base/panics"
	"parley/log/event"
)

// Duty is work that can move. Only Probe may block.
type Duty struct {
	// Stalled reports whether the work fails on this node. Probes then decide whether the node is the cause.
	Stalled func() bool
	// Needs returns what the next performer must find. It is nil if every destination that answers is the right one.
	Needs func() Destination
	// Probe tests whether this node could do the work.
	Probe func(context.Context) (Destination, error)
}

// Destination is what a node finds at the other end of a duty. The offset tells it from an old copy at a mount point.
type Destination struct {
	Name   string       `json:"name,omitempty"`
	Offset event.Offset `json:"offset,omitempty"` // of the audit log, as the pool has noted it in the destination
}

func (w Destination) covers(needed Destination) bool {
	return w.Name == needed.Name && w.Offset >= needed.Offset
}

// Pool is what a Board needs to know of the nodes.
type Pool interface {
	// Leader returns "" if this node knows none.
	Leader() event.NodeID
	// TellDuties sends this node's notice, and DutiesOfOthers returns those of the other nodes that answer. settled is
	// false while they may not have had the time.
	TellDuties(json.RawMessage)
	DutiesOfOthers() (notices map[event.NodeID]json.RawMessage, settled bool)
	IsDrained(event.NodeID) bool
	// IsCutOff reports whether another node says that it reaches no leader.
	IsCutOff(event.NodeID) bool
}

// Board knows who performs each duty. Set the exported fields before its first use.
type Board struct {
	Node   event.NodeID
	Pool   Pool
	Duties map[string]Duty // by the name of the job
	Logger *slog.Logger

	mu        panics.Mutex
	leader    event.NodeID            // that has named the delegates
	delegates map[string]event.NodeID // by duty

	// Only the job uses these.
	assignments map[string]assignment // while this node leads
	probes      map[string]*probe     // the last of each duty
}

// probe runs in the background, because a destination may hang.
type probe struct {
	done   chan struct{}
	result probeResult // set before done is closed
}

// Performer returns the node that does the work of a duty, or "" if this node knows no leader.
func (b *Board) Performer(duty string) event.NodeID {
	leader := b.Pool.Leader()
	b.mu.Lock()
	defer b.mu.Unlock()
	if leader != b.leader {
		return leader
	}
	return cmp.Or(b.delegates[duty], leader)
}

// Performs returns a function for jobs.Job.Assigned.
func (b *Board) Performs(duty string) func() bool {
	return func() bool { return b.Performer(duty) == b.Node }
}

// Job returns the job that follows the leader's notice, and on the leader chooses the performers.
func (b *Board) Job() jobs.Job {
	return jobs.Job{Name: "delegation", Does: "moves backups and directory syncs to a node that can make them",
		Every: time.Second, Outside: true, Run: b.update}
}

func (b *Board) update(ctx context.Context) error {
	leader := b.Pool.Leader()
	others, settled := b.statusesOfOthers()
	if leader != b.Node || b.assignments == nil {
		b.assignments = map[string]assignment{}
	}
	own, delegates := map[string]status{}, map[string]event.NodeID{}
	for name, duty := range b.Duties {
		mine, leaders := b.ownStatus(name, duty), others[leader][name]
		if leader == b.Node {
			a := b.assignments[name]
			if settled {
				a.advance(leader, b.peers(name, mine, others), time.Now())
			}
			b.assignments[name] = a
			mine.Delegate, mine.Round = a.delegate, a.search.round
			leaders = mine
		}
		b.startProbe(ctx, name, leaders.Round)
		own[name], delegates[name] = mine, leaders.Delegate
	}
	b.noteDelegates(leader, delegates)
	notice, err := json.Marshal(own)
	if err == nil {
		b.Pool.TellDuties(notice)
	}
	return err
}

// statusesOfOthers returns the statuses by node and duty.
func (b *Board) statusesOfOthers() (all map[event.NodeID]map[string]status, settled bool) {
	notices, settled := b.Pool.DutiesOfOthers()
	all = map[event.NodeID]map[string]status{}
	for id, notice := range notices {
		var statuses map[string]status
		if json.Unmarshal(notice, &statuses) == nil {
			all[id] = statuses
		}
	}
	return all, settled
}

// peers leaves out nodes that are cut off: they answer and reach the destination, but cannot record their work.
func (b *Board) peers(duty string, own status, others map[event.NodeID]map[string]status) map[event.NodeID]peer {
	nodes := map[event.NodeID]peer{b.Node: {own, b.Pool.IsDrained(b.Node)}}
	for id, statuses := range others {
		if told, takesPart := statuses[duty]; takesPart && !b.Pool.IsCutOff(id) {
			nodes[id] = peer{told, b.Pool.IsDrained(id)}
		}
	}
	return nodes
}

func (b *Board) ownStatus(name string, duty Duty) (s status) {
	if b.Performer(name) == b.Node {
		s.Stalled = duty.Stalled()
		if duty.Needs != nil && (s.Stalled || b.Pool.IsDrained(b.Node)) {
			s.Needs = duty.Needs()
		}
	}
	if p := b.probes[name]; p != nil && p.hasEnded() {
		s.Probed = p.result
	}
	return s
}

// startProbe answers a round, unless this node has done so, or its last probe still hangs.
func (b *Board) startProbe(ctx context.Context, duty string, round int64) {
	if last := b.probes[duty]; round == 0 || last != nil && (!last.hasEnded() || last.result.Round == round) {
		return
	}
	p := &probe{done: make(chan struct{}), result: probeResult{Round: round}}
	if b.probes == nil {
		b.probes = map[string]*probe{}
	}
	b.probes[duty] = p
	go func() {
		defer close(p.done)
		ctx, cancel := context.WithTimeout(ctx, probeWithin)
		defer cancel()
		err := panics.From(ctx).Contain(panics.Place{Kind: panics.Job, Name: duty}, func() (err error) {
			p.result.Found, err = b.Duties[duty].Probe(ctx)
			return err
		})
		p.result.Reached = err == nil
	}()
}

func (p *probe) hasEnded() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

func (b *Board) noteDelegates(leader event.NodeID, delegates map[string]event.NodeID) {
	b.mu.Lock()
	before, leaderBefore := b.delegates, b.leader
	b.leader, b.delegates = leader, delegates
	b.mu.Unlock()
	for duty, delegate := range delegates {
		if leader == b.Node && leader == leaderBefore && delegate != before[duty] {
			b.Logger.Info("a job moves, because its node cannot reach the destination, is drained, cut off or gone",
				"job", duty, "from", cmp.Or(before[duty], leader), "to", cmp.Or(delegate, leader))
		}
	}
}
