package locked

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"parley/compliance/proof"
	"parley/internal/storage/s3"
	"parley/log/event"
	"parley/projections/chat"
)

// Fault is an object that is not as the receipts say.
type Fault struct {
	Name string // its address
	What string // missing, altered, marker, version, lock, hold, archived or foreign
	Text string // what follows the name in a sentence
}

func (f Fault) String() string { return f.Name + " " + f.Text }

// Reader gets what is read back.
type Reader struct {
	Whole    bool                                       // look at all else in the feed's folders too; only from the first event on
	File     func(name string, content io.Reader) error // the feed's own version of a file; nil: it is only compared
	Fault    func(Fault) error
	Delivery func(Delivery) error // after its files and faults; also for one that is in no bucket
}

// ReadBack reads the deliveries of a feed with the events from..to from their buckets, and compares versions, contents and locks with the
// receipts. 0 is the first event, or the last delivered one. If from is 0, retired deliveries are skipped: their shared
// files are compared, and r gets nothing but the faults of those.
func (a *Archive) ReadBack(ctx context.Context, fd *chat.Feed, from, to event.Offset, r Reader) error {
	r.Whole = r.Whole && from == 0
	holds := newLedger(a.State().TimelineOffset())
	return (&reading{Archive: a, Reader: r, feed: fd, deep: true, holds: holds}).run(ctx, from, to)
}

// Look compares the list of the present folder of a feed with the receipts whose locks last. It needs one request for 1,000 objects, and
// so sees neither contents nor locks.
func (a *Archive) Look(ctx context.Context, fd *chat.Feed, fault func(Fault) error) error {
	return (&reading{Archive: a, Reader: Reader{Whole: true, Fault: fault}, feed: fd}).run(ctx, 0, 0)
}

// reading goes through the receipts and the lists of their folders side by side: names sort like the log.
type reading struct {
	*Archive
	Reader
	feed  *chat.Feed
	deep  bool         // contents and locks are read
	last  event.Offset // of what is compared; later deliveries may be under way
	lists map[place]*list
	holds *ledger // only if deep

	skipping bool // the present delivery is retired, and the caller has not asked for it
}

// list is the list of a folder, as far as it was read.
type list struct {
	*folder
	next   func() (s3.Object, error, bool)
	stop   func()
	ahead  s3.Object       // read and not used; it has no name if there is none
	shared map[string]bool // names of shared files, and whether a delivery has claimed them
	locked uint64          // shared files that the receipts promise
}

func (r *reading) run(ctx context.Context, from, to event.Offset) error {
	r.lists = map[place]*list{}
	defer func() {
		for _, l := range r.lists {
			l.stop()
		}
	}()
	now := r.present(r.feed)
	if to == 0 || to > r.feed.Receipt {
		to = r.feed.Receipt
	}
	r.last = to
	err := r.Deliveries(ctx, r.feed.Name, max(from, 1), to, func(d Delivery) error {
		r.last = max(to, d.Last)
		r.skipping = from == 0 && d.Last <= r.feed.Retired
		if at := placeOf(d.FeedReceipt); at.bucket != "" && (r.deep || at == now) {
			if err := r.delivery(ctx, d); err != nil {
				return err
			}
		}
		if r.Delivery == nil || r.skipping {
			return nil
		}
		return r.Delivery(d)
	})
	for _, at := range slices.SortedFunc(maps.Keys(r.lists), func(a, b place) int { return cmp.Compare(a.bucket+"/"+a.folder, b.bucket+"/"+b.folder) }) {
		switch {
		case err != nil || !r.Whole:
		case at.timeline(r.feed.Name) == r.State().Timeline():
			err = r.rest(ctx, r.lists[at])
		default:
			err = r.countLost(r.lists[at])
		}
	}
	return err
}

func (r *reading) fault(l *list, name, what, format string, args ...any) error {
	if r.skipping && what == "archived" { // the object exists, and the proof does not need its content
		return nil
	}
	return r.Fault(Fault{l.String() + name, what, fmt.Sprintf(format, args...)})
}

// take returns the objects whose names begin with a stem, and reports those before them. The empty stem comes after all names.
func (r *reading) take(ctx context.Context, l *list, stem string) (map[string]s3.Object, error) {
	out := map[string]s3.Object{}
	for ; ; l.ahead = (s3.Object{}) {
		if l.ahead.Name == "" {
			o, err, more := l.next()
			if err != nil || !more {
				return out, err
			}
			l.ahead = o
		}
		switch o := l.ahead; {
		case stem != "" && strings.HasPrefix(o.Name, stem):
			out[o.Name] = o
		case stem != "" && o.Name > stem:
			return out, nil
		default:
			if err := r.other(ctx, l, o); err != nil {
				return nil, err
			}
		}
	}
}

// other looks at an object that has not the name of a delivery with a receipt.
func (r *reading) other(ctx context.Context, l *list, o s3.Object) error {
	first, last, named := rangeOf(r.feed.Name, o.Name)
	switch {
	case len(o.Versions) == 0:
	case o.Name == proof.FileOwner:
		return r.lasting(ctx, l, o)
	case named && first > r.last && last <= r.State().Offset(): // it is being delivered
	case !strings.HasPrefix(o.Name, proof.SharedDir+"/"):
		return r.foreign(l, o)
	default:
		if _, known := l.shared[o.Name]; !known {
			l.shared[o.Name] = false
		}
		if !r.deep {
			return r.lasting(ctx, l, o)
		}
	}
	return nil
}

// lasting is onTop for an object of which only the bucket knows whether it is still locked.
func (r *reading) lasting(ctx context.Context, l *list, o s3.Object) error {
	if o.Markers == 0 && len(o.Versions) == 1 {
		return nil
	}
	has, err := l.bucket.LockOf(ctx, l.prefix+o.Name, o.Versions[0].ID)
	if err != nil || !has.Until.After(r.Now()) {
		return err
	}
	return r.onTop(l, o)
}

// foreign reports an object without a receipt. A locked one cannot be moved away, so a delete marker ends the warning
// of Look. ReadBack still names it.
func (r *reading) foreign(l *list, o s3.Object) error {
	text := "is foreign: the feed has no receipt for it. " +
		"If the pool was put back to an older copy, it may be the only record of lost events"
	if !r.deep {
		if o.Hidden {
			return nil
		}
		text += ". Keep a copy, and hide the object with a delete marker (aws s3 rm)"
	}
	return r.fault(l, o.Name, "foreign", "%s", text)
}

// rest looks at what follows the last delivery in a folder, and at its shared files.
func (r *reading) rest(ctx context.Context, l *list) error {
	if _, err := r.take(ctx, l, ""); err != nil {
		return err
	}
	if !r.deep {
		return r.lacks(l, proof.SharedDir+"/", uint64(len(l.shared)), l.locked, "files that users shared")
	}
	err := each(ctx, r.Archive, r.last+1, r.State().Offset(), func(_ *event.Envelope, u *event.FileUploaded) error {
		delete(l.shared, sharedName(u)) // it is being delivered
		return nil
	})
	for _, name := range slices.Sorted(maps.Keys(l.shared)) {
		if err == nil && !l.shared[name] {
			err = r.foreign(l, s3.Object{Name: name})
		}
	}
	return err
}

// countLost reports, as one finding, what follows the last receipt in the folder of an earlier timeline.
func (r *reading) countLost(l *list) error {
	count := 0
	for o, more := l.ahead, true; more; {
		if _, _, named := rangeOf(r.feed.Name, o.Name); named && len(o.Versions) > 0 {
			count++
		}
		var err error
		if o, err, more = l.next(); err != nil {
			return err
		}
	}
	if count == 0 {
		return nil
	}
	return r.fault(l, "", "foreign", "is the folder of an earlier timeline. Its objects after the last receipt are "+
		"not checked, and may be the only record of lost events: %d", count)
}

func (r *reading) lacks(l *list, name string, has, want uint64, what string) error {
	if has >= want {
		return nil
	}
	return r.fault(l, name, "missing", "lacks %d of %d %s", want-has, want, what)
}

func (r *reading) delivery(ctx context.Context, d Delivery) error {
	at, stem := placeOf(d.FeedReceipt), stem(d.FeedReceipt)
	l := r.lists[at]
	if l == nil {
		f, err := r.open(at)
		if err != nil {
			return err
		}
		after := stem
		if r.Whole {
			after = ""
		}
		l = &list{folder: f, shared: map[string]bool{}}
		l.next, l.stop = iter.Pull2(f.objects(ctx, "", after))
		r.lists[at] = l
	}
	there, err := r.take(ctx, l, stem)
	if err != nil || !r.deep && r.ended(d) {
		return err
	}
	c := &comparison{r, l, d, there}
	if r.skipping {
		return c.sharedFiles(ctx) // they are never retired, because a later message can link to them
	}
	// The newest proof may be on its way, and in a backlog most deliveries have none of their own.
	if name := proofName(d.FeedReceipt); there[name].Name != "" || d.Last < r.feed.Receipt && due(d.First, d) {
		if _, err := c.object(ctx, c.take(name), "", nil, nil); err != nil {
			return err
		}
	}
	if err := c.files(ctx); err != nil {
		return err
	}
	return c.sharedFiles(ctx)
}

func (r *reading) ended(d Delivery) bool { return !d.Lock.Until.UTC().After(r.Now()) }

// onTop reports what was laid on the feed's own version.
func (r *reading) onTop(l *list, o s3.Object) (err error) {
	if o.Markers > 0 {
		err = r.fault(l, o.Name, "marker", "was deleted: it has a delete marker. The lock has kept the delivered version, which is read by its id; remove the marker")
	}
	if n := len(o.Versions); err == nil && n > 1 {
		err = r.fault(l, o.Name, "version", "has %d versions, and only one is the feed's; the newest is %s, of %s", n, o.Versions[n-1].ID, o.Versions[n-1].At.UTC().Format(time.RFC3339))
	}
	return err
}

// comparison compares one delivery with what its folder has.
type comparison struct {
	*reading
	list  *list
	d     Delivery
	there map[string]s3.Object // those of the delivery that are not compared yet
}

func (c *comparison) take(name string) s3.Object {
	o := c.there[name]
	delete(c.there, name)
	o.Name = name
	return o
}

// files compares the file that the receipt names, and those that it lists.
func (c *comparison) files(ctx context.Context) error {
	d, known := c.d, true // whether the names of all files are known
	if d.Name != "" {
		var text bytes.Buffer
		keep := io.Discard
		if proof.IsList(d.Name) {
			keep = &text
		}
		sound, err := c.object(ctx, c.take(d.Name), d.Lock.Version, d.SHA256, keep)
		if err != nil {
			return err
		}
		var listed []proof.Listed
		if known = !proof.IsList(d.Name) || sound && c.deep; known {
			listed, err = proof.ParseList(text.Bytes())
		}
		for i := 0; i < len(listed) && err == nil; i++ {
			_, err = c.object(ctx, c.take(listed[i].Name), "", listed[i].SHA256, io.Discard)
		}
		if err != nil {
			return err
		}
	}
	others := uint64(0)
	for _, name := range slices.Sorted(maps.Keys(c.there)) {
		var err error
		switch o := c.there[name]; {
		case len(o.Versions) == 0:
		case known:
			err = c.foreign(c.list, o)
		default:
			others, err = others+1, c.onTop(c.list, o)
		}
		if err != nil {
			return err
		}
	}
	if known {
		return nil
	}
	return c.lacks(c.list, d.Name, others, d.Lock.Files-1, "files that it lists")
}

// sharedFiles compares the files that users shared. The receipt has their number: it depends on the feed's filter and on removals.
func (c *comparison) sharedFiles(ctx context.Context) error {
	d, found := c.d, uint64(0)
	if c.list.locked += d.Lock.Shared; !c.deep || d.Lock.Shared == 0 {
		return nil
	}
	err := each(ctx, c.Archive, d.First, d.Last, func(_ *event.Envelope, u *event.FileUploaded) error {
		o, err := c.list.object(ctx, sharedName(u))
		if err == nil && len(o.Versions) > 0 {
			found, c.list.shared[o.Name] = found+1, true
			_, err = c.object(ctx, o, "", u.SHA256, io.Discard)
		}
		return err
	})
	if err != nil {
		return err
	}
	return c.lacks(c.list, proof.SharedDir+"/", found, d.Lock.Shared, fmt.Sprintf("files that users shared in events %d to %d", d.First, d.Last))
}

// object compares an object, and reports whether it has the right content. version is empty for the oldest. Its content is read if its sum
// is known, and copied to keep.
func (c *comparison) object(ctx context.Context, o s3.Object, version string, sum []byte, keep io.Writer) (sound bool, err error) {
	l, want := c.list, lockOf(&c.d.Lock)
	i := slices.IndexFunc(o.Versions, func(v s3.Version) bool { return version == "" || v.ID == version })
	switch {
	case i < 0 && c.ended(c.d):
		return false, c.fault(l, o.Name, "missing", "is missing; its lock ended on %s, so prove a later period", want.Until.Format(time.DateOnly))
	case i < 0 && len(o.Versions) > 0:
		return false, c.fault(l, o.Name, "missing", "was replaced: the delivered version %s is gone, although it was %s", version, describe(want))
	case i < 0:
		return false, c.fault(l, o.Name, "missing", "is missing, although it was %s", describe(want))
	}
	if err := c.onTop(l, o); err != nil || !c.deep {
		return true, err
	}
	version = o.Versions[i].ID
	has, err := l.bucket.LockOf(ctx, l.prefix+o.Name, version)
	if err == nil && !holds(has, want) && !c.ended(c.d) {
		err = c.fault(l, o.Name, "lock", "is %s, but its receipt says that it is %s", describe(has), describe(want))
	}
	if err == nil {
		err = c.legalHold(ctx, o.Name, version)
	}
	if err != nil || sum == nil {
		return true, err
	}
	got, err := l.read(ctx, o.Name, version, func(content io.Reader) error {
		if content = io.TeeReader(content, keep); c.File != nil && !c.skipping {
			return c.File(o.Name, content)
		}
		_, err := io.Copy(io.Discard, content)
		return err
	})
	if s3.Archived(err) {
		return false, c.fault(l, o.Name, "archived", "was not compared: its version %s is in an archive storage class "+
			"such as Glacier, where it cannot be read; restore it (aws s3api restore-object), and prove again", version)
	}
	if err == nil && !bytes.Equal(got, sum) {
		return false, c.fault(l, o.Name, "altered", "is altered: its version %s has another content than was delivered", version)
	}
	return true, err
}

// legalHold reports an object whose legal hold the pool has set, and somebody else has removed.
func (c *comparison) legalHold(ctx context.Context, name, version string) error {
	t, position := deliveredTrack, filesPosition(c.d)
	switch {
	case name == proofName(c.d.FeedReceipt):
		position = proofPosition(c.d)
	case strings.HasPrefix(name, proof.SharedDir+"/"):
		t = sharedTrack
	}
	fd, _ := c.State().Feed(c.feed.Name) // a release may be under way
	if err := c.holds.read(ctx, c.Archive, fd.Name, fd.HoldStep); err != nil || !c.holds.tracks[t].held.has(position) {
		return err
	}
	on, err := c.list.bucket.LegalHold(ctx, c.list.prefix+name, version)
	if err != nil || on {
		return err
	}
	return c.fault(c.list, name, "hold", "is under a legal hold, but somebody has removed the hold of its version %s "+
		"in the bucket; set it again (aws s3api put-object-legal-hold)", version)
}
