package archivewatch

import (
	"encoding/hex"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/receipts"
)

// isList reports whether a file lists the other files of a delivery, as sha256sum does.
func isList(name string) bool { return strings.HasSuffix(name, ".sha256") }

// Delivery describes the receipt of a file.
type Delivery struct {
	First, Last event.Offset
	By          event.NodeID
	To          string // the feed's directory then; empty if the audit log does not name one
}

// knownFile is a file whose hash the audit log has, directly or through a list.
type knownFile struct {
	Delivery
	name     string
	sum      []byte
	expected bool // it was delivered to a directory
	listed   bool
	seen     bool
	missed   bool // in any survey
	present  bool // in the last survey
	expanded bool // it is a list, and the ledger has its files

	copies []string // of the file that a receipt names: the shared files that its delivery has copied

	uploadedAt event.Offset // of a shared file
}

func (f *knownFile) fault(what, dir string) Fault {
	return Fault{Name: f.name, What: what, Dir: dir, Delivery: f.Delivery, Listed: f.listed, Seen: f.seen}
}

// ledger is what the audit log says about the files of a feed.
type ledger struct {
	receipts *receipts.Receipts
	feed     string
	next     event.Offset // the first event that was not read yet
	revision event.Offset // the last event that has changed the ledger

	files      map[string]*knownFile   // by name, without retired files
	deliveries []*knownFile            // the expected files that receipts name, in order; nameless for mere copies
	uploads    map[string]*knownFile   // by name. Filters and removals decide which of them the feed has copied
	reach      map[uint64]event.Offset // by timeline: the end of its last receipt for a file
	last       event.Offset            // the end of the last receipt
	retired    event.Offset

	dirs         []string // all that the feed has had
	dir          string   // the last of them
	copies       bool     // the feed has had the option files
	elsewhere    bool     // the feed's target is no directory
	cut          Range    // the last one, which may not be delivered yet
	cutElsewhere bool     // that cut may have gone to another kind of target

	cutBy       event.NodeID           // the node that began the last cut
	interrupted map[Range]event.NodeID // the earlier cuts that the node which began them has not finished

	settings    receipts.Row                  // the last feed_set
	cutSettings receipts.Row                  // the last feed_set before the last cut
	undelivered []upload                      // after the last receipt, in their order
	removedAt   map[event.FileID]event.Offset // the last removal of each shared file

	others     map[string]bool                      // the other feeds, which may have the same directory
	onDelivery func(d *knownFile, removed []string) // gets each delivery, and the copies that it may lack; may be nil
}

func newLedger(list *receipts.Receipts, feed string) ledger {
	return ledger{receipts: list, feed: feed, next: 1, others: map[string]bool{},
		removedAt: map[event.FileID]event.Offset{}, interrupted: map[Range]event.NodeID{},
		files: map[string]*knownFile{}, uploads: map[string]*knownFile{}, reach: map[uint64]event.Offset{}}
}

// follow reads the new receipts, and keeps only the copies of the retired ones.
func (l *ledger) follow(retired event.Offset) error {
	if retired > l.retired {
		l.retired = retired
		maps.DeleteFunc(l.files, func(_ string, f *knownFile) bool { return f.Last <= retired })
		for i, f := range l.deliveries {
			if f.Last <= retired {
				l.deliveries[i] = &knownFile{Delivery: f.Delivery, expected: true, copies: f.copies}
			}
		}
		l.deliveries = slices.DeleteFunc(l.deliveries, func(f *knownFile) bool {
			return f.Last <= retired && len(f.copies) == 0
		})
	}
	err := l.receipts.From(l.next, func(r *receipts.Row) bool {
		l.next = r.Offset + 1
		if r.Feed == l.feed || r.Kind == event.KindFileUploaded || r.Kind == event.KindFilesRemoved {
			l.add(r)
		} else if !l.others[r.Feed] {
			l.others[r.Feed], l.revision = true, r.Offset
		}
		return true
	})
	if err != nil {
		return fmt.Errorf("cannot read the receipts of feed %s: %w", l.feed, err)
	}
	return nil
}

func (l *ledger) add(r *receipts.Row) {
	l.revision = r.Offset
	switch r.Kind {
	case event.KindFileUploaded:
		l.addUpload(r)
	case event.KindFilesRemoved:
		for _, id := range r.Removed {
			l.removedAt[id] = r.Offset
		}
	case event.KindFeedCut:
		if l.isOpen(l.cut) {
			l.interrupted[l.cut] = l.cutBy
		}
		l.cutBy = nodeOf(r)
		l.cut, l.cutElsewhere, l.cutSettings = Range{r.First, r.Last}, l.elsewhere, l.settings
	case event.KindFeedSet:
		l.settings = *r
		l.dir, l.elsewhere, l.copies = "", r.Name == "", l.copies || r.Copies
		l.cutElsewhere = l.cutElsewhere || l.elsewhere
		if !l.elsewhere {
			l.dir = filepath.Clean(r.Name)
			l.dirs = append(l.dirs, l.dir)
		}
	default:
		l.addReceipt(r)
	}
}

// isOpen reports whether some events are those of a delivery that has begun, and has no receipt yet.
func (l *ledger) isOpen(events Range) bool { return events == l.cut && events.First > l.last }

func nodeOf(r *receipts.Row) event.NodeID {
	return event.NodeID(strings.TrimPrefix(string(r.By), string(event.NodePrincipal(""))))
}

func (l *ledger) addReceipt(r *receipts.Row) {
	by := nodeOf(r)
	if by != l.cutBy {
		l.interrupted[l.cut] = l.cutBy
	}
	l.last = r.Last
	copies, removed := l.takeCopies(r)
	if r.Name != "" {
		_, timeline, _ := parseName(l.feed, r.Name)
		l.reach[timeline] = r.Last
	}
	f := &knownFile{Delivery: Delivery{r.First, r.Last, by, l.dir}, expected: !l.cutElsewhere, copies: copies}
	if r.Last > l.retired {
		f.name, f.sum = r.Name, r.SHA256
	}
	if f.name == "" && len(copies)+len(removed) == 0 {
		return
	}
	if l.onDelivery != nil {
		l.onDelivery(f, removed)
	}
	if f.name != "" { // a format can have no file for a batch in which users only upload
		l.files[r.Name] = f
	}
	if f.expected {
		l.deliveries = append(l.deliveries, f)
	}
}

// expand adds the files of a list whose hash is right.
func (l *ledger) expand(list *knownFile, content []byte) error {
	for line := range strings.Lines(string(content)) {
		if strings.HasPrefix(line, "#") { // its salt
			continue
		}
		hexSum, name, ok := strings.Cut(strings.TrimSuffix(line, "\n"), "  ")
		sum, err := hex.DecodeString(hexSum)
		if !ok || err != nil {
			return fmt.Errorf("%s has a line that is not a hash and a file name", list.name)
		}
		if l.files[name] == nil {
			l.files[name] = &knownFile{Delivery: list.Delivery, name: name, sum: sum,
				expected: list.expected, listed: true}
		}
	}
	list.expanded = true
	return nil
}

// Lacking returns the deliveries to any directory whose receipts name a file that dir lacks, without retired ones.
func Lacking(list *receipts.Receipts, feed, dir string, retired event.Offset) (lacking []Delivery, err error) {
	l := newLedger(list, feed)
	if err := l.follow(retired); err != nil {
		return nil, err
	}
	names, _, err := readNames(dir)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		delete(l.files, name)
	}
	for _, f := range l.deliveries {
		if l.files[f.name] != nil {
			lacking = append(lacking, f.Delivery)
		}
	}
	return lacking, nil
}
