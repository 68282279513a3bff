package log

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"parley/log/event"
)

// FORMAT.md section 8 describes erasure.

const (
	// A batch of rewritten rows is synced at the latest after this many rows, or bytes.
	eraseRows  = 256
	eraseBytes = 1 << 20
	// maxSpans bounds the erasure row. Above it the two nearest spans are merged.
	maxSpans = 64
	// The erasure row is written at the latest after this many events without a removal. After a restart these events
	// are read again.
	eraseEvery = 10_000
)

// span is a range of entries, both ends included.
type span struct{ from, to event.Index }

// erasure is the erasure row: how far removals are carried out, and which old bytes may still be in the files.
type erasure struct {
	done    event.Offset // all removals up to this offset
	owed    []span       // ascending and separate
	written event.Offset // done, as stored in the row

	// Only in memory, while EraseExcept has spared a body. After a restart the removals from done on are read again.
	partly event.Offset   // the removals up to this offset are carried out, except for:
	spared []event.Offset // ascending
}

const spanLen = 16

func (e *erasure) row() []byte {
	b := beginRow(8 + 2 + spanLen*len(e.owed))
	b = binary.BigEndian.AppendUint64(b, uint64(e.done))
	b = binary.BigEndian.AppendUint16(b, uint16(len(e.owed)))
	for _, s := range e.owed {
		b = binary.BigEndian.AppendUint64(b, uint64(s.from))
		b = binary.BigEndian.AppendUint64(b, uint64(s.to))
	}
	return seal(eraseKey, b)
}

func parseErasure(row []byte) (erasure, error) {
	b, err := open(eraseKey, row)
	if err != nil {
		return erasure{}, fmt.Errorf("the record of erased texts: %w", err)
	}
	if len(b) < 10 || len(b) != 10+spanLen*int(binary.BigEndian.Uint16(b[8:])) {
		return erasure{}, fmt.Errorf("the record of erased texts has a wrong length, %d bytes: %w", len(b), event.ErrCorrupt)
	}
	e := erasure{done: event.Offset(binary.BigEndian.Uint64(b))}
	for b = b[10:]; len(b) > 0; b = b[spanLen:] {
		s := span{event.Index(binary.BigEndian.Uint64(b)), event.Index(binary.BigEndian.Uint64(b[8:]))}
		if s.from == 0 || s.to < s.from || len(e.owed) > 0 && s.from <= e.owed[len(e.owed)-1].to {
			return erasure{}, fmt.Errorf("the record of erased texts has an invalid range, entries %d to %d: %w", s.from, s.to, event.ErrCorrupt)
		}
		e.owed = append(e.owed, s)
	}
	return e, nil
}

// owe adds an entry to the spans.
func (e *erasure) owe(i event.Index) {
	at, _ := slices.BinarySearchFunc(e.owed, i, func(s span, i event.Index) int {
		if s.to < i {
			return -1
		}
		return 1
	})
	if at < len(e.owed) && e.owed[at].from <= i {
		return
	}
	e.owed = slices.Insert(e.owed, at, span{i, i})
	near := func(k int) uint64 { return uint64(e.owed[k+1].from - e.owed[k].to) }
	for k := max(at-1, 0); k <= at && k+1 < len(e.owed); {
		if near(k) > 1 {
			k++
			continue
		}
		e.join(k)
	}
	if len(e.owed) > maxSpans {
		best := 0
		for k := range len(e.owed) - 1 {
			if near(k) < near(best) {
				best = k
			}
		}
		e.join(best)
	}
}

// join merges two neighbouring spans.
func (e *erasure) join(k int) {
	e.owed[k].to = e.owed[k+1].to
	e.owed = slices.Delete(e.owed, k+1, k+2)
}

// Erased returns the offset up to which all removals are carried out and the removed bytes are gone from the files of
// the log.
func (l *Log) Erased() event.Offset {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.erasure.done
}

// Erase carries out the removals (event.MessagesRemoved, event.MessagesPurged, event.TextsErased) up to an offset, as far
// as they are committed: it erases the bodies that they name. When it returns they are in no file of the log. n is the
// number of erased bodies. Erase may be repeated at any time.
//
// ErrRemoval: a removal names an event that is not a post of its room. Then the removals before it are carried out and
// those after it are not. If ctx ends, or after a crash, the next call does the rest.
//
// also erases the bodies elsewhere. It is called after the log has erased something and before that is recorded, so if
// it fails, or after a crash, the next call repeats it.
//
// A removal with a time reads the log up to it, a purge reads its range. Several of them in one call share the reading.
func (l *Log) Erase(ctx context.Context, to event.Offset, also ...func(context.Context) error) (n int, err error) {
	return l.EraseExcept(ctx, to, nil, also...)
}

// EraseExcept is Erase, but spares the bodies of the events in except, which is ascending. If a removal names one of
// them, Erased stays before that removal, and the first call without the event erases its body.
func (l *Log) EraseExcept(
	ctx context.Context, to event.Offset, except []event.Offset, also ...func(context.Context) error,
) (n int, err error) {
	if err := l.enterWrite(); err != nil {
		return 0, err
	}
	defer l.leave()
	l.erasing.Lock()
	defer l.erasing.Unlock()
	if err := l.fault.Err(); err != nil {
		return 0, err
	}
	ctx, cancel := l.whileAlive(ctx)
	defer cancel()
	l.mu.Lock()
	e := l.erasure
	e.owed = slices.Clone(e.owed)
	to = min(to, l.mark.Offset)
	known := l.removals.since(e.done)
	l.mu.Unlock()
	run := eraseRun{l: l, ctx: ctx, also: also, erasure: e, purged: purges{}, except: except}
	after := e.done
	released := slices.ContainsFunc(e.spared, func(o event.Offset) bool { return !run.excepts(o) })
	if len(e.spared) > 0 && !released {
		after, run.spared = e.partly, slices.Clone(e.spared)
	}
	if to <= after && len(e.owed) == 0 {
		return 0, nil
	}
	// Few events are removals, and reading all of them again would cost as much as appending them.
	next := known.next
	if first, ok, err := floorPlace(dbOf(l), after+1); err != nil || !ok || first.index <= known.after {
		next = func(o event.Offset) event.Offset { return o }
	}
	if err := run.removals(after+1, to, next); err != nil {
		return 0, err
	}
	err = run.erase()
	l.metrics.erasedBodies.Add(float64(run.bodies))
	if err != nil {
		return run.bodies, err
	}
	if err := run.finish(max(to, after)); err != nil {
		return run.bodies, fmt.Errorf("cannot record that texts are erased up to event %d: %w", to, err)
	}
	return run.bodies, nil
}

// whileAlive returns a context that also ends when the log closes. Otherwise Pebble would wait for a compaction for
// ever.
func (l *Log) whileAlive(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	done := make(chan struct{})
	go func() {
		select {
		case <-l.closed:
			cancel(ErrClosed)
		case <-l.fault.Done():
			cancel(l.fault.Err())
		case <-done:
		}
	}()
	return ctx, func() { close(done); cancel(nil) }
}

// removal is a MessagesRemoved with its offset.
type removal struct {
	at   event.Offset // its own
	room event.RoomID
	*event.MessagesRemoved
}

// asRemoval returns the removal in an envelope.
func asRemoval(e *event.Envelope) (removal, bool) {
	m, ok := e.Event.(*event.MessagesRemoved)
	return removal{at: e.Offset, room: e.Room, MessagesRemoved: m}, ok
}

// purge is a MessagesPurged with its offset.
type purge struct {
	at event.Offset // its own
	*event.MessagesPurged
}

// names reports whether the purge removes a message at offset o of its room.
func (p *purge) names(o event.Offset, id uint64, by event.Principal, at event.Time) bool {
	return o < p.at && p.Names(event.MessageRef{MessageID: id, Offset: o}, by, at)
}

// purges has the purges of each room.
type purges map[event.RoomID][]purge

// add adds the purge in an envelope, if it is one.
func (p purges) add(e *event.Envelope) bool {
	m, ok := e.Event.(*event.MessagesPurged)
	if ok {
		p[e.Room] = append(p[e.Room], purge{e.Offset, m})
	}
	return ok
}

// name reports whether a purge removes an event.
func (p purges) name(e *event.Envelope, m *event.ChatMessage) bool {
	return slices.ContainsFunc(p[e.Room], func(g purge) bool { return g.names(e.Offset, m.ID, m.By, m.At) })
}

// eraseRun is one call of Erase.
type eraseRun struct {
	l       *Log
	ctx     context.Context
	also    []func(context.Context) error
	erasure erasure
	bodies  int // erased so far

	except []event.Offset // ascending
	spared []event.Offset // those of them that a removal names

	listed   []listed       // by offset
	texts    []event.Offset // of events that are not messages, ascending
	clears   []removal      // those with a time
	purged   purges
	ranges   []reach // of the purges, ascending and separate
	furthest event.Offset

	batch   *pebble.Batch
	entries []event.Index // in the batch
	size    int
}

// reach is a range of events, both ends included.
type reach struct{ from, to event.Offset }

// listed is a post that a removal names.
type listed struct {
	event.MessageRef
	removal
}

// removals collects what the removals among the events from..to name. next is as in walk.
func (r *eraseRun) removals(from, to event.Offset, next func(event.Offset) event.Offset) error {
	err := r.walk(from, to, next, func(e *entry) error {
		for i := range e.envelopes {
			v := &e.envelopes[i]
			if v.Offset < from || v.Offset > to {
				continue
			}
			if r.purged.add(v) {
				p := v.Event.(*event.MessagesPurged)
				r.ranges = append(r.ranges, reach{max(p.First.Offset, 1), min(p.Last.Offset, v.Offset-1)})
				continue
			}
			if t, ok := v.Event.(*event.TextsErased); ok {
				for _, o := range t.Events {
					if o != 0 && o < v.Offset {
						r.texts, r.furthest = append(r.texts, o), max(r.furthest, o)
					}
				}
				continue
			}
			m, ok := asRemoval(v)
			if !ok {
				continue
			}
			if m.Until != 0 {
				r.clears = append(r.clears, m)
				r.furthest = max(r.furthest, m.at-1)
				continue
			}
			for _, ref := range m.Messages {
				if ref.Offset == 0 || ref.Offset >= m.at {
					return classed{fmt.Sprintf("internal error: event %d removes event %d, which is not an earlier event", m.at, ref.Offset), ErrRemoval}
				}
				r.listed = append(r.listed, listed{ref, m})
				r.furthest = max(r.furthest, ref.Offset)
			}
		}
		return nil
	})
	slices.SortStableFunc(r.listed, func(a, b listed) int {
		switch {
		case a.Offset < b.Offset:
			return -1
		case a.Offset > b.Offset:
			return 1
		}
		return 0
	})
	slices.Sort(r.texts)
	r.join()
	return err
}

// join sorts and merges the ranges of the purges.
func (r *eraseRun) join() {
	slices.SortFunc(r.ranges, func(a, b reach) int { return cmp.Compare(a.from, b.from) })
	joined := r.ranges[:0]
	for _, g := range r.ranges {
		switch n := len(joined); {
		case g.to < g.from:
		case n > 0 && g.from <= joined[n-1].to+1:
			joined[n-1].to = max(joined[n-1].to, g.to)
		default:
			joined = append(joined, g)
		}
	}
	if r.ranges = joined; len(joined) > 0 {
		r.furthest = max(r.furthest, joined[len(joined)-1].to)
	}
}

// walk visits the committed entries that have events from..to. next returns the next offset of interest, from a given
// one on.
func (r *eraseRun) walk(from, to event.Offset, next func(event.Offset) event.Offset, visit func(*entry) error) error {
	for o := next(from); o <= to; {
		if err := r.ctx.Err(); err != nil {
			return context.Cause(r.ctx)
		}
		p, ok, err := floorPlace(dbOf(r.l), o)
		if err != nil {
			return err
		}
		if !ok || p.last < o {
			return fmt.Errorf("the log does not say in which entry event %d is: %w", o, event.ErrCorrupt)
		}
		e, err := readEntry(r.l, dbOf(r.l), p.index)
		if err != nil {
			return err
		}
		if e == nil || e.first() != p.first || e.last() != p.last {
			return fmt.Errorf("entry %d does not have event %d: %w", p.index, o, event.ErrCorrupt)
		}
		if err := visit(e); err != nil {
			return err
		}
		o = next(p.last + 1)
	}
	return nil
}

// erase rewrites the body rows. It checks everything listed before it writes.
func (r *eraseRun) erase() error {
	for _, look := range []bool{true, false} {
		if look && len(r.listed) == 0 {
			continue
		}
		next := r.nextListed
		if !look {
			due, err := r.findDue()
			if err != nil {
				return err
			}
			next = func(o event.Offset) event.Offset { return min(r.nextListed(o), nextAmong(due, o)) }
		}
		err := r.walk(1, r.furthest, next, func(e *entry) error {
			positions, err := r.positions(e)
			if err != nil || look || len(positions) == 0 {
				return err
			}
			return r.rewrite(e, positions)
		})
		if err != nil {
			r.drop()
			return err
		}
	}
	return r.write()
}

// nextListed returns the first listed offset from o on, or one beyond the end.
func (r *eraseRun) nextListed(o event.Offset) event.Offset {
	next := r.furthest + 1
	if i := r.findListed(o); i < len(r.listed) {
		next = r.listed[i].Offset
	}
	if i, _ := slices.BinarySearch(r.texts, o); i < len(r.texts) {
		next = min(next, r.texts[i])
	}
	return next
}

func (r *eraseRun) findListed(o event.Offset) int {
	i, _ := slices.BinarySearchFunc(r.listed, o, func(l listed, o event.Offset) int {
		if l.Offset < o {
			return -1
		}
		return 1
	})
	return i
}

// positions returns which events of an entry lose their bodies. Some may have lost them before, or never had one.
func (r *eraseRun) positions(e *entry) (out []int, err error) {
	for i := range e.envelopes {
		v := &e.envelopes[i]
		_, named := slices.BinarySearch(r.texts, v.Offset)
		named = named && v.Kind().Erasable()
		for k := r.findListed(v.Offset); k < len(r.listed) && r.listed[k].Offset == v.Offset; k++ {
			want := r.listed[k]
			if m, ok := event.MessageOf(v); !ok || v.Room != want.room || m.ID != want.MessageID {
				return nil, classed{fmt.Sprintf("internal error: event %d removes event %d as message %d of room %s, which it is not", want.at, v.Offset, want.MessageID, want.room), ErrRemoval}
			}
			named = true
		}
		named = named || r.clearsOrPurges(v)
		switch {
		case !named:
		case r.excepts(v.Offset) && !v.Erased:
			r.spared = append(r.spared, v.Offset)
		default:
			out = append(out, i)
		}
	}
	return out, nil
}

func (r *eraseRun) excepts(o event.Offset) bool {
	_, found := slices.BinarySearch(r.except, o)
	return found
}

// rewrite adds the body row of an entry to the batch.
func (r *eraseRun) rewrite(e *entry, positions []int) error {
	row, bodies, err := readRows(dbOf(r.l), e.index)
	if err != nil {
		return fmt.Errorf("entry %d: %w", e.index, err)
	}
	stored, err := event.ParseEntry(row.head, bodies)
	if err != nil {
		return fmt.Errorf("entry %d: %w", e.index, err)
	}
	out, n, err := event.Erase(row.head, bodies, slices.DeleteFunc(positions, func(i int) bool { return !stored.HasBody(i) }))
	if err != nil {
		return fmt.Errorf("entry %d: %w", e.index, err)
	}
	if n == 0 {
		return nil
	}
	// Read the new row before it is written, because the old one cannot be restored.
	after, err := decodeEntry(e.index, row.head, out)
	if err != nil {
		return fmt.Errorf("cannot erase %d texts of entry %d: %w", n, e.index, err)
	}
	if after.chain() != e.chain() {
		return fmt.Errorf("cannot erase %d texts of entry %d: %w", n, e.index, event.ErrChain)
	}
	if r.batch == nil {
		r.batch = dbOf(r.l).NewBatch()
	}
	key := entryKey(e.index, partBody)
	v := bodyRow(key, row.term, out)
	if err := r.batch.Set(key, v, nil); err != nil {
		return err
	}
	r.erasure.owe(e.index)
	r.entries = append(r.entries, e.index)
	r.bodies += n
	r.size += len(key) + len(v)
	if len(r.entries) >= eraseRows || r.size >= eraseBytes {
		return r.write()
	}
	return nil
}

// write syncs the batch together with the spans.
//
// After a crash before the sync the bodies are there and no span is recorded. After it the bodies are gone for all
// readers and the spans are recorded.
func (r *eraseRun) write() error {
	if r.batch == nil {
		return nil
	}
	defer r.drop()
	if err := r.batch.Set(eraseKey, r.erasure.row(), nil); err != nil {
		return err
	}
	// A compaction keeps the old row for older snapshots, so there must be none.
	r.l.snapshots.Lock()
	err := submitBatch(r.l, r.batch, nil, true)
	r.l.snapshots.Unlock()
	r.l.entries.erased(r.entries)
	if err != nil {
		return err
	}
	r.keep()
	return nil
}

// keep stores the state of the run in the log.
func (r *eraseRun) keep() {
	e := r.erasure
	e.owed = slices.Clone(e.owed)
	r.l.mu.Lock()
	r.l.erasure = e
	r.l.mu.Unlock()
}

// drop releases the batch.
func (r *eraseRun) drop() {
	if r.batch != nil {
		releaseBatch(r.l, r.batch)
	}
	r.batch, r.entries, r.size = nil, nil, 0
}

// finish removes the old bytes from the files, and records that everything up to an offset is done. The record is not
// synced: if it is lost the work is repeated.
func (r *eraseRun) finish(done event.Offset) error {
	owed := len(r.erasure.owed) > 0
	if owed {
		if err := r.l.purge(r.ctx, r.erasure.owed); err != nil {
			return err
		}
		for _, also := range r.also {
			if err := also(r.ctx); err != nil {
				return err
			}
		}
	}
	slices.Sort(r.spared)
	r.erasure.partly, r.erasure.spared = done, slices.Compact(r.spared)
	if len(r.spared) > 0 {
		done = r.erasure.done
	}
	r.erasure.owed, r.erasure.done = nil, done
	if owed || done >= r.erasure.written+eraseEvery {
		b := dbOf(r.l).NewBatch()
		defer releaseBatch(r.l, b)
		if err := b.Set(eraseKey, r.erasure.row(), nil); err != nil {
			return err
		}
		if err := submitBatch(r.l, b, nil, false); err != nil {
			return err
		}
		r.erasure.written = done
	}
	r.keep()
	return nil
}
