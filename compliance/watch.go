package compliance

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/log/event"
	"parley/projections/receipts"
)

// Unchanged files are read again with hashRate bytes a second. A look may use what the earlier ones have left, up to hashBudget.
const (
	hashRate   = hashBudget / 60
	hashBudget = 256 << 20
)

// Fault is a file in the directory of a feed that is not as it was delivered.
type Fault struct {
	Name        string
	What        string       // "missing", "altered" or "foreign"
	First, Last event.Offset // the cut that it belongs to; 0 for a foreign file, and for the copy of a shared one
}

// Watch compares the files of a feed in one directory with its receipts, and reports files that are missing, altered or
// foreign. Nodes may have directories of their own. So a node misses a file only if it has delivered that file to this
// directory itself, has seen it there, or if the node that delivered it has left the pool. Other files are checked if
// they are there.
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

	receipts *receipts.Receipts
	feed     string
	node     event.NodeID
	dir      string

	known  bool            // there was a feed_set. Until then the directory is that of the configuration file
	set    string          // the directory of the last feed_set
	dirs   map[string]bool // all directories that the feed has had
	next   event.Offset    // first event that was not read yet
	last   event.Offset    // end of the last receipt
	cut    [2]event.Offset // range of the last cut, which may not be delivered yet
	at     event.Time      // of the last event that this node knows
	copies bool            // the feed copies the files that users share
	files  map[string]*watched
	reach  map[uint64]event.Offset // by timeline: the end of its last receipt for a file
	cuts   map[event.Offset]bool   // first events of the cuts whose list of files could not be read

	found, missing int // delivered files at the last look
	skipped        int // files of other timelines at the last look

	looked time.Time
	budget int64 // bytes of unchanged files that the next look may read
}

// watched is a file with a receipt.
type watched struct {
	first, last event.Offset
	by          event.NodeID // that delivered it to this directory; "": it was delivered elsewhere
	sum         []byte
	read        time.Time // when its content was last compared
	size        int64     // as of then
	changed     time.Time
	altered     bool
}

// NewWatch returns a Watch for a feed whose files are in dir.
func NewWatch(r *receipts.Receipts, feed, dir string, node event.NodeID) *Watch {
	return &Watch{receipts: r, feed: feed, node: node, dir: filepath.Clean(dir), next: 1,
		files: map[string]*watched{}, dirs: map[string]bool{}, reach: map[uint64]event.Offset{}}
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

// follow reads the new receipts.
func (w *Watch) follow() error {
	return w.receipts.From(w.next, func(r *receipts.Row) bool {
		w.next = r.Offset + 1
		switch {
		case r.Kind == event.KindFileUploaded: // with the option files=true the archive has a copy
			w.files[path.Join(ContentsDir, r.Name)] = &watched{sum: r.SHA256}
		case r.Feed != w.feed:
		case r.Kind == event.KindFeedCut:
			w.cut = [2]event.Offset{r.First, r.Last}
		case r.Kind == event.KindFeedSet:
			w.set = directory(r.Name)
			if !w.known && w.set != w.dir {
				for _, f := range w.files { // they are where the configuration file said
					f.by = ""
				}
			}
			w.known, w.dirs[w.set], w.copies = true, true, w.copies || r.Copies
		case r.Kind == event.KindFeedReceipt:
			if w.last = r.Last; r.Name != "" {
				w.reach[timelineOfFile(w.feed, r.Name)] = r.Last
				w.files[r.Name] = &watched{first: r.First, last: r.Last, sum: r.SHA256}
				if !w.known || w.set == w.dir {
					w.files[r.Name].by = deliverer(r)
				}
			}
		}
		return true
	})
}

// Look returns the faults, by name. It reads files that are new or changed, and some of the others, those first whose last
// reading is the longest ago. The receipts must be there up to an event at the time at.
func (w *Watch) Look(ctx context.Context, at event.Time) ([]Fault, error) {
	w.at = at
	if err := w.follow(); err != nil {
		return nil, fmt.Errorf("cannot read the receipts of feed %s: %w", w.feed, err)
	}
	there := map[string]bool{}
	entries, err := os.ReadDir(w.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, e := range entries {
		there[e.Name()] = true
	}
	copies, err := os.ReadDir(filepath.Join(w.dir, ContentsDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	copied := w.copies
	for _, e := range copies {
		name := path.Join(ContentsDir, e.Name())
		there[name], copied = true, copied || w.files[name] != nil
	}
	w.cuts = map[event.Offset]bool{}
	w.found, w.missing, w.skipped = 0, 0, 0
	var out []Fault
	w.budget = min(hashBudget, w.budget+int64(min(time.Since(w.looked), time.Minute).Seconds()*hashRate))
	w.looked = time.Now()
	// Lists come first, because they name further files.
	for _, lists := range []bool{true, false} {
		var names []string
		for name := range w.files {
			if strings.HasSuffix(name, "."+ListExt) == lists {
				names = append(names, name)
			}
		}
		slices.SortFunc(names, func(a, b string) int { return w.files[a].read.Compare(w.files[b].read) })
		for _, name := range names {
			if w.Progress != nil {
				w.Progress()
			}
			f, what := w.files[name], ""
			if !there[name] {
				if w.expects(f) && !w.moved(name) {
					what = "missing"
					w.missing++
				}
			} else if err := w.compare(ctx, name, f); err != nil {
				return nil, err
			} else if f.altered {
				what = "altered"
			}
			if there[name] {
				w.found++
			}
			if what != "" {
				out = append(out, Fault{name, what, f.first, f.last})
			}
			if lists && (f.altered || !there[name]) {
				w.cuts[f.first] = true
			}
		}
	}
	like := regexp.MustCompile(`^` + regexp.QuoteMeta(w.feed) + `-(\d{20})-(\d{20})(?:[-.]|$)`)
	var othersUntil time.Time // when other timelines last delivered here
	for _, e := range entries {
		m := like.FindStringSubmatch(e.Name())
		if m == nil || w.files[e.Name()] != nil {
			continue
		}
		first, err := strconv.ParseUint(m[1], 10, 64)
		if err == nil && w.ofOtherTimeline(e.Name(), event.Offset(first)) {
			if info, err := e.Info(); err == nil && info.ModTime().After(othersUntil) {
				othersUntil = info.ModTime()
			}
			w.skipped++
			continue
		}
		if err == nil && (event.Offset(first) > w.last && w.delivering(e, m[1], m[2]) || w.cuts[event.Offset(first)]) {
			continue
		}
		out = append(out, Fault{Name: e.Name(), What: "foreign"})
	}
	for _, e := range copies { // if the directory is that of the feed
		name := path.Join(ContentsDir, e.Name())
		switch {
		case !copied || w.files[name] != nil || strings.HasPrefix(e.Name(), ".") || w.recent(e):
		case writtenUntil(e, othersUntil):
			w.skipped++
		default:
			out = append(out, Fault{Name: name, What: "foreign"})
		}
	}
	slices.SortFunc(out, func(a, b Fault) int { return strings.Compare(a.Name, b.Name) })
	return out, nil
}

// ofOtherTimeline reports whether a file without a receipt belongs to a history that this pool does not have: to
// another known timeline, or to an earlier one after the pool had left it.
func (w *Watch) ofOtherTimeline(name string, first event.Offset) bool {
	timeline := timelineOfFile(w.feed, name)
	reach, delivered := w.reach[timeline]
	known := timeline == 0 || delivered || slices.Contains(w.MarkedTimelines, timeline)
	return known && timeline != w.Timeline && first > reach
}

// Skipped returns how many files of other timelines the last look has left unchecked.
func (w *Watch) Skipped() int { return w.skipped }

// timelineOfFile returns the timeline in a name that Cut.FileName or Cut.PartName has made.
func timelineOfFile(feed, name string) uint64 {
	stem := len(Cut{Feed: feed}.FileName("")) - len(".")
	return event.TimelineOfTag(name[min(stem, len(name)):])
}

// writtenUntil reports whether the copy of a shared file may be of a delivery that ended at a time. Its name has no
// timeline.
func writtenUntil(copied fs.DirEntry, end time.Time) bool {
	info, err := copied.Info()
	return err == nil && info.ModTime().Before(end.Add(time.Minute))
}

// MostlyMissing reports whether the last look has missed several files, and more than it found. Then the directory may
// be the mount point of a share that is not mounted.
func (w *Watch) MostlyMissing() bool { return w.missing > max(1, w.found) }

// deliverer returns the node that has issued a receipt.
func deliverer(r *receipts.Row) event.NodeID {
	return event.NodeID(strings.TrimPrefix(string(r.By), string(event.NodePrincipal(""))))
}

// expects reports whether a file must be in the directory as this node sees it.
func (w *Watch) expects(f *watched) bool {
	seen := !f.read.IsZero()
	return f.by != "" && (f.by == w.node || seen || w.Left != nil && w.Left(f.by))
}

// moved reports whether a file is in another directory that the feed has had, where it is compared too.
func (w *Watch) moved(name string) bool {
	for dir := range w.dirs {
		if dir == "" || dir == w.dir {
			continue
		}
		if _, err := os.Lstat(filepath.Join(dir, name)); err == nil {
			return true
		}
	}
	return false
}

// delivering reports whether a file after the last receipt may be of a delivery that is not finished.
func (w *Watch) delivering(e fs.DirEntry, first, last string) bool {
	if fmt.Sprintf("%020d %020d", w.cut[0], w.cut[1]) == first+" "+last {
		return true
	}
	return w.recent(e)
}

// recent reports whether a file may be newer than the last event that this node knows: then it can be of a later event.
func (w *Watch) recent(e fs.DirEntry) bool {
	info, err := e.Info()
	return err != nil || info.ModTime().Add(time.Minute).After(w.at.UTC())
}

// compare reads a file if it has changed since the last time, or if the budget allows it.
func (w *Watch) compare(ctx context.Context, name string, f *watched) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	file := filepath.Join(w.dir, name)
	info, err := os.Lstat(file)
	if errors.Is(err, fs.ErrNotExist) { // since the directory was read
		return nil
	}
	if err != nil {
		return err
	}
	if !info.Mode().IsRegular() {
		f.altered = true
		return nil
	}
	if info.Size() == f.size && info.ModTime().Equal(f.changed) && w.budget < info.Size() {
		return nil
	}
	w.budget = max(0, w.budget-info.Size())
	r, err := os.Open(file)
	if err != nil {
		return err
	}
	defer r.Close() //nolint:errcheck // read only
	var list bytes.Buffer
	var to io.Writer = io.Discard
	if strings.HasSuffix(name, "."+ListExt) {
		to = &list
	}
	h := sha256.New()
	if _, err := io.Copy(io.MultiWriter(h, to), r); err != nil {
		return err
	}
	f.read, f.size, f.changed = time.Now(), info.Size(), info.ModTime()
	if f.altered = !bytes.Equal(h.Sum(nil), f.sum); f.altered {
		return nil
	}
	for line := range strings.Lines(list.String()) {
		hexSum, file, ok := strings.Cut(strings.TrimSuffix(line, "\n"), "  ")
		var sum []byte
		if _, err := fmt.Sscanf(hexSum, "%x", &sum); ok && err == nil && w.files[file] == nil {
			w.files[file] = &watched{first: f.first, last: f.last, by: f.by, sum: sum}
		}
	}
	return nil
}
