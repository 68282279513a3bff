// Package archivewatch compares the directories of an archive feed with its receipts.
//
// Three checks run at their own pace, so that the cost of a look hardly depends on the size of the archive: a listing
// finds missing and foreign files, sizes and times reveal ordinary changes, and a slow reading finds all others.
package archivewatch

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"parley/log/event"
	"parley/projections/receipts"
)

// The values of Fault.What.
const (
	Missing = "missing"
	Altered = "altered"
	Foreign = "foreign"
)

// Fault is a file that is not as it was delivered.
type Fault struct {
	Name string
	What string
	Dir  string // in which the file is; empty for a missing file
	// Delivery is zero for a foreign file, and for the altered copy of a shared file.
	Delivery
	Listed bool // the receipt does not name it, so only a node with the whole delivery is known to have it
	Seen   bool // this Watch has found the file before
}

// Settings are what a look needs besides the receipts.
type Settings struct {
	Dir      string       // the feed's present directory; empty: it has none
	Timeline uint64       // the pool's present one; the files of other timelines are only counted
	Retired  event.Offset // of the deliveries up to this event, only the copies are expected
}

// Findings are the result of a look. They do not change afterwards.
type Findings struct {
	Missing    []Fault // from all directories on this node, by name
	Wrong      []Fault // altered or foreign, by name
	Unreadable error   // about one of the files that cannot be read
	Found      int     // delivered files
	Skipped    int     // files of other timelines
	EmptyDirs  []string
	Holdings   Holdings
}

// Watch checks the files of one feed in all directories that the feed has had. Only one goroutine may use it.
type Watch struct {
	// ReadEvery is the time in which the content of every file is read once; 0: only changed files are read.
	ReadEvery time.Duration
	// Place is how far that reading has come. The caller may store it, and set it before the first look.
	Place Place
	// Timelines returns the timelines that the mark of a directory names. It may be nil.
	Timelines func(ctx context.Context, dir string) ([]uint64, error)
	// DirOf returns the present directory of another feed, which the audit log lacks for a feed of the configuration
	// files. It may be nil.
	DirOf func(feed string) string
	// Progress is called before each step that can hang. It may be nil.
	Progress func()
	// Thorough makes each look compare all names, sizes and times, and read up to this many bytes of unchanged files.
	Thorough int64

	ledger ledger
	exact  bool // see TakeStock

	neighbours   map[string]*Watch      // the other feeds whose names occur in the directories
	neighbourErr error                  // about the receipts of one of them
	visited      map[string]*storedFile // of such a feed, by path: what was read for another feed

	settings Settings
	listedAt time.Time
	names    int    // in the last listing
	digest   uint64 // of those names
	survey   survey
	findings *Findings // nil: they are out of date

	stored   []*storedFile // by path
	nextStat int           // index in stored
	damaged  []*storedFile // altered or unreadable, as of findings
	readAt   time.Time
	buffer   [64 << 10]byte

	hasBaseline bool      // a survey has taken the sizes and times of all files
	roundBegan  time.Time // when nextStat was last 0
}

// New returns the Watch of a feed.
func New(list *receipts.Receipts, feed string) *Watch {
	return &Watch{ledger: newLedger(list, feed), neighbours: map[string]*Watch{}, visited: map[string]*storedFile{}}
}

// Rest returns the least time between two steps that go through all files or receipts.
func (w *Watch) Rest() time.Duration {
	const perFile = 3 * time.Millisecond
	return min(time.Duration(max(w.names, len(w.ledger.files)))*perFile, time.Hour)
}

// Look does the checks that are due. It returns the same pointer as long as nothing changes. The receipts must be
// complete up to an event at the time at.
func (w *Watch) Look(ctx context.Context, settings Settings, at event.Time) (*Findings, error) {
	if w.Thorough > 0 || settings != w.settings || time.Since(w.listedAt) >= w.Rest() {
		if err := w.compareNames(ctx, settings, at); err != nil {
			return nil, err
		}
	}
	w.readChanged(ctx)
	w.readInTurn(ctx)
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if w.findings == nil {
		w.collectFindings()
	}
	return w.findings, nil
}

// compareNames lists the directories, and makes a new survey if its result may differ.
func (w *Watch) compareNames(ctx context.Context, settings Settings, at event.Time) error {
	if err := w.ledger.follow(settings.Retired); err != nil { // first, because a file precedes its receipt
		return err
	}
	neighboursChanged, err := w.followNeighbours()
	if err != nil {
		return err
	}
	w.survey.outdated = w.survey.outdated || neighboursChanged || w.neighbourErr != nil
	w.neighbourErr = nil
	listings, err := w.listDirectories(ctx, settings.Dir)
	if err != nil {
		return err
	}
	names, digest := summarize(listings)
	old := &w.survey
	same := settings == w.settings && digest == w.digest && old.revision == w.ledger.revision
	if w.Thorough > 0 || !same || old.outdated || old.undecided && at != old.at {
		w.settings, w.digest = settings, digest
		w.takeSurvey(ctx, listings, at)
	}
	w.names, w.listedAt = names, time.Now()
	return w.neighbourErr
}

func (w *Watch) collectFindings() {
	found := w.survey.Findings
	found.Wrong = slices.Clone(found.Wrong)
	w.damaged, w.Place.Altered = nil, nil
	for _, f := range w.stored {
		switch {
		case f.altered:
			found.Wrong = append(found.Wrong, f.fault(Altered, f.dir))
			w.Place.Altered = append(w.Place.Altered, f.path)
		case f.err != nil:
			found.Unreadable = fmt.Errorf("a file cannot be read: %w", f.err)
		default:
			continue
		}
		w.damaged = append(w.damaged, f)
	}
	sortFaults(found.Wrong)
	w.findings = &found
}

func sortFaults(faults []Fault) {
	slices.SortStableFunc(faults, func(a, b Fault) int { return strings.Compare(a.Name, b.Name) })
}

func (w *Watch) noteProgress() {
	if w.Progress != nil {
		w.Progress()
	}
}
