package backup

import (
	"context"
	"errors"

	"parley/internal/base/class"
	"parley/log"
	"parley/log/event"
	"parley/projections"
)

// Entries are appended to the log in runs of this size. The log keeps the decoded events of two runs in memory.
const (
	runEvents    = 8000
	runBytes     = 2 << 20
	decodedBytes = 32 << 20
)

// The events of a small entry are not counted, but estimated from its size, because parsing each entry twice would take
// a twentieth of a restore's time.
const (
	smallEntryBytes   = 1 << 10
	typicalEventBytes = 160
)

// logWriter writes the entries of a backup into a log. Decoding and hashing the events is most of a restore's work,
// so it happens once: the log does it when it verifies an entry, and the room state and the projections read the result
// before it leaves the log's cache.
type logWriter struct {
	log     *log.Log
	readers []*projections.Runner
	// wholeEntries leaves out an entry that the moment divides. No backup would continue a part of an entry.
	wholeEntries bool

	run           []log.Record // not appended yet
	events, bytes int          // in run
	buffer        []event.Envelope
}

// write adds to a log what it lacks of the history. r is the pool after the events that the log has.
func (s *Set) write(ctx context.Context, w *logWriter, r *Applied, o advancing) error {
	had, err := overlapOf(w.log, r, o.origin)
	if err != nil {
		return err
	}
	err = s.apply(ctx, r, had, o.at, o.key, o.progress, func(m Moment, e *log.Record) error {
		if e == nil {
			return w.flush(ctx, r)
		}
		return w.add(ctx, r, m, e)
	})
	if err != nil {
		return err
	}
	if h := w.log.Head(); h.Offset != r.Event || h.Chain != r.chain {
		return class.Errorf(event.ErrCorrupt, "the restored log ends with event %d and chain %s, but the backup "+
			"with event %d and chain %s. Look at the disk, and restore again", h.Offset, h.Chain, r.Event, r.chain)
	}
	return w.awaitReaders(ctx)
}

// add takes the next entry. It returns errEnough after the last one of a moment.
func (w *logWriter) add(ctx context.Context, r *Applied, m Moment, e *log.Record) error {
	events, whole := wellBefore(m, e)
	if !whole {
		if err := w.flush(ctx, r); err != nil {
			return err
		}
		store := func(e log.Record) error { return w.store([]log.Record{e}) }
		return r.entry(new(event.Auditor), e, m, w.wholeEntries, store)
	}
	if err := r.checkOrder(e); err != nil {
		return err
	}
	r.Entry, r.Term = e.Index, e.Term
	w.run, w.events, w.bytes = append(w.run, *e), w.events+events, w.bytes+len(e.Data)
	if w.events < runEvents && w.bytes < runBytes {
		return nil
	}
	return w.flush(ctx, r)
}

// wellBefore reports whether an entry can be restored as a whole, and is not the last one of a moment. It decodes no
// events. No event is dated later than its entry.
func wellBefore(m Moment, e *log.Record) (events int, whole bool) {
	if e.Type != 0 {
		return 0, true
	}
	if m == (Moment{}) && len(e.Data) <= smallEntryBytes { // the log refuses it if it is damaged
		return max(1, len(e.Data)/typicalEventBytes), true
	}
	head, _, err := event.Split(e.Data)
	if err != nil {
		return 0, false
	}
	frame, err := event.ParseEntry(head, nil)
	if err != nil {
		return 0, false
	}
	return frame.Len(), m.covers(frame.Last()+1, frame.At)
}

// flush appends the run to the log, and applies its events.
func (w *logWriter) flush(ctx context.Context, r *Applied) error {
	if len(w.run) == 0 {
		return nil
	}
	if err := w.awaitReaders(ctx); err != nil {
		return err
	}
	err := w.store(w.run)
	if errors.Is(err, log.ErrInvalid) {
		return firstDamage(w.run, err)
	}
	w.run, w.events, w.bytes = w.run[:0], 0, 0
	for err == nil && r.Event < w.log.Head().Offset {
		if w.buffer, err = w.log.ReadInto(w.buffer, r.Event+1, runEvents); err == nil {
			err = r.fold(w.buffer)
		}
	}
	return err
}

// awaitReaders waits until the projections have all that was appended.
func (w *logWriter) awaitReaders(ctx context.Context) error {
	for _, r := range w.readers {
		if err := r.WaitFor(ctx, w.log.Head().Offset); err != nil {
			return err
		}
	}
	return nil
}

func (w *logWriter) store(run []log.Record) error {
	if err := w.log.Append(run); err != nil {
		return err
	}
	_, err := w.log.Commit(run[len(run)-1].Index)
	return err
}

// firstDamage says what is wrong with a run that the log has refused, in the words of a check of the backup.
func firstDamage(run []log.Record, refusal error) error {
	var audit event.Auditor
	for i := range run {
		if run[i].Type != 0 {
			continue
		}
		if _, _, err := decode(&audit, &run[i]); err != nil {
			return err
		}
	}
	return refusal
}
