package log

import (
	"context"
	"fmt"
	"math"
	"slices"

	"parley/log/event"
)

// removalList has the offsets of the events that may name texts to erase, for the entries that were appended since the
// log was opened. It may have more: an entry can be void, or be truncated.
type removalList struct {
	after   event.Index    // it knows nothing of the entries up to this one
	offsets []event.Offset // ascending
}

func (r *removalList) note(e *entry) {
	for i := range e.envelopes {
		if v := &e.envelopes[i]; erases(v.Kind()) {
			at, _ := slices.BinarySearch(r.offsets, v.Offset)
			r.offsets = slices.Insert(r.offsets, at, v.Offset)
		}
	}
}

// since forgets the removals up to an offset, and returns a copy of the rest.
func (r *removalList) since(done event.Offset) removalList {
	kept, _ := slices.BinarySearch(r.offsets, done+1)
	r.offsets = slices.Delete(r.offsets, 0, kept)
	return removalList{r.after, slices.Clone(r.offsets)}
}

func (r removalList) next(o event.Offset) event.Offset { return nextAmong(r.offsets, o) }

// nextAmong returns the first of some ascending offsets from o on, or one beyond the end of every log.
func nextAmong(offsets []event.Offset, o event.Offset) event.Offset {
	if i, _ := slices.BinarySearch(offsets, o); i < len(offsets) {
		return offsets[i]
	}
	return math.MaxUint64
}

// clearsOrPurges reports whether an event is a message that is not erased, and that a removal with a time or a purge
// names.
func (r *eraseRun) clearsOrPurges(v *event.Envelope) bool {
	m, ok := event.MessageOf(v)
	if !ok || v.Erased {
		return false
	}
	clears := func(c removal) bool { return c.room == v.Room && v.Offset < c.at && m.At <= c.Until }
	return slices.ContainsFunc(r.clears, clears) || r.purged.name(v, &m)
}

// findDue returns an offset in each entry that has such a message, ascending. It decodes only entries with bodies. It
// may also return offsets of void entries, in whose place a walk finds other events.
func (r *eraseRun) findDue() (due []event.Offset, err error) {
	ranges := r.ranges
	if len(r.clears) > 0 && r.furthest > 0 {
		ranges = []reach{{1, r.furthest}}
	}
	visit := func(e *entry) error {
		for i := range e.envelopes {
			if r.clearsOrPurges(&e.envelopes[i]) {
				due = append(due, e.envelopes[i].Offset)
				break
			}
		}
		return context.Cause(r.ctx)
	}
	for _, g := range ranges {
		var ends [2]event.Index
		for i, o := range []event.Offset{g.from, g.to} {
			p, ok, err := floorPlace(dbOf(r.l), o)
			if err != nil {
				return nil, err
			}
			if !ok || p.last < o {
				return nil, fmt.Errorf("the log does not say in which entry event %d is: %w", o, event.ErrCorrupt)
			}
			ends[i] = p.index
		}
		if err := r.l.eachWithBody(ends[0], ends[1], visit); err != nil {
			return nil, err
		}
	}
	slices.Sort(due)
	return due, nil
}
