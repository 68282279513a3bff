package compliance

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"parley/internal/storage/archivewatch"
	"parley/log/event"
	"parley/projections/receipts"
)

// bytesPerMinute is how much a Watch reads again of unchanged files.
const bytesPerMinute = 256 << 20

// Fault is a file in the directory of a feed that is not as it was delivered.
type Fault struct {
	Name        string
	What        string       // "missing", "altered" or "foreign"
	First, Last event.Offset // the cut that it belongs to; 0 for a foreign file, and for the copy of a shared one
}

// Watch compares the files of a feed in one directory with its receipts, and reports files that are missing, altered or
// foreign. Nodes may have directories of their own. So a node misses a file only if it has delivered that file to this
// directory itself, has seen it there, or if the node that delivered it has left the pool. Other files are checked if
// they are there. A running node does not use it, because it can ask the other nodes for their files.
type Watch struct {
	// Progress, unless nil, is called before each file. While it is not called, the directory may hang.
	Progress func()
	// Left reports whether a node has left the pool, so that the others must watch its files; nil: none has.
	Left func(event.NodeID) bool
	// Timeline is the pool's present one. The files that other timelines have delivered are only counted.
	Timeline uint64
	// MarkedTimelines are those that the mark of the directory names. A file is foreign if its timeline is neither
	// among them nor in a receipt.
	MarkedTimelines []uint64

	files  *archivewatch.Watch
	node   event.NodeID
	dir    string
	looked time.Time

	found, missing int // delivered files at the last look
	skipped        int // files of other timelines at the last look
}

// NewWatch returns a Watch for a feed whose files are in dir.
func NewWatch(r *receipts.Receipts, feed, dir string, node event.NodeID) *Watch {
	w := &Watch{files: archivewatch.New(r, feed), node: node, dir: filepath.Clean(dir)}
	w.files.Timelines = func(context.Context, string) ([]uint64, error) { return w.MarkedTimelines, nil }
	return w
}

// directory returns the one name of a directory; "" is that of a feed without one.
func directory(name string) string {
	if name == "" {
		return ""
	}
	return filepath.Clean(name)
}

// Places knows the directories to which a node has delivered files, including former directories of a feed and those of
// removed feeds.
type Places struct {
	// Left reports whether a node has left the pool, so that its directories count too; nil: none has.
	Left func(event.NodeID) bool

	receipts *receipts.Receipts
	node     event.NodeID
	next     event.Offset      // first event that was not read yet
	set      map[string]string // by feed: the directory of its last feed_set
	used     []placeUse
}

// placeUse says that a node has delivered files of a feed to a directory.
type placeUse struct {
	feed, dir string
	by        event.NodeID
}

// NewPlaces returns the Places of a node.
func NewPlaces(r *receipts.Receipts, node event.NodeID) *Places {
	return &Places{receipts: r, node: node, next: 1, set: map[string]string{}}
}

// Dirs returns the directories by feed. Those of the nodes' configuration files are not among them, because the log does not have them.
func (p *Places) Dirs() (map[string][]string, error) {
	err := p.receipts.From(p.next, func(r *receipts.Row) bool {
		p.next = r.Offset + 1
		switch use := (placeUse{r.Feed, p.set[r.Feed], deliverer(r)}); {
		case r.Kind == event.KindFeedSet:
			p.set[r.Feed] = directory(r.Name)
		case r.Kind == event.KindFeedReceipt && r.Name != "" && use.dir != "" && !slices.Contains(p.used, use):
			p.used = append(p.used, use)
		}
		return true
	})
	dirs := map[string][]string{}
	for _, use := range p.used {
		if (use.by == p.node || p.Left != nil && p.Left(use.by)) && !slices.Contains(dirs[use.feed], use.dir) {
			dirs[use.feed] = append(dirs[use.feed], use.dir)
		}
	}
	return dirs, err
}

// Look returns the faults, by name. It reads files that are new or changed, and some of the others in turn. The
// receipts must be there up to an event at the time at.
func (w *Watch) Look(ctx context.Context, at event.Time) ([]Fault, error) {
	w.files.Progress = w.Progress
	w.files.Thorough = int64(min(max(time.Since(w.looked), time.Second), time.Minute).Minutes() * bytesPerMinute)
	w.looked = time.Now()
	found, err := w.files.Look(ctx, archivewatch.Settings{Dir: w.dir, Timeline: w.Timeline}, at)
	if err != nil {
		return nil, err
	}
	var faults []Fault
	for _, f := range found.Missing {
		if w.expects(&f) {
			faults = append(faults, Fault{f.Name, f.What, f.First, f.Last})
		}
	}
	w.found, w.missing, w.skipped = found.Found, len(faults), found.Skipped
	for _, f := range found.Wrong {
		if f.Dir == w.dir {
			faults = append(faults, Fault{f.Name, f.What, f.First, f.Last})
		}
	}
	slices.SortFunc(faults, func(a, b Fault) int { return strings.Compare(a.Name, b.Name) })
	return faults, found.Unreadable
}

// Skipped returns how many files of other timelines the last look has left unchecked.
func (w *Watch) Skipped() int { return w.skipped }

// MostlyMissing reports whether the last look has missed several files, and more than it found. Then the directory may
// be the mount point of a share that is not mounted.
func (w *Watch) MostlyMissing() bool { return w.missing > max(1, w.found) }

// deliverer returns the node that has issued a receipt.
func deliverer(r *receipts.Row) event.NodeID {
	return event.NodeID(strings.TrimPrefix(string(r.By), string(event.NodePrincipal(""))))
}

// expects reports whether a file must be in the directory as this node sees it.
func (w *Watch) expects(f *archivewatch.Fault) bool {
	dirs := w.files.Directories()
	deliveredHere := f.To == w.dir || f.To == "" && (len(dirs) == 0 || dirs[0] == w.dir)
	return deliveredHere && (f.By == w.node || f.Seen || w.Left != nil && w.Left(f.By))
}
