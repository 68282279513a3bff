package feeds

import (
	"slices"
	"sort"

	"parley/log/event"
	"parley/projections/internal/table"
)

// spacing is the shortest time between two spans.
const spacing = 1_000_000_000 // 1 s, in nanoseconds

// precision bounds the length of a span: it is at most its age divided by precision, or spacing.
const precision = 16

// span is a range of the log with events that feeds have to deliver.
type span struct {
	first, last event.Offset `wire:"1,2"` // last is 0 in the newest span, which is open
	from, to    event.Time   `wire:"3,4"` // time of the first event, and a time not before that of the last
}

// clock knows the times of the events that feeds have to deliver: to the second for new events, to a sixteenth of their
// age for old ones, so that a log of ten years takes some hundred spans. A time is never too late.
type clock struct {
	spans  []span `wire:"1"`
	prefix byte   `wire:"-"`
	owned  bool   `wire:"-"` // no copy shares spans, so note may change them in place
}

// copy returns an independent clock. Only the owner may call it, unless k has not changed since the last copy.
func (k *clock) copy() clock {
	if k.owned {
		k.owned = false
	}
	return *k
}

// note adds an event that feeds have to deliver. before is the last such event, 0 if there was none.
func (k *clock) note(save table.Saver, at event.Time, offset, before event.Offset) {
	n := len(k.spans)
	if n > 0 && at-k.spans[n-1].from < spacing {
		return
	}
	next := k.spans[:0] // it never overtakes the loop
	if !k.owned {
		next, k.owned = make([]span, 0, n+1), true
	}
	for i, s := range k.spans {
		if i == n-1 {
			s.last, s.to = before, s.from+spacing // the next span begins later than that
		}
		// Merge two old spans if they are old enough for their common length.
		if m := len(next); m > 0 && s.to-next[m-1].from <= (at-s.to)/precision {
			next[m-1].last, next[m-1].to = s.last, s.to
			continue
		}
		next = append(next, s)
	}
	k.spans = append(next, span{first: offset, from: at})
	if save != nil {
		save.Set(k.key(), k.encode())
	}
}

// after returns a time not later than that of the first event after an offset that feeds have to deliver, 0 if there is
// none. newest is the last such event.
func (k *clock) after(offset, newest event.Offset) event.Time {
	if newest <= offset {
		return 0
	}
	i := sort.Search(len(k.spans), func(i int) bool { return k.spans[i].last > offset || k.spans[i].last == 0 })
	if i == len(k.spans) {
		return 0
	}
	return k.spans[i].from
}

func (k *clock) key() []byte { return []byte{k.prefix} }

func (k *clock) encode() []byte { return table.Encode(k, (*clock).code) }

// Load implements table.Rows.
func (k *clock) Load(key, value []byte) error {
	return table.Decode(key, value, func(*clock) []byte { return k.key() }, (*clock).code, func(v *clock) { k.spans = v.spans })
}

// Each implements table.Rows.
func (k *clock) Each(yield func(key, value []byte) bool) bool {
	return len(k.spans) == 0 || yield(k.key(), k.encode())
}

// Housekeeping reports whether an event alone is no reason for a cut: events of feeds themselves, which would cause
// each other for ever, the daily key, and the start and loss of a node. If the latter ends sessions, feeds do have to deliver it.
func Housekeeping(e event.Event) bool {
	switch e.(type) {
	case *event.FeedClaimed, *event.FeedCut, *event.FeedReceipt, *event.NodeStarted, *event.NodeLost, *event.CommandKeySet:
		return true
	case *event.FeedHoldChanged: // it follows each delivery while a legal hold lasts
		return true
	case *event.TimeSkipped: // it comes with a start
		return true
	case *event.IndexMarked, *event.IndexCommitted: // they come daily
		return true
	}
	return false
}

// Note adds an event that feeds have to deliver. before is the last such event, 0 if there was none.
func (t *Feeds) Note(e *event.Envelope, before event.Offset, save table.Saver) {
	t.clock.note(save, e.At, e.Offset, before)
}

// Redate lets the events that were dated after now wait from now on.
func (t *Feeds) Redate(now event.Time, save table.Saver) {
	k := &t.clock
	k.spans = slices.Clone(k.spans)
	for i := range k.spans {
		k.spans[i].from, k.spans[i].to = min(k.spans[i].from, now), min(k.spans[i].to, now)
	}
	if save != nil && len(k.spans) > 0 {
		save.Set(k.key(), k.encode())
	}
}

// Waits returns the time of the oldest event that a feed has not delivered, 0 if there is none. It is exact to a second
// or to a sixteenth of the event's age, and never too late. newest is the last event noted.
func (t *Feeds) Waits(f *Feed, newest event.Offset) event.Time {
	return t.clock.after(f.Receipt, newest)
}

// counted calls yield for the feeds with these names, or for all feeds if names is empty, without removed ones.
func (t *Feeds) counted(names []string, yield func(*Feed) bool) {
	t.rows.Scan(func(f *Feed) bool {
		return f.Removed || len(names) > 0 && !slices.Contains(names, f.Name) || yield(f)
	})
}
