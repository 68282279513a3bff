// Package locked keeps the files of a feed in an S3 bucket with Object Lock. The bucket is a target, not a format: any adapter that
// writes files does so in memory, and this package stores them.
//
//	FOLDER/FEED/pool.txt                     whose folder it is
//	FOLDER/FEED/FEED-FIRST-LAST.EXT          the files of a delivery, as in a directory
//	FOLDER/FEED/files/GUID.EXT               what users shared
//	FOLDER/FEED/FEED-FIRST-LAST.proof.zip    after the receipt: a signed checkpoint, and all else that parley-verify needs
//
// Each timeline after the first has a folder of its own, FOLDER/FEED.tTIMELINE, so that each folder has one history.
//
// Nothing can be taken back there. So a name is written only if it has no version yet, which the list of versions says for earlier
// attempts, and a condition of the request for those under way. The oldest version of a name is the feed's.
package locked

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"parley/compliance"
	"parley/internal/storage/s3"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// Archive is the locked buckets of a node.
type Archive struct {
	Buckets map[string]*s3.Bucket // by name
	Log     compliance.Source
	Index   *auditindex.Index // of Log; it may be nil
	State   func() *chat.State
	Now     func() time.Time
	// Content opens a file that a user shared; fs.ErrNotExist means that it was removed since.
	Content func(context.Context, *event.FileUploaded) (*os.File, error)
	// Prove writes the proof for the deliveries of a feed with the events first..last as a zip file, without their files. before is the
	// state before first, or nil.
	Prove func(ctx context.Context, w io.Writer, feed string, first, last event.Offset, before *chat.State) error
	Spool string // directory for a proof on its way
	// Disk keeps the files of a delivery on their way; nil: they are in memory.
	Disk compliance.Spool

	old inherited
}

// Names returns the names of the buckets.
func (a *Archive) Names() []string { return slices.Sorted(maps.Keys(a.Buckets)) }

// Options are the options of a feed that say where and how its files are locked. None affects what they have.
var Options = []string{"bucket", "folder", "lock", "lock_mode"}

// The modes of a lock, as options and receipts have them.
const (
	strict   = "compliance"
	liftable = "governance"
)

// Settings are the values of Options. Without a bucket the feed has another target.
type Settings struct {
	Bucket       string
	folder, mode string
	years, days  int
}

var (
	period     = regexp.MustCompile(`^(?i)(\d{1,5}) ?(?:(y|years?)|d|days?)$`)
	folderName = regexp.MustCompile(`^[\pL\pN ._/+=-]*$`)
)

// Read takes Options out of those of a feed.
func Read(o *compliance.Options) (s Settings) {
	if s.Bucket = o.Text("bucket", ""); s.Bucket == "" {
		if i := slices.IndexFunc(Options, o.Has); i >= 0 {
			o.Fail("option %s needs the option bucket", Options[i])
		}
		return s
	}
	if o.Has("dir") {
		o.Fail("a feed delivers to a directory or to a bucket, not to both; an empty value removes an option, as in dir=")
	}
	s.folder, s.mode = strings.Trim(o.Text("folder", ""), "/ "), strings.ToLower(o.Text("lock_mode", strict))
	if s.folder != "" && !validFolder(s.folder) {
		o.Fail("option folder is %q; use a path of up to 200 letters, digits, blanks and ._+=-, such as chat/london", s.folder)
	}
	if s.mode != strict && s.mode != liftable {
		o.Fail("option lock_mode is %q; use compliance, which nobody can lift, or governance", s.mode)
	}
	text := o.Text("lock", "")
	if m := period.FindStringSubmatch(strings.TrimSpace(text)); m != nil && m[2] != "" {
		s.years, _ = strconv.Atoi(m[1])
	} else if m != nil {
		s.days, _ = strconv.Atoi(m[1])
	}
	if text == "" {
		o.Fail("option lock is required: how long nobody can delete a delivery, such as 6y or 90d")
	} else if s.years+s.days == 0 || s.years > 100 || s.days > 36500 {
		o.Fail("option lock is %q; use days or years from 1d to 100y, such as 90d or 6y", text)
	}
	return s
}

// validFolder counts the characters itself: a regular expression that counts is slow to compile at every start.
func validFolder(folder string) bool {
	return utf8.RuneCountInString(folder) <= 200 && folderName.MatchString(folder) && fs.ValidPath(folder) &&
		folder != "."
}

// skew is how far the clock of a node may be from that of the server: S3 refuses requests beyond that.
const skew = 15 * time.Minute

// lock returns the lock for what is stored now. It ends at midnight in UTC, and not too early if the node's clock is behind.
func (s *Settings) lock(now time.Time) s3.Lock {
	const day = 24 * time.Hour
	return s3.Lock{Mode: strings.ToUpper(s.mode), Until: s.after(now.Add(skew)).Truncate(day).Add(day)}
}

func (s *Settings) after(t time.Time) time.Time { return t.UTC().AddDate(s.years, 0, s.days) }

// place is the folder of a feed.
type place struct{ bucket, folder string }

func (s *Settings) place(feed string, timeline uint64) place {
	return place{s.Bucket, path.Join(s.folder, feed+event.TimelineTag(timeline))}
}

// timeline returns the timeline on which a feed delivers to the place.
func (p place) timeline(feed string) uint64 {
	return event.TimelineOfTag(strings.TrimPrefix(path.Base(p.folder), feed))
}

// placeOf returns where a delivery is; the bucket is empty if it is in none.
func placeOf(r *event.FeedReceipt) place { return place{r.Lock.Bucket, r.Lock.Folder} }

// present returns where a feed delivers now.
func (a *Archive) present(fd *chat.Feed) place {
	s := Read(compliance.NewOptions(fd.Info.Options))
	return s.place(fd.Name, a.State().Timeline())
}

// Has reports whether a feed delivers to a bucket.
func Has(fd *chat.Feed) bool {
	return fd.Configured() && Read(compliance.NewOptions(fd.Info.Options)).Bucket != ""
}

// stem returns what the names of all files of a delivery begin with.
func stem(r *event.FeedReceipt) string {
	cut := compliance.Cut{Feed: r.Feed, First: r.First, Last: r.Last, Timeline: placeOf(r).timeline(r.Feed)}
	return strings.TrimSuffix(cut.FileName(""), ".")
}

// open returns a folder, without asking its server.
func (a *Archive) open(p place) (*folder, error) {
	b := a.Buckets[p.bucket]
	if b == nil {
		return nil, fmt.Errorf("the configuration of this node has no bucket %q under locked_buckets; it has %s", p.bucket, cmp.Or(strings.Join(a.Names(), ", "), "none"))
	}
	return &folder{b, p.folder + "/"}, nil
}

var errEnough = errors.New("no more events are needed")

// each visits the events of a type among first..last, until visit returns an error. errEnough is none.
func each[E event.Event](ctx context.Context, a *Archive, first, last event.Offset, visit func(*event.Envelope, E) error) error {
	var kind E
	err := a.Index.Find(first, last, auditindex.All{auditindex.Kinds(kind.Kind())}).Each(ctx, a.Log, func(e *event.Envelope) error {
		if v, ok := e.Event.(E); ok {
			return visit(e, v)
		}
		return nil
	})
	if errors.Is(err, errEnough) {
		return nil
	}
	return err
}

// Delivery is a receipt with its own place in the log.
type Delivery struct {
	*event.FeedReceipt
	Offset event.Offset
	At     event.Time
}

// Deliveries visits those of a feed that have one of the events from..to, in order, also those that are in no bucket.
func (a *Archive) Deliveries(ctx context.Context, feed string, from, to event.Offset, visit func(Delivery) error) error {
	return each(ctx, a, from, a.State().Offset(), func(e *event.Envelope, r *event.FeedReceipt) error {
		if r.Feed != feed || r.Last < from {
			return nil
		}
		if r.First > to {
			return errEnough
		}
		err := visit(Delivery{r, e.Offset, e.At})
		if err == nil && r.Last >= to {
			return errEnough
		}
		return err
	})
}

// deliveryOf returns the delivery that has an event; its receipt is nil if there is none.
func (a *Archive) deliveryOf(ctx context.Context, feed string, o event.Offset) (d Delivery, err error) {
	err = a.Deliveries(ctx, feed, o, o, func(found Delivery) error { d = found; return nil })
	return d, err
}
