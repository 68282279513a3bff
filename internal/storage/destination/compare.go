package destination

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

// Log is the audit log of a node, as a Guard compares it with marks.
type Log interface {
	// Head returns the position of the last event that the node has applied.
	Head() (Position, error)
	// Chain returns the chain value after an event that is not after the head.
	Chain(offset uint64) (string, error)
	// CatchUp returns when the head has all that the pool had committed before the call.
	CatchUp(ctx context.Context) error
}

// ForeignError says that a destination belongs to another pool.
type ForeignError struct {
	Place Place
	Owner Position
}

func (e *ForeignError) Error() string {
	return fmt.Sprintf("%s belongs to another pool (%s, id %.12s), as its mark %s says, so nothing is written there. "+
		"Mount the right share, or use another directory. If that pool is gone for good, move its files away and run "+
		"`parley destination mark --take-over %[1]s`", e.Place, e.Owner.Domain, e.Owner.Pool, MarkName)
}

// CheckOwner returns a *ForeignError if the positions of a mark are all of other pools.
func (p Place) CheckOwner(positions []Position, pool string) error {
	if foreign(positions, pool) {
		return &ForeignError{Place: p, Owner: positions[0]}
	}
	return nil
}

// RollbackError says that a destination knows events that the pool lacks. Either the pool runs on an old copy of its
// data, or a clone of the pool has written there.
type RollbackError struct {
	Place    string
	Evidence string // what the place has, as a clause
	Timeline uint64 // of the pool, which must not continue it
	Highest  uint64 // the highest timeline that the place knows of
	// Recovered says that the later timeline has a recovery that this cluster lacks. That is no proof that the recovery
	// left it out: a clone may have been recovered, or all nodes may run on snapshots from before their own recovery.
	Recovered bool
}

// Finding says what was found, without what follows from it.
func (e *RollbackError) Finding() string { return e.Place + " " + e.Evidence }

func (e *RollbackError) Error() string {
	if e.Recovered {
		return e.Finding() + ": the pool seems to be recovered without these nodes, so nothing is written there. " +
			"Keep clients away from them and run `parley pool rejoin` on each, or see " +
			"'parley manual operate/two-sites#a-node-that-a-recovery-left-out'"
	}
	return e.Finding() + ": this pool runs on an old copy of its data, or a clone of it runs too. " +
		"Nothing is written there until the pool has begun a new timeline"
}

// IsRefused reports whether an error says that a destination is missing, unwritable, stale, foreign, or ahead of the
// pool.
func IsRefused(err error) bool {
	return IsMissing(err) || IsUnwritable(err) || errors.As(err, new(*StaleError)) ||
		errors.As(err, new(*ForeignError)) || errors.As(err, new(*RollbackError))
}

// AnswerAtStart is how long a node that starts waits for a destination, before it accepts clients all the same.
const AnswerAtStart = 5 * time.Second

// CompareAtStart compares the mark of a place with the log, if it has one. It waits only briefly for the place.
func (g *Guard) CompareAtStart(ctx context.Context, place Place) error {
	brief, cancel := context.WithTimeout(ctx, AnswerAtStart)
	defer cancel()
	positions, err := place.Positions(brief)
	if err != nil || len(positions) == 0 { // the share may not be mounted yet
		return err
	}
	return g.compare(ctx, place, positions)
}

// compare returns a *ForeignError or a *RollbackError unless the pool continues the positions, which were read before.
func (g *Guard) compare(ctx context.Context, place Place, positions []Position) error {
	if len(positions) == 0 {
		g.agree(place)
		return nil
	}
	head, err := g.Log.Head()
	if err != nil {
		return err
	}
	if err := place.CheckOwner(positions, head.Pool); err != nil {
		return err
	}
	g.noteWriters(place, positions, head)
	found, err := g.contradiction(place, positions, head)
	if found != nil { // or this node only lags behind the one that wrote the mark
		if err := g.Log.CatchUp(ctx); err != nil {
			return fmt.Errorf("cannot compare the mark of %s with the audit log: %w", place, err)
		}
		if head, err = g.Log.Head(); err != nil {
			return err
		}
		found, err = g.contradiction(place, positions, head)
	}
	if err != nil {
		return err
	}
	if found != nil {
		g.Report(found)
		return found
	}
	g.agree(place)
	return nil
}

func (g *Guard) agree(place Place) {
	g.agreed.Store(place.String(), true)
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.rollbacks, place.String())
}

// contradiction returns what a mark knows and the log lacks, or nil.
func (g *Guard) contradiction(place Place, positions []Position, head Position) (*RollbackError, error) {
	// A timeline that appears while the node runs is that of a clone, which has made way. If it counted, the two would
	// outbid each other for ever. A recovery is different: it also leaves out nodes that were only cut off, and run on.
	_, agreedBefore := g.agreed.Load(place.String())
	found := &RollbackError{Place: place.String(), Timeline: head.Timeline}
	for _, p := range positions {
		if p.Pool == head.Pool {
			found.Highest = max(found.Highest, p.Timeline)
		}
		recovered := p.Recoveries > head.Recoveries && g.IsCluster != nil && g.IsCluster()
		switch {
		case p.unrelated(head):
		case p.Timeline > head.Timeline && (!agreedBefore || recovered):
			found.Evidence = fmt.Sprintf("knows of the later timeline %d", p.Timeline)
			found.Recovered = found.Recovered || recovered
		case p.Timeline != head.Timeline || p.Offset == 0:
		case p.Offset > head.Offset:
			found.Evidence = fmt.Sprintf("knows of event %d, but the audit log ends at event %d", p.Offset, head.Offset)
		default:
			chain, err := g.Log.Chain(p.Offset)
			if err != nil {
				return nil, err
			}
			if chain != p.Chain {
				found.Evidence = fmt.Sprintf("knows of another event %d than the audit log has", p.Offset)
			}
		}
	}
	if found.Evidence == "" {
		return nil, nil
	}
	return found, nil
}

// Report notes a rollback. The Guard does so itself for what it finds in marks.
func (g *Guard) Report(found *RollbackError) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.rollbacks == nil {
		g.rollbacks = map[string]*RollbackError{}
	}
	g.rollbacks[found.Place] = found
}

// Rollback returns why the pool must not continue a timeline, or nil. It does not block.
func (g *Guard) Rollback(timeline uint64) (found *RollbackError) {
	g.mu.Lock()
	defer g.mu.Unlock()
	var recovered *RollbackError
	for _, place := range slices.Sorted(maps.Keys(g.rollbacks)) {
		r := g.rollbacks[place]
		if r.Timeline != timeline {
			continue
		}
		if found == nil || r.Highest > found.Highest {
			found = r
		}
		if recovered == nil && r.Recovered {
			recovered = r
		}
	}
	if recovered == nil {
		return found
	}
	explained := *recovered // a recovery also explains what the other places have
	explained.Highest = found.Highest
	return &explained
}

// record notes the head of the log in a mark. A share that lets no file be replaced must still get deliveries, so a
// failure is only logged.
func (g *Guard) record(ctx context.Context, place Place, state markState) {
	if _, busy := g.recording.LoadOrStore(place.String(), true); busy { // for another feed in the same directory
		return
	}
	defer g.recording.Delete(place.String())
	write := place.Record
	if state == markShared {
		write = place.join
	}
	head, err := g.Log.Head()
	if err == nil {
		err = write(ctx, head, g.Node)
	}
	if err == nil || ctx.Err() != nil {
		g.unrecorded.Delete(place.String())
		return
	}
	if _, told := g.unrecorded.LoadOrStore(place.String(), true); !told && g.logger != nil {
		g.logger.Warn("a destination does not learn how far the audit log has come, so it cannot reveal a rollback",
			"error", err)
	}
}
