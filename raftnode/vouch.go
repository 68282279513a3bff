package raftnode

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"parley/log"
	"parley/log/event"
	"parley/raftnode/internal/lineage"
	"parley/raftnode/internal/store"
	"parley/raftnode/suffrage"
)

// Errors that end a node because of its data directory. The directory is not changed.
var (
	// ErrTwin says that another process runs with the name of this node.
	ErrTwin = errors.New("another process runs with the name of this node")
	// ErrForeign says that the data directory belongs to another node or another pool.
	ErrForeign = errors.New("the data directory belongs to another node or pool")
	// ErrDisputed says that this node and its pool have committed different events.
	ErrDisputed = store.ErrDisputed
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
	reports   map[event.NodeID]directReport    // see whoCalls
	relayed   map[event.NodeID]report          // reports that other nodes have passed on
	lists     map[event.NodeID][]event.NodeID  // memberships of other nodes
	untrusted map[event.NodeID]string          // see Presence.Certificate
	wake      chan struct{}                    // closed when the standing of a node has changed
	plan      *recoveryPlan                    // a recovery that is not decided yet; nil: none
	order     string                           // see Node.AnnounceOrder
	pool      string
	born      event.Time

	recoveries lineage.Cache
	latest     map[event.NodeID]latestClaim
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
		lists: map[event.NodeID][]event.NodeID{}, untrusted: map[event.NodeID]string{},
		latest:  map[event.NodeID]latestClaim{},
		reports: map[event.NodeID]directReport{}, relayed: map[event.NodeID]report{}}
}

// load reads what this node knows about its own vote. kept is the result of the check of the log, nil if the log has
// everything that was promised.
func (v *vouching) load(place string, kept error) error {
	n := v.node
	known, err := n.stable.ReadRow(standingKey, &v.row)
	if err != nil {
		return err
	}
	if _, err := n.stable.ReadRow(pastKey, &v.past); err != nil {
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
	if _, err := n.stable.ReadRow(planKey, &p); err != nil {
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
		why := kept.Error()
		if broken, ok := errors.AsType[*store.PromiseError](kept); ok {
			why = broken.Finding // without the advice: the node mends itself
		}
		v.lose(why)
	case !v.row.copied(place) || len(v.elsewhere()) == 0:
	case !v.row.Ended:
		v.lose("the data directory is a copy, made while the node was running or after a crash")
	default:
		v.row.Copied = true
	}
	v.row.Place, v.row.Ended = place, false
	v.publishLeftOut()
	return n.stable.WriteRow(standingKey, v.row)
}

// used reports whether the directory has been part of a pool.
func (n *Node) used() (bool, error) {
	if n.cfg.Log.LastIndex() > 0 {
		return true, nil
	}
	_, err := n.stable.Get([]byte(store.VoteKey))
	if store.IsNotFound(err) {
		return false, nil
	}
	return err == nil, err
}

// lose takes the vote of this node. The caller has locked mu, or is the only one that knows v.
func (v *vouching) lose(why string) {
	had := v.row.Earned
	v.row.lose()
	v.row.Idle = !v.confirmed
	// An old vote must not be used again.
	if err := v.node.stable.WriteDirectly([]byte(store.VoteKey), nil); err != nil {
		return // the failed write ends the node
	}
	v.confirmed = false
	if had {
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
	return errors.Join(v.node.stable.WriteRow(standingKey, v.row), v.node.stable.WriteRow(pastKey, v.past))
}

// cut records that a leader replaces the end of the log. at is the position of the last entry.
func (v *vouching) cut(at suffrage.Position) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.row.Cut.Before(at) {
		return nil
	}
	v.row.Cut = at
	return v.node.stable.WriteRow(standingKey, v.row)
}

// outside reports whether a node is known not to be a member.
func (v *vouching) outside(id event.NodeID) bool {
	return v.node.ready.Load() != nil && v.node.member(id) == nil
}

func (v *vouching) save() {
	if err := v.node.stable.WriteRow(standingKey, v.row); err != nil && v.node.ctx.Err() == nil {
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
