// Package compare compares the log, the room state and the verifiable index of a node with those of the others. A node
// that differs from most of them goes into quarantine.
package compare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/app/internal/node/views"
	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
	"parley/internal/base/wait"
	"parley/internal/version"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/state"
)

// Comparer compares one node with the others.
type Comparer struct {
	Node   event.NodeID
	Data   string // the data directory
	Log    *log.Log
	Views  *views.Views
	Others func() []adminapi.Member
	Ask    func(context.Context, adminapi.Member, event.Offset) (adminapi.Digest, error)
	Logger *slog.Logger
	Busy   func() bool // reports whether many people are signing in; may be nil

	// For tests. If the pool becomes quiet, the offset may never be reached, and the next comparison uses another one.
	Within time.Duration              // limits the wait for the offset; 0: 8 s. The other nodes wait for 5 s
	Hash   func(*chat.State) [32]byte // nil: that of the state

	differing atomic.Pointer[[]event.NodeID] // nodes that differed from this one; nil: nodes are not compared
	rounds    rounds
	compared  atomic.Bool
	confirmed atomic.Uint64 // Verdict.confirmedMarker of the last comparison
}

// ahead is how far in the future the compared offset is on a busy pool: all nodes must get the question before they reach it.
const ahead = 2 * time.Second

// hashWithin limits the hashing after the wait. Released versions have the same limit, so hashing must not get slower.
const hashWithin = time.Minute

// hashPausesFor is the time over which the hashing of a large state is spread. The rows that change meanwhile are in
// memory twice.
const hashPausesFor = 40 * time.Second

// Run compares regularly until ctx ends, with metrics in r. It returns an error if it has put the node into quarantine.
func (c *Comparer) Run(ctx context.Context, every time.Duration, r prometheus.Registerer) error {
	differs := prometheus.NewGauge(prometheus.GaugeOpts{Name: "parley_scrub_nodes_differing",
		Help: "Nodes whose log or state differed from this node's at the same event, when they were last compared."})
	compared := prometheus.NewCounter(prometheus.CounterOpts{Name: "parley_scrub_compared_total",
		Help: "Comparisons of this node's digest with that of another node. If the number does not grow, the nodes are not compared."})
	r.MustRegister(differs, compared)
	var known []event.NodeID
	c.rounds.busy = c.Busy
	for at := range c.rounds.all(ctx, every) {
		v, err := c.at(ctx, at)
		if at > c.Log.Head().Offset { // a log that differs does not grow: the others must be asked where it ends
			v, err = c.Once(ctx)
		}
		c.compared.Store(len(v.Answers) > 0)
		if err != nil {
			c.Logger.Debug("nodes were not compared", "error", err) // the node is busy or alone: try again next time
			continue
		}
		compared.Add(float64(len(v.Answers)))
		c.confirmed.Store(uint64(v.confirmedMarker))
		now := remember(known, v.differ, v.Answers)
		known = now
		c.differing.Store(&now)
		differs.Set(float64(len(now)))
		switch {
		case v.outvoted:
			return quarantine(c.Data, v.Err)
		case v.Err != nil:
			c.Logger.Error("other nodes have other data than this one", "error", v.Err)
		}
	}
	return nil
}

// Compared reports whether the last attempt has compared this node with another one.
func (c *Comparer) Compared() bool { return c.compared.Load() }

// ConfirmsIndex reports whether the last comparison found this node's verifiable index on the other nodes, at a marker
// or a later one. A node without others has nobody to differ from.
func (c *Comparer) ConfirmsIndex(marker event.Offset) bool {
	return len(c.Others()) == 0 || c.confirmed.Load() >= uint64(marker)
}

// Differing names the nodes that differed from this one.
func (c *Comparer) Differing() error {
	if d := c.differing.Load(); d != nil && len(*d) > 0 {
		return fmt.Errorf("the log, the room state or the verifiable index of %s differed from that of %s when they "+
			"were last compared: look at the log messages of these nodes", event.And(*d), c.Node)
	}
	return nil
}

// Once gets the digests of all nodes at the same offset, and compares them.
func (c *Comparer) Once(ctx context.Context) (Verdict, error) { return c.at(ctx, 0) }

// soon returns an offset that no node has passed yet: on a quiet pool the head, where all nodes are already.
func (c *Comparer) soon(ctx context.Context) (event.Offset, error) {
	before := c.Log.Head().Offset
	if err := wait.Sleep(ctx, time.Second); err != nil {
		return 0, err
	}
	at := c.Log.Head().Offset
	if rate := at - before; rate > 0 {
		at += rate*event.Offset(ahead/time.Second) + 1
	}
	return at, nil
}

// at is Once at the offset that another node has chosen; 0: this one chooses.
func (c *Comparer) at(ctx context.Context, at event.Offset) (_ Verdict, err error) {
	within := cmp.Or(c.Within, 8*time.Second)
	ctx, cancel := context.WithTimeout(ctx, within+hashWithin)
	defer cancel()
	reach, cancelReach := context.WithTimeout(ctx, within)
	defer cancelReach()
	if at == 0 {
		if at, err = c.soon(ctx); err != nil {
			return Verdict{}, err
		}
		at = c.rounds.begin(at)
	}
	others := c.Others()
	answers := make([]adminapi.Digest, len(others)) // empty for a node that is down or too slow
	var asked panics.WaitGroup
	for i, m := range others {
		asked.Go(func() {
			if d, err := c.Ask(ctx, m, at); err == nil && d.Offset <= at {
				answers[i] = d
			}
		})
	}
	mine, err := c.Digest(reach, at)
	if err != nil {
		return Verdict{}, fmt.Errorf("state of this node at event %d: %w", at, err)
	}
	asked.Wait()
	var aligned []adminapi.Digest
	for _, d := range answers {
		if d, ok := align(mine, d, c.Views.ChainAt); ok && d.Offset > 0 {
			aligned = append(aligned, d)
		}
	}
	v := judge(mine, aligned)
	v.Answers = aligned
	return v, nil
}

// Digest returns the hashes by which this node is compared at an offset. ctx limits the wait for the offset, not the
// hashing. If the state has already passed the offset, the digest has only the chain value. If the node does not
// reach the offset in time, the digest is that of the end of its log. That reveals a node whose log differs: no new
// batch continues its log, so it never reaches the offset.
func (c *Comparer) Digest(ctx context.Context, at event.Offset) (adminapi.Digest, error) {
	d, err := c.rounds.once(at, c.Views.State().Offset(), func() (adminapi.Digest, error) { return c.digest(ctx, at) })
	// The index is not part of the round's digest: it follows the log later than the room state.
	if own := c.Views.ProofIndex.Rows.Checks(); own.Marker != 0 {
		d.IndexMarker, d.IndexRoot = own.Marker, fmt.Sprintf("%x", own.Root)
	}
	return d, err
}

func (c *Comparer) digest(ctx context.Context, at event.Offset) (adminapi.Digest, error) {
	d := adminapi.Digest{Node: c.Node, Offset: at, Version: version.Number}
	s, err := c.Views.Rooms.Rows.Exactly(ctx, at)
	switch {
	case err == nil:
		hash := c.Hash
		if hash == nil {
			hash = func(s *chat.State) [32]byte {
				return s.HashInSteps(wait.SpreadOver(hashPausesFor, c.rounds.stopped()))
			}
		}
		d.Chain, d.State = s.Chain().String(), fmt.Sprintf("%x", hash(s))
		return d, nil
	case errors.Is(err, state.ErrPassed):
	case ctx.Err() != nil:
		d.Offset = min(at, c.Views.State().Offset())
	default:
		return adminapi.Digest{}, err
	}
	chain, err := c.Views.ChainAt(d.Offset)
	d.Chain = chain.String()
	return d, err
}
