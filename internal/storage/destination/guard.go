package destination

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"parley/internal/base/durable"
	"parley/internal/base/panics"
)

// Use is a destination with its purpose.
type Use struct {
	Place
	Purpose string      // such as "backup" or "feed archive"; "": the destination is not remembered
	Perm    fs.FileMode // of a new directory
	// MayMark is asked about a destination in which this node has never seen a mark. It reports whether a command has
	// ordered one, or the pool's files from a release without marks are there. nil: the answer is no.
	MayMark func(ctx context.Context) (bool, error)
	// HasOwnFile is asked about a destination whose mark names only other pools. It reports whether this pool has
	// written a file that is there: under release 0.4, pools could share a directory. It may be nil.
	HasOwnFile func(ctx context.Context) (bool, error)
	// Exclusive says that the name of the place is the pool's own, so that its mark needs no positions.
	Exclusive bool
	// MayBeTemporary allows a place that Place.CheckLasting refuses.
	MayBeTemporary bool
	// IsArchive is as in MissingError.
	IsArchive bool
}

// Guard decides whether a node may write to a destination. It remembers where the node has seen a mark, also across
// restarts. The zero value remembers that only while the process runs.
type Guard struct {
	Log  Log    // nil: marks are neither compared with a log nor updated
	Node string // that has the log
	// Trial says that the pool is a trial copy: Check only reads, and Prepare returns ErrTrial.
	Trial bool
	// IsCluster reports whether the pool has other nodes, on which an operator could recover it; nil: it has none.
	IsCluster func() bool

	file   string
	logger *slog.Logger

	mu        panics.Mutex
	marked    map[string]string // destinations by purpose
	unsaved   bool
	rollbacks map[string]*RollbackError // by destination
	looks     map[string]look           // the last one, by destination

	writableUntil sync.Map // by destination: the time.Time at which the next probe is due

	// Sets of destinations.
	agreed     sync.Map // its positions have agreed with the log
	compared   sync.Map // see Uncompared
	recording  sync.Map // its mark is being updated
	unrecorded sync.Map // the last update has failed
}

// ErrTrial is the answer to whatever would make a trial copy write to a destination.
var ErrTrial = errors.New("this pool is a trial copy, and writes nothing outside its own directory; " +
	"to go live, restore again without --trial")

// memoryFile is the file of a Guard in the data directory. Without it, Use.MayMark alone decides.
const memoryFile = "destinations.json"

// NewGuard returns the guard of the node with a data directory.
func NewGuard(data string, logger *slog.Logger) *Guard {
	g := &Guard{file: filepath.Join(data, memoryFile), logger: logger}
	content, err := os.ReadFile(g.file)
	if err == nil {
		err = json.Unmarshal(content, &g.marked)
	}
	if err != nil && !os.IsNotExist(err) {
		logger.Warn("the list of destinations that this node has used cannot be read; the node makes a new one",
			"file", g.file, "error", err)
	}
	return g
}

// CheckMark returns a *MissingError if the destination has no mark and must not get one, and a *ForeignError or a
// *RollbackError if the pool does not continue what the mark says. It writes nothing to the destination.
func (g *Guard) CheckMark(ctx context.Context, u Use) error {
	_, err := g.inspect(ctx, u)
	return u.Tag(err)
}

// Check is CheckMark with a probe. It returns an *UnwritableError if all that is wrong is that the destination seems to
// accept no new file. That is a reason to warn, but the probe can be wrong, so writers try all the same.
func (g *Guard) Check(ctx context.Context, u Use) error {
	if state, err := g.inspect(ctx, u); err != nil || state == markAbsent {
		return u.Tag(err)
	}
	return u.Tag(g.probe(ctx, u))
}

// Prepare is Check for a writer: it makes the mark that Use.MayMark allows, and notes in the mark how far the log has
// come.
func (g *Guard) Prepare(ctx context.Context, u Use) error {
	if g.Trial {
		return ErrTrial
	}
	return u.Tag(g.prepare(ctx, u))
}

// EnsureMark is CheckMark that makes the mark that Use.MayMark allows. It leaves an existing mark unchanged.
func (g *Guard) EnsureMark(ctx context.Context, u Use) error {
	if g.Trial {
		return ErrTrial
	}
	_, err := g.ensureMark(ctx, u)
	return u.Tag(err)
}

func (g *Guard) ensureMark(ctx context.Context, u Use) (markState, error) {
	state, err := g.inspect(ctx, u)
	if err != nil || state != markAbsent {
		return state, err
	}
	if err := u.Mark(ctx, u.Perm); err != nil {
		return state, err
	}
	g.remember(u)
	return state, nil
}

func (g *Guard) prepare(ctx context.Context, u Use) error {
	state, err := g.ensureMark(ctx, u)
	if err != nil {
		return err
	}
	if g.Log != nil && !u.Exclusive {
		g.record(ctx, u.Place, state)
	}
	return g.probe(ctx, u)
}

// markState is what a writer may do with a destination.
type markState int

const (
	markAbsent markState = iota // it may mark it
	markOwn                     // the mark names this pool, or none
	markShared                  // the mark names only other pools, but this one has written there too
)

func (g *Guard) inspect(ctx context.Context, u Use) (state markState, err error) {
	// The memory comes first: another goroutine may mark the destination right after this one has looked.
	wasMarked := g.hasSeenMark(u.Place)
	marked, err := u.Marked(ctx)
	if err != nil {
		return markAbsent, err
	}
	if !u.MayBeTemporary {
		if err := u.CheckLasting(); err != nil {
			return markAbsent, err
		}
	}
	if !marked && !wasMarked && u.MayMark != nil {
		if allowed, err := u.MayMark(ctx); err != nil || allowed {
			return markAbsent, err
		}
	}
	if !marked {
		return markAbsent, &MissingError{Place: u.Place, IsArchive: u.IsArchive}
	}
	if state, err = g.readMark(ctx, u); err == nil {
		g.remember(u)
	}
	return state, err
}

// readMark compares an existing mark with the log.
func (g *Guard) readMark(ctx context.Context, u Use) (markState, error) {
	if g.Log == nil || u.Exclusive {
		return markOwn, nil
	}
	positions, err := u.Positions(ctx)
	if err != nil {
		return markOwn, err
	}
	refusal := g.compare(ctx, u.Place, positions)
	if u.HasOwnFile == nil || !errors.As(refusal, new(*ForeignError)) {
		return markOwn, refusal
	}
	if shared, err := u.HasOwnFile(ctx); err != nil || shared {
		return markShared, err
	}
	return markOwn, refusal
}

// hasSeenMark reports whether a destination had a mark, for any purpose.
func (g *Guard) hasSeenMark(p Place) bool {
	g.mu.LockLong()
	defer g.mu.Unlock()
	return slices.Contains(slices.Collect(maps.Values(g.marked)), p.String())
}

// remember notes a mark. A full disk must not stop deliveries to another one, so the next call tries again to save it.
func (g *Guard) remember(u Use) {
	g.compared.Store(u.String(), true)
	g.mu.LockLong()
	defer g.mu.Unlock()
	if u.Purpose == "" || g.marked[u.Purpose] == u.String() && !g.unsaved {
		return
	}
	if g.marked == nil {
		g.marked = map[string]string{}
	}
	g.marked[u.Purpose] = u.String()
	if g.file == "" {
		return
	}
	content, err := json.Marshal(g.marked)
	if err == nil {
		err = durable.WriteFile(g.file, content)
	}
	if err != nil && !g.unsaved {
		g.logger.Warn("the list of destinations that this node has used cannot be saved; the node tries again",
			"file", g.file, "error", err)
	}
	g.unsaved = err != nil
}
