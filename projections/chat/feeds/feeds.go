// Package feeds keeps the state of each compliance feed: its configuration, the node that owns it, and how far it has
// delivered. One node at a time owns a feed. Each change of owner begins a new epoch with a higher number, and the pool
// refuses commands that carry the number of an earlier epoch. A feed delivers one range of events (a cut) at a time; a
// receipt records that the range is done.
package feeds

import (
	"fmt"
	"iter"
	"slices"

	"parley/log/event"
	"parley/projections/internal/table"
)

// Feed is a compliance feed.
//
//wiregen:method code
type Feed struct {
	Name     string       `wire:"1"`
	Owner    event.NodeID `wire:"2"`
	Epoch    uint64       `wire:"3"` // fencing epoch of the owner
	CutFirst event.Offset `wire:"4"` // the open cut; 0: none
	CutLast  event.Offset `wire:"5"`
	// last offset delivered, 0: none yet. A feed that starts in the middle of the log has the offset before its first
	// event
	Receipt event.Offset      `wire:"6"`
	Last    event.FeedReceipt `wire:"7"`
	At      event.Time        `wire:"8"` // of the last receipt

	// of the newest event that set, removed, paused or resumed it; 0: a feed of the nodes' configuration files
	Revision  event.Offset   `wire:"9"`
	Info      event.FeedInfo `wire:"10"` // the present configuration; empty without a revision
	CutInfo   event.FeedInfo `wire:"11"` // the configuration when the open cut was made
	CutFormat string         `wire:"18"` // of the files of the open cut; see event.FeedCut and SendFilesApart
	Paused    bool           `wire:"12"`
	Reason    string         `wire:"13"` // of the pause
	Removed   bool           `wire:"14"`

	Refused   uint64       `wire:"16"` // files that the target has refused for good and that nobody has released
	RefusedAt event.Offset `wire:"17"` // of the first receipt that names one

	// of the event that set it, or set it again after a removal; for a feed of the nodes' configuration files: that
	// claimed it first
	Since event.Offset `wire:"15"`

	HoldStep event.Offset `wire:"19"` // of its last event.FeedHoldChanged; 0: none

	Retired   event.Offset `wire:"20"` // the deliveries up to this event may be deleted; 0: none
	RetiredAt event.Offset `wire:"21"` // of the event.FeedRetired that says so

	CutSalted bool             `wire:"22"` // the files of the open cut get salts; see SaltCut
	Damage    event.FeedDamage `wire:"23"` // of the last event.FeedChecked
}

// Configured reports whether the feed is configured in the log, and not in the nodes' configuration files.
func (f *Feed) Configured() bool { return f.Info.Adapter != "" && !f.Removed }

func (f *Feed) closeCut() {
	f.CutFirst, f.CutLast, f.CutInfo, f.CutFormat, f.CutSalted = 0, 0, event.FeedInfo{}, "", false
}

// SyslogAdapter is the adapter that sends security events to a SIEM, without message texts.
const SyslogAdapter = "syslog"

// IsArchive reports whether the feed can deliver messages. A syslog feed cannot: it covers no room, nothing waits for
// it, and it has no proof.
func (f *Feed) IsArchive() bool { return f.Info.Adapter != SyslogAdapter }

// Active reports whether the feed can be paused, resumed or removed: it is configured in the log, or a node has claimed it.
func (f *Feed) Active() bool { return !f.Removed && (f.Epoch != 0 || f.Configured()) }

// MinEvery is the shortest interval between two cuts: 1 s in nanoseconds.
const MinEvery = 1_000_000_000

// Feeds has all feeds. It is a copy-on-write value: Copy takes O(1).
type Feeds struct {
	rows  table.Keyed[string, Feed]
	clock clock
}

// New returns an empty Feeds. The arguments are the row prefixes of the table and of the clock.
func New(prefix, clockPrefix byte) Feeds {
	return Feeds{table.NewKeyed(prefix, 0, func(f *Feed) string { return f.Name }, (*Feed).code), clock{prefix: clockPrefix}}
}

// Copy returns an independent copy in O(1). Only the owner of t may call it.
func (t *Feeds) Copy() Feeds { return Feeds{table.Copy(t.rows), t.clock.copy()} }

// Rows returns the table and the clock.
func (t *Feeds) Rows() (rows, clock table.Rows) { return t.rows, &t.clock }

// Feed returns a feed, also one that was removed.
func (t *Feeds) Feed(name string) (Feed, bool) { return t.rows.Value(name) }

// Len returns the number of feeds, including removed ones.
func (t *Feeds) Len() int { return t.rows.Len() }

// All returns all feeds, by name, also those that were removed.
func (t *Feeds) All() iter.Seq[Feed] { return t.rows.All() }

// Slowest returns the offset up to which all archive feeds configured in the log have receipts, at most head. Paused
// feeds count.
func (t *Feeds) Slowest(head event.Offset) event.Offset {
	t.rows.Scan(func(f *Feed) bool {
		if f.Configured() && f.IsArchive() {
			head = min(head, f.Receipt)
		}
		return true
	})
	return head
}

func (t *Feeds) copyOf(name string) *Feed {
	if f := t.rows.Get(name); f != nil {
		c := *f
		return &c
	}
	return &Feed{Name: name}
}

// Fold applies an event of feeds; known is false for other events. An error means that the event cannot have happened.
func (t *Feeds) Fold(e *event.Envelope, save table.Saver) (known bool, err error) {
	var f *Feed
	switch v := e.Event.(type) {
	case *event.FeedClaimed:
		f, err = t.claimed(e, v)
	case *event.FeedCut:
		f, err = t.cut(e, v)
	case *event.FeedReceipt:
		f, err = t.received(e, v)
	case *event.FeedSet:
		f, err = t.set(e, v)
	case *event.FeedRemoved:
		if f, err = t.active(v.Feed); err == nil {
			f.Removed, f.Paused, f.Reason, f.Revision = true, false, "", e.Offset
			if f.Info.Adapter == "" { // if it returns to the configuration files, a node must claim it again
				f.Owner = ""
			}
		}
	case *event.FeedPaused:
		if f, err = t.active(v.Feed); err == nil {
			f.Paused, f.Reason, f.Revision = true, v.Reason, e.Offset
		}
	case *event.FeedResumed:
		if f, err = t.active(v.Feed); err == nil {
			f.Paused, f.Reason, f.Revision = false, "", e.Offset
			if !v.StillRefused {
				f.Refused, f.RefusedAt = 0, 0
			}
		}
	case *event.FeedReleased:
		if f, err = t.active(v.Feed); err == nil {
			f.Refused, f.RefusedAt = 0, 0
		}
	case *event.FeedHoldChanged:
		if t.rows.Get(v.Feed) == nil {
			return true, fmt.Errorf("there is no feed %s", v.Feed)
		}
		f = t.copyOf(v.Feed)
		f.HoldStep = e.Offset
	case *event.FeedRetired:
		f, err = t.retired(e, v)
	case *event.FeedChecked:
		if t.rows.Get(v.Feed) == nil {
			return true, fmt.Errorf("there is no feed %s", v.Feed)
		}
		f = t.copyOf(v.Feed)
		f.Damage = v.Damage
	default:
		return false, nil
	}
	if err == nil {
		t.rows.Put(save, f)
	}
	return true, err
}

// DropOpenCuts makes the feeds begin their unfinished deliveries again, because a new timeline gives them other names.
// So a delivery is on one timeline from its cut to its receipt.
func (t *Feeds) DropOpenCuts(save table.Saver) {
	for _, f := range slices.Collect(t.All()) {
		if f.CutFirst != 0 {
			f.closeCut()
			t.rows.Put(save, &f)
		}
	}
}

// SendFilesApart gives the cut that a feed has just begun the form of 0.6, if the feed sends mail: each shared file is
// a mail of its own. The event of the cut keeps event.Format03, because earlier verifiers can check such mails, but
// would take another format for an alteration.
func (t *Feeds) SendFilesApart(name string, save table.Saver) {
	if f := t.copyOf(name); f.CutInfo.Adapter == "smtp" {
		f.CutFormat = event.Format06
		t.rows.Put(save, f)
	}
}

// SaltCut gives salts to the files of the cut that a feed has just begun. A cut from before format 0.8 is finished
// without them, because its target may have some of its files already.
func (t *Feeds) SaltCut(name string, save table.Saver) {
	if f := t.copyOf(name); !f.CutSalted {
		f.CutSalted = true
		t.rows.Put(save, f)
	}
}

// active returns a copy of a feed if it is active.
func (t *Feeds) active(name string) (*Feed, error) {
	f := t.copyOf(name)
	if !f.Active() {
		return nil, fmt.Errorf("there is no feed %s", name)
	}
	return f, nil
}

func (t *Feeds) claimed(e *event.Envelope, v *event.FeedClaimed) (*Feed, error) {
	f := t.copyOf(v.Feed)
	if v.Epoch != f.Epoch+1 {
		return nil, fmt.Errorf("feed %s gets epoch %d after epoch %d", v.Feed, v.Epoch, f.Epoch)
	}
	if f.Since == 0 || v.Again {
		f.Since, f.Removed = e.Offset, false
	}
	f.Owner, f.Epoch = e.Node, v.Epoch
	return f, nil
}

// cut opens a cut, or makes the open one smaller.
func (t *Feeds) cut(e *event.Envelope, v *event.FeedCut) (*Feed, error) {
	f := t.copyOf(v.Feed)
	if f.Epoch == 0 || v.Epoch != f.Epoch || v.Smaller != (f.CutFirst != 0) || v.Smaller && v.Last >= f.CutLast || v.First != f.Receipt+1 || v.Last < v.First || v.Last >= e.Offset {
		return nil, fmt.Errorf("feed %s in epoch %d has a receipt up to event %d and delivers events %d to %d, and is to deliver events %d to %d in epoch %d", v.Feed, f.Epoch,
			f.Receipt, f.CutFirst, f.CutLast, v.First, v.Last, v.Epoch)
	}
	f.CutFirst, f.CutLast, f.CutInfo, f.CutFormat = v.First, v.Last, f.Info, v.Format
	return f, nil
}

func (t *Feeds) received(e *event.Envelope, v *event.FeedReceipt) (*Feed, error) {
	f := t.copyOf(v.Feed)
	if f.CutFirst == 0 || v.Epoch != f.Epoch || v.First != f.CutFirst || v.Last != f.CutLast {
		return nil, fmt.Errorf("feed %s in epoch %d delivers events %d to %d, and gets a receipt for events %d to %d in epoch %d", v.Feed, f.Epoch,
			f.CutFirst, f.CutLast, v.First, v.Last, v.Epoch)
	}
	f.closeCut()
	f.Receipt, f.Last, f.At = v.Last, *v, e.At
	if n := uint64(len(v.Refused)); n > 0 {
		if f.Refused == 0 {
			f.RefusedAt = e.Offset
		}
		f.Refused += n
	}
	return f, nil
}

func (t *Feeds) retired(e *event.Envelope, v *event.FeedRetired) (*Feed, error) {
	f := t.copyOf(v.Feed)
	if v.Last <= f.Retired || v.Last > f.Receipt {
		return nil, fmt.Errorf("feed %s keeps the deliveries of events %d to %d, and is to retire those up to event %d",
			v.Feed, f.Retired+1, f.Receipt, v.Last)
	}
	f.Retired, f.RetiredAt = v.Last, e.Offset
	return f, nil
}

func (t *Feeds) set(e *event.Envelope, v *event.FeedSet) (*Feed, error) {
	f := t.copyOf(v.Feed)
	begun := f.Epoch != 0 || f.Revision != 0
	switch {
	case v.From != 0 && begun:
		return nil, fmt.Errorf("feed %s has delivered up to event %d, so it cannot start at event %d", v.Feed, f.Receipt, v.From)
	case v.From > e.Offset:
		return nil, fmt.Errorf("feed %s cannot start at event %d, which is after this event", v.Feed, v.From)
	case v.Info.Adapter == "":
		return nil, fmt.Errorf("feed %s has no adapter", v.Feed)
	}
	if v.From != 0 {
		f.Receipt = v.From - 1
	}
	if f.Removed || f.Since == 0 {
		f.Since = e.Offset
	}
	f.Info, f.Removed, f.Revision = v.Info, false, e.Offset
	return f, nil
}

// Equal reports whether two configurations are the same.
func Equal(a, b *event.FeedInfo) bool {
	return a.Adapter == b.Adapter && slices.Equal(a.Options, b.Options) && slices.Equal(a.Rooms, b.Rooms) &&
		slices.Equal(a.Categories, b.Categories) && slices.Equal(a.Kinds, b.Kinds) && a.Every == b.Every && a.MaxEvents == b.MaxEvents &&
		a.Template == b.Template
}
