package log

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"parley/log/event"
)

// WaitFor returns when the mark has reached an offset, ctx ends, or the log is closed.
func (l *Log) WaitFor(ctx context.Context, o event.Offset) error {
	return l.wait(ctx, o, nil)
}

// wait waits until the mark has reached o, or until stop is closed.
func (l *Log) wait(ctx context.Context, o event.Offset, stop <-chan struct{}) error {
	for {
		l.mu.Lock()
		head, advanced := l.mark.Offset, l.advanced
		l.mu.Unlock()
		if head >= o {
			return nil
		}
		select {
		case <-advanced:
		case <-l.closed:
			return ErrClosed
		case <-stop:
			return ErrClosed
		case <-ctx.Done():
			return fmt.Errorf("stopped waiting for event %d: %w", o, context.Cause(ctx))
		}
	}
}

// maxRunFileText bounds the memory of a read: a run ends once it has this many bytes of the texts of files.
// Other texts are short enough for the number of events to do that.
const maxRunFileText = 4 << 20

// Read returns committed events from an offset on (0 means the first), in order, at most maxEvents. With maxEvents < 1
// it returns the rest of the entry with the first one. It never waits: if the log does not have the offset yet, it
// returns none. A run with long texts of files (event.FileRead) ends early, so only an empty one is the end of the log.
//
// Envelopes and their events are shared with other readers; do not change them.
func (l *Log) Read(from event.Offset, maxEvents int) (out []event.Envelope, err error) {
	return l.read(nil, from, maxEvents)
}

// ReadInto is Read for a caller that reads often and keeps nothing: the result uses the memory of buffer if it fits.
// It is never shared with other readers, but its events are.
func (l *Log) ReadInto(buffer []event.Envelope, from event.Offset, maxEvents int) ([]event.Envelope, error) {
	if buffer == nil {
		buffer = []event.Envelope{}
	}
	return l.read(buffer[:0], from, max(maxEvents, 1))
}

// read appends to out. If that is nil, it may return the envelopes of an entry themselves.
func (l *Log) read(out []event.Envelope, from event.Offset, maxEvents int) (_ []event.Envelope, err error) {
	if err := l.enter(); err != nil {
		return nil, err
	}
	defer l.leave()
	from = max(from, 1)
	head := l.Head()
	if from > head.Offset {
		return nil, nil
	}
	shared, generation := out == nil, l.entries.generation()
	if run := l.entries.run(from, maxEvents); shared && run != nil {
		return run, nil
	}
	e, err := l.holding(from)
	if err != nil {
		return nil, err
	}
	size := e.size
	run := e.envelopes[from-e.first():]
	if maxEvents >= 1 {
		run = run[:min(len(run), maxEvents)]
	}
	if len(run) >= maxEvents || e.last() >= head.Offset {
		if out == nil {
			return slices.Clip(run), nil
		}
		return append(out, run...), nil
	}
	out = append(slices.Grow(out, int(min(uint64(maxEvents), uint64(head.Offset-from)+1, 1<<13))), run...)
	s := sequelAfter(l, e, head)
	defer func() { err = errors.Join(err, s.close()) }()
	fileText := fileTextIn(run)
	for len(out) < maxEvents && s.at.Offset < head.Offset && fileText < maxRunFileText {
		if e, err = s.next(); err != nil {
			return nil, fmt.Errorf("cannot read event %d: %w", s.at.Offset+1, err)
		}
		out = append(out, e.envelopes[:min(len(e.envelopes), maxEvents-len(out))]...)
		size += e.size
		fileText += fileTextIn(e.envelopes)
	}
	if shared && len(out) == maxEvents {
		out = slices.Clip(out)
		l.entries.putRun(out, size, generation)
	}
	return out, nil
}

// holding returns the entry with an offset, which must be committed.
func (l *Log) holding(from event.Offset) (*entry, error) {
	if e := l.entries.beginningWith(from); e != nil {
		return e, nil
	}
	p, ok, err := floorPlace(rowsOf(l), from)
	if err != nil {
		return nil, fmt.Errorf("cannot read event %d: %w", from, err)
	}
	if !ok || p.last < from {
		return nil, fmt.Errorf("the log does not say in which entry event %d is: %w", from, event.ErrCorrupt)
	}
	gen := l.entries.generation()
	e, err := readEntry(l, rowsOf(l), p.index)
	if err != nil {
		return nil, fmt.Errorf("cannot read event %d: %w", from, err)
	}
	if e == nil || e.first() != p.first || e.last() != p.last {
		return nil, fmt.Errorf("entry %d does not have event %d: %w", p.index, from, event.ErrCorrupt)
	}
	l.entries.put(e, gen)
	l.entries.confirm(e)
	return e, nil
}

// floorPlace returns the last place whose first offset is not above o.
func floorPlace(r pebble.Reader, o event.Offset) (p place, ok bool, err error) {
	// A reader that continues from entry to entry finds the row directly.
	key := offsetKey(o)
	row, ok, err := getRow(r, key)
	if err != nil {
		return place{}, false, err
	}
	if ok {
		p, err = parsePlace(key, row)
		return p, err == nil, err
	}
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: offsetsFrom, UpperBound: offsetsTo})
	if err != nil {
		return place{}, false, classify(err)
	}
	defer func() { err = errors.Join(err, classify(it.Close())) }()
	return floorOf(it, o)
}

// floorOf is floor with an iterator over the places.
func floorOf(it *pebble.Iterator, o event.Offset) (place, bool, error) {
	ok := false
	if o == math.MaxUint64 {
		ok = it.Last()
	} else {
		ok = it.SeekLT(offsetKey(o + 1))
	}
	if !ok {
		return place{}, false, classify(it.Error())
	}
	p, err := parsePlace(it.Key(), it.Value())
	return p, err == nil, err
}

// At returns the last offset whose time is not later than t, 0 if there is none. So events that a clock has dated
// beyond its correction count as if they had the time of that correction.
func (l *Log) At(t event.Time) (o event.Offset, err error) {
	if err := l.enter(); err != nil {
		return 0, err
	}
	defer l.leave()
	head := l.Head() // before the iterator, which must see at least as much
	it, err := rowsOf(l).NewIter(&pebble.IterOptions{LowerBound: offsetsFrom, UpperBound: offsetsTo})
	if err != nil {
		return 0, fmt.Errorf("cannot find the last event up to %s: %w", t, classify(err))
	}
	defer func() { err = errors.Join(err, classify(it.Close())) }()
	// Binary search, as times rise from one correction to the next. Events up to low count as not later than t, those
	// from high on are later.
	low, high := l.betweenCorrections(t, head.Offset)
	for high-low > 1 {
		p, ok, err := floorOf(it, low+(high-low)/2)
		if err != nil {
			return 0, fmt.Errorf("cannot find the last event up to %s: %w", t, err)
		}
		if !ok || p.last <= low || p.first >= high {
			return 0, fmt.Errorf("cannot find the last event up to %s: the events %d to %d are out of order: %w", t, p.first, p.last, event.ErrCorrupt)
		}
		at, err := l.timeOf(p)
		if err != nil {
			return 0, fmt.Errorf("cannot find the last event up to %s: %w", t, err)
		}
		if at <= t {
			low = min(p.last, high-1)
		} else {
			high = max(p.first, low+1)
		}
	}
	return low, nil
}

// TimeOf returns the time of a committed event. It is much cheaper than Read, which decodes the event's whole entry.
func (l *Log) TimeOf(o event.Offset) (event.Time, error) {
	if err := l.enter(); err != nil {
		return 0, err
	}
	defer l.leave()
	if o == 0 || o > l.Head().Offset {
		return 0, fmt.Errorf("the log does not have event %d", o)
	}
	p, ok, err := floorPlace(rowsOf(l), o)
	if err != nil {
		return 0, fmt.Errorf("cannot find the time of event %d: %w", o, err)
	}
	if !ok || p.last < o {
		return 0, fmt.Errorf("the log does not say in which entry event %d is: %w", o, event.ErrCorrupt)
	}
	return l.timeOf(p)
}

// Reader reads the log from an offset on and waits at its end. One goroutine uses it; another may call Close.
type Reader struct {
	l    *Log
	next event.Offset
	once sync.Once
	stop chan struct{}
}

// Reader returns a reader that starts at an offset (0 means the first). If the log does not have the offset yet, the
// reader waits for it.
func (l *Log) Reader(from event.Offset) *Reader {
	return &Reader{l: l, next: max(from, 1), stop: make(chan struct{})}
}

// Next returns the next committed events: the rest of one entry, at least one. At the end of the log it waits, until
// ctx ends or the reader or the log is closed (ErrClosed). After an error it can be called again and continues where it
// was.
//
// Envelopes and their events are shared with other readers; do not change them.
func (r *Reader) Next(ctx context.Context) ([]event.Envelope, error) {
	select {
	case <-r.stop:
		return nil, ErrClosed
	default:
	}
	if err := r.l.wait(ctx, r.next, r.stop); err != nil {
		return nil, err
	}
	if err := r.l.enter(); err != nil {
		return nil, err
	}
	defer r.l.leave()
	e, err := r.l.holding(r.next)
	if err != nil {
		return nil, err
	}
	run := e.envelopes[r.next-e.first():]
	r.next += event.Offset(len(run))
	return run[:len(run):len(run)], nil
}

// Offset returns the offset of the next event.
func (r *Reader) Offset() event.Offset { return r.next }

// Close ends a waiting Next.
func (r *Reader) Close() { r.once.Do(func() { close(r.stop) }) }
