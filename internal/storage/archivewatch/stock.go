package archivewatch

import (
	"cmp"
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/receipts"
)

// Expected is a delivery with the files that its archive must have.
type Expected struct {
	Delivery
	File   // that the receipt names; it has no name if the delivery has only copies
	Copies []Copy
}

// File is a file whose hash the audit log has.
type File struct {
	Name   string
	SHA256 []byte
}

// Copy is the copy of a shared file.
type Copy struct {
	File
	Optional bool // the file was removed before the receipt
}

// Deliveries returns the deliveries of a feed that overlap with some events, including retired ones.
func Deliveries(list *receipts.Receipts, feed string, events Range) (all []Expected, err error) {
	l := newLedger(list, feed)
	l.onDelivery = func(d *knownFile, removed []string) {
		if !events.overlaps(Range{d.First, d.Last}) {
			return
		}
		expected := Expected{Delivery: d.Delivery, File: File{d.name, d.sum}}
		for i, name := range slices.Concat(d.copies, removed) {
			expected.Copies = append(expected.Copies, Copy{File{name, l.uploads[name].sum}, i >= len(d.copies)})
		}
		all = append(all, expected)
	}
	err = l.follow(0)
	return all, err
}

func (r Range) overlaps(other Range) bool { return r.First <= other.Last && other.First <= r.Last }

// Stock is what one node has in the directories of a feed.
type Stock struct {
	Dirs           []string       // the present one first
	Foreign        []string       // files that no feed has delivered
	Skipped        []string       // directories and files of file servers, file managers and other destinations
	Deliverers     []event.NodeID // the nodes whose files are here
	OtherTimelines int            // files of other timelines for the events of the proof
}

// TakeStock lists the directories of a feed for a proof of some events. Unlike Look it leaves no file undecided:
// catchUp brings the receipts up to date after the listing, and the events that lead to a file precede that file.
// The Watch must be new.
func (w *Watch) TakeStock(ctx context.Context, settings Settings, events Range, catchUp func() error) (Stock, error) {
	w.settings, w.exact = settings, true
	if err := w.ledger.follow(0); err != nil {
		return Stock{}, err
	}
	listings, err := w.listDirectories(ctx, settings.Dir)
	outOfTheWay, skipped := make([][]string, len(listings)), make([][]string, len(listings))
	for i := range listings {
		outOfTheWay[i], skipped[i] = findOutOfTheWay(ctx, &listings[i])
	}
	if err == nil {
		err = catchUp()
	}
	if err == nil {
		err = w.ledger.follow(0)
	}
	if err != nil {
		return Stock{}, err
	}
	w.ledger.retired = settings.Retired
	var stock Stock
	for i := range listings {
		w.count(ctx, &listings[i], events, &stock)
	}
	w.survey.unlisted = map[event.Offset]bool{}
	for _, f := range w.ledger.files {
		if f.isUnreadList() {
			w.survey.unlisted[f.First] = true
		}
	}
	for i := range listings {
		l := &listings[i]
		w.findForeignCopies(l, w.findForeign(ctx, l))
		isTemporary := func(name string) bool { return w.isTemporary(ctx, l, name) }
		stock.Foreign = append(stock.Foreign, slices.DeleteFunc(outOfTheWay[i], isTemporary)...)
		isGone := func(name string) bool {
			_, err := os.Lstat(filepath.Join(l.dir, name))
			return os.IsNotExist(err)
		}
		stock.Skipped = append(stock.Skipped, slices.DeleteFunc(skipped[i], isGone)...)
	}
	for _, f := range w.survey.Wrong {
		stock.Foreign = append(stock.Foreign, f.Name)
	}
	return stock, cmp.Or(ctx.Err(), w.neighbourErr)
}

// count adds a directory to the stock, and reads its lists of the deliveries with some events.
func (w *Watch) count(ctx context.Context, l *listing, events Range, stock *Stock) {
	if l.dir == filepath.Clean(w.settings.Dir) {
		stock.Dirs = slices.Insert(stock.Dirs, 0, l.dir)
	} else {
		stock.Dirs = append(stock.Dirs, l.dir)
	}
	for _, name := range l.names {
		known := w.ledger.files[name]
		if known == nil {
			named, timeline, ok := parseName(w.ledger.feed, name)
			if ok && named.overlaps(events) && w.isOfOtherTimeline(l, timeline, named.First) {
				stock.OtherTimelines++
			}
			continue
		}
		if !slices.Contains(stock.Deliverers, known.By) {
			stock.Deliverers = append(stock.Deliverers, known.By)
		}
		if known.isUnreadList() && events.overlaps(Range{known.First, known.Last}) {
			list := &storedFile{knownFile: known, dir: l.dir, path: filepath.Join(l.dir, name)}
			w.stat(list)
			w.readWhole(ctx, list)
		}
	}
}

// Open opens a delivered file or a copy in the first of some directories that has it. A link or a device counts as
// missing, because it could lead out of the archive.
func Open(dirs []string, name string) (*os.File, error) {
	base := strings.TrimPrefix(name, sharedDir+"/")
	if base != filepath.Base(base) || strings.HasPrefix(base, ".") {
		return nil, fs.ErrNotExist
	}
	failure := fs.ErrNotExist
	for _, dir := range dirs {
		info, err := os.Lstat(filepath.Join(dir, name))
		if err == nil && info.Mode().IsRegular() {
			return os.OpenInRoot(filepath.Dir(filepath.Join(dir, name)), base)
		}
		if err != nil && !os.IsNotExist(err) {
			failure = err
		}
	}
	return nil, failure
}
