package raftnode

import (
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/internal/lineage"
	"parley/raftnode/internal/store"
	"parley/raftnode/suffrage"
)

var (
	recoveryKey = []byte("parley.recovery")
	planKey     = []byte("parley.recovery-plan")
)

// recoveryTerms is added to the term by a recovery, so that no term of the lost nodes is used again.
const recoveryTerms = lineage.SkippedTerms

// recoverWithin is the limit for one write of a recovery.
const recoverWithin = 30 * time.Second

// recoveryPlan is a recovery that the operator has ordered. The node carries it out at its next start, after it has asked the others.
type recoveryPlan struct {
	Members []Server            `json:"members,omitempty"` // of the pool before the recovery; empty: there is no plan
	Event   event.PoolRecovered `json:"event"`
	Decided bool                `json:"decided,omitempty"` // nothing spoke against it

	Survivors []event.NodeID `json:"survivors,omitempty"` // stay in the pool, as standbys unless Event.Kept has them
	Expires   time.Time      `json:"expires,omitzero"`    // a later start drops the plan; zero: never

	heard map[event.NodeID]heard // the last claim of each node that answers or calls
}

// RecoverWithSurvivors tells a stopped node to continue the pool with the voters r.Kept, and with further survivors as
// standbys. members are all members of the pool. The log of the node must have everything that the logs of the voters
// and survivors have. l is open for writing. If expires is not zero, the node must start before that time.
//
// The node does it when it starts, unless another node shows that the pool goes on: see recoverPool. Until then nothing
// is changed but a row that says so. The pool records r as soon as it has a leader.
func RecoverWithSurvivors(
	dir string, l *log.Log, members []Server, r event.PoolRecovered, survivors []event.NodeID, expires time.Time,
) (err error) {
	inner, err := store.OpenBolt(filepath.Join(dir, "raft.db"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, inner.Close()) }()
	return storePlan(l, inner, recoveryPlan{Members: members, Event: r, Survivors: survivors, Expires: expires})
}

// RecoverStable is RecoverWithSurvivors for a node with another store than raft.db (Config.Stable).
func RecoverStable(l *log.Log, inner raft.StableStore, members []Server, r event.PoolRecovered) error {
	return storePlan(l, inner, recoveryPlan{Members: members, Event: r})
}

func storePlan(l *log.Log, inner raft.StableStore, p recoveryPlan) error {
	if err := checkBootstrap(p.kept()); err != nil {
		return err
	}
	var failure error
	fatal := func(err error) { failure = errors.Join(failure, err) }
	s := &store.LogStore{Log: l, Stable: store.NewStableStore(inner, recoverWithin, fatal), Deadline: recoverWithin, Fatal: fatal}
	promised, err := s.Stable.Promise()
	if err == nil {
		err = s.CheckPromise(promised)
	}
	if err != nil {
		return err
	}
	return errors.Join(s.Stable.WriteRow(planKey, p), failure)
}

// kept returns the members of the recovered pool.
func (p recoveryPlan) kept() (out []Server) {
	for _, m := range p.Members {
		if votes := slices.Contains(p.Event.Kept, m.ID); votes || slices.Contains(p.Survivors, m.ID) {
			out = append(out, Server{ID: m.ID, Addr: m.Addr, Standby: !votes})
		}
	}
	return out
}

// recoverPool carries out the plan of the operator, or drops it. It returns at once if there is none. It is called before Raft
// starts. The node asks the others for a moment, because the operator may be wrong: the pool may be alive, or may have been
// recovered on another node too.
//
// Two nodes with a plan never both carry it out if they reach each other. A node answers a claim and stores it while it has locked
// mu. So a node with a plan knows of every node that has heard of the plan, before it decides.
func (n *Node) recoverPool() error {
	v := n.vouch
	if v.plan == nil {
		return nil
	}
	n.logger.Info("before this node continues the pool alone, it checks whether other nodes are running")
	for ; ; time.Sleep(20 * time.Millisecond) {
		if err := n.refusal.Load(); err != nil {
			return *err
		}
		v.mu.Lock()
		view, p := v.planView(), v.plan
		why, wait := view.Revived(func(p suffrage.Position) bool { return n.has(p, 0) })
		if !p.Expires.IsZero() && time.Now().After(p.Expires) {
			why = "the recovery was ordered too long ago"
		}
		switch {
		case why != "":
			v.plan = nil
			v.mu.Unlock()
			n.logger.Warn("this node does not continue the pool alone, and nothing was changed: " + why)
			return n.stable.WriteRow(planKey, recoveryPlan{})
		case !wait && time.Since(v.started) >= callPatience:
			at, err := n.recoveryEntry()
			v.plan, v.row.Recovered = nil, at // claims say so from now on
			v.mu.Unlock()
			p.Decided = true
			if err = errors.Join(err, n.stable.WriteRow(planKey, p)); err != nil {
				return err
			}
			return n.carryOut(*p)
		}
		v.mu.Unlock()
	}
}

// planView returns what the node knows about the others before it carries out its plan. The caller has locked mu.
func (v *vouching) planView() suffrage.View {
	view := suffrage.View{Self: v.claim(), Heard: map[event.NodeID]suffrage.Heard{}}
	view.Self.Votes = v.row.Earned && !v.row.Removed
	for id, h := range v.plan.heard {
		if time.Since(h.at) < vouchFresh {
			view.Heard[id] = h.Heard
		}
	}
	for _, m := range v.plan.Members {
		if !m.Standby {
			view.Voters = append(view.Voters, m.ID)
		}
	}
	return view
}

// has reports whether the log has the entry that a leader wrote at the given time, or at any time if that is 0.
func (n *Node) has(p suffrage.Position, when event.Time) bool {
	r, err := n.cfg.Log.Outline(p.Index)
	return err == nil && r.Term == p.Term && (when == 0 || written(r) == 0 || written(r) == when)
}

// recoveryEntry returns the position of the entry that a recovery adds to the log.
func (n *Node) recoveryEntry() (suffrage.Position, error) {
	term, err := n.stable.GetUint64([]byte(store.TermKey))
	if store.IsNotFound(err) {
		err = nil
	}
	return suffrage.Position{Term: term + recoveryTerms, Index: n.cfg.Log.LastIndex() + 1}, err
}

// carryOut makes the nodes that the plan names the only members of the pool. After a crash it is repeated at the next start.
func (n *Node) carryOut(p recoveryPlan) error {
	at, err := n.recoveryEntry()
	if err != nil {
		return err
	}
	conf := (&Node{cfg: Config{Bootstrap: p.kept()}}).founders()
	entry := &raft.Log{Index: uint64(at.Index), Term: at.Term, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(conf)}
	if err := errors.Join(n.stable.WriteRow(recoveryKey, p.Event),
		n.stable.SetUint64([]byte(store.TermKey), at.Term),
		n.store.StoreLogs([]*raft.Log{entry})); err != nil {
		return err
	}
	v := n.vouch
	v.mu.Lock()
	row := &v.row // the directory may be a copy; the operator is responsible for choosing it
	row.Dispute, row.Contradicts, row.Earned, row.Lost, row.Removed, row.Copied, row.Recovered, row.Joined = nil, nil, true, false, false, false, at, false
	err = n.stable.WriteRow(standingKey, row)
	v.mu.Unlock()
	return errors.Join(err, n.stable.WriteRow(planKey, recoveryPlan{}))
}

// Recovery returns the recovery that the pool has not recorded yet, or nil.
func (n *Node) Recovery() (*event.PoolRecovered, error) {
	var r event.PoolRecovered
	ok, err := n.stable.ReadRow(recoveryKey, &r)
	if err != nil || !ok || len(r.Kept) == 0 {
		return nil, err
	}
	return &r, nil
}

// Recovered says that the pool has recorded the recovery.
func (n *Node) Recovered() error { return n.stable.WriteRow(recoveryKey, event.PoolRecovered{}) }

// noteRally stores that nodes without their disks have helped to elect this node.
func (n *Node) noteRally(r *suffrage.Rally) error {
	e := event.PoolRecovered{Lost: r.Lost, After: n.cfg.Log.LastTime(),
		Reason: "all voters came back, and so many without their disks that the others are no majority"}
	for _, id := range n.voters() {
		if !slices.Contains(r.Lost, id) {
			e.Kept = append(e.Kept, id)
		}
	}
	return n.stable.WriteRow(recoveryKey, e)
}
