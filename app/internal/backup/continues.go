package backup

import (
	"bytes"
	"slices"

	"parley/app/internal/backup/internal/prepared"
	"parley/log"
	"parley/log/event"
)

// overlap is the beginning of a history that a prepared log has already. It shows that a backup continues this log:
// otherwise the backup's batches would be void there, and a restore would end early without an error. A nil overlap is
// an empty one.
type overlap struct {
	log    *log.Log
	dir    string // of the preparation
	domain string
	end    Mark

	timeline uint64 // on which the log ends

	// The entries with the first and the last event. The chain value in the last one vouches for all events before it.
	// The first one tells another pool at once.
	firstBatch, lastBatch event.Index
}

// overlapOf returns the overlap of a log after whose entries the pool is r.
func overlapOf(l *log.Log, r *Applied, dir string) (*overlap, error) {
	if r.Entry == 0 {
		return nil, nil
	}
	o := &overlap{log: l, dir: dir, domain: r.State.Domain(), end: r.Mark, timeline: r.State.Timeline()}
	if r.Event == 0 {
		return o, nil
	}
	first, err := l.Read(1, 1)
	if err != nil {
		return nil, unreadable(dir, err)
	}
	last, err := l.Read(r.Event, 1)
	if err != nil {
		return nil, unreadable(dir, err)
	}
	o.firstBatch, o.lastBatch = first[0].Index, last[0].Index
	return o, nil
}

// knownParts returns how many files at the beginning of the path to a moment have nothing new. The entries of the next
// file that the log has must be passed to compare.
func (o *overlap) knownParts(path []Part, m Moment) (int, error) {
	if o == nil {
		return 0, nil
	}
	end := path[len(path)-1]
	if o.domain != "" && end.Domain != o.domain {
		return 0, unusable("%s was prepared for the pool %s, and the backup belongs to %s; give that pool's backup, %s",
			o.dir, o.domain, end.Domain, prepared.StartAgain)
	}
	if !m.covers(o.end.Event, o.end.At) || m.lastEntry > 0 && m.lastEntry < o.end.Entry {
		return 0, unusable("%s has the events up to %d, at %s, and cannot go back to %s; %s",
			o.dir, o.end.Event, o.end.At, m, prepared.StartAgain)
	}
	next := slices.IndexFunc(path, func(p Part) bool { return p.To.Entry > o.end.Entry })
	reached := end.To
	if next >= 0 {
		reached = path[next].From
	} else {
		next = len(path)
	}
	sameEvents := reached.Event == o.end.Event && reached.Chain == o.end.Chain
	switch {
	case reached.Entry == o.end.Entry && !reached.same(o.end):
		return 0, o.diverged()
	case sameEvents, next < len(path) && (reached.Entry < o.lastBatch || o.end.Event == 0):
		return next, nil
	case next == len(path) && reached.Event < o.end.Event:
		return 0, o.endsEarly(reached)
	}
	return 0, o.diverged()
}

// endsEarly returns the error for a backup that has fewer events than the log.
func (o *overlap) endsEarly(end Mark) error {
	if end.Event > 0 {
		own, err := o.log.Read(end.Event, 1)
		if err != nil {
			return unreadable(o.dir, err)
		}
		if own[0].Chain.String() != end.Chain {
			return o.diverged()
		}
	}
	return unusable("%s has the events up to %d, but the backup ends at event %d; give the backup that it was "+
		"prepared from, with all its files, %s", o.dir, o.end.Event, end.Event, prepared.StartAgain)
}

// has reports whether the log has an entry with the index of e.
func (o *overlap) has(e *log.Record) bool { return o != nil && e.Index <= o.end.Entry }

// compare refuses an entry of the backup that shows another history than the log's.
func (o *overlap) compare(e *log.Record) error {
	if e.Index != o.firstBatch && e.Index < o.lastBatch {
		return nil
	}
	own, err := o.log.Record(e.Index)
	if err != nil {
		return unreadable(o.dir, err)
	}
	if own.Term != e.Term || own.Type != e.Type || !bytes.Equal(withoutBodies(&own), withoutBodies(e)) {
		return o.diverged()
	}
	return nil
}

// withoutBodies returns the data of an entry that no erasure changes.
func withoutBodies(e *log.Record) []byte {
	if e.Type == 0 {
		if head, _, err := event.Split(e.Data); err == nil {
			return head
		}
	}
	return e.Data
}

// divergence is the error for a backup with another history than a prepared log.
type divergence struct {
	error
	timeline uint64 // on which the log ends
}

func (d divergence) Unwrap() error { return d.error }

func (o *overlap) diverged() error {
	err := unusable("the backup does not continue %s, which was prepared from another pool or timeline up to event "+
		"%d; give that backup (see --timeline), %s", o.dir, o.end.Event, prepared.StartAgain)
	return divergence{err, o.timeline}
}
