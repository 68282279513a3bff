package log

import (
	"errors"
	"fmt"
	"math"

	"github.com/cockroachdb/pebble/v2"

	"parley/log/event"
)

// commitRun bounds the entries in one batch of Commit, when a node catches up after a restart.
const commitRun = 1024

// Committed says what happened to an entry when it was committed.
type Committed struct {
	Index       event.Index
	First, Last event.Offset // of its events; 0, 0: none that count
	Void        bool         // it has a batch that does not continue the log
}

// Commit moves the committed mark up to index. It verifies that each batch continues the chain, assigns offsets to the
// events, and makes them visible to readers. It returns what happened to each entry in (old mark, index].
//
// A batch that does not continue the log is void: it is counted and skipped, on all nodes alike. A damaged entry gives
// event.ErrCorrupt, and the mark stays before it.
//
// Commit syncs nothing. After a crash the mark may be lower, and the same call gives the same result again.
func (l *Log) Commit(index event.Index) ([]Committed, error) {
	if err := l.enterWrite(); err != nil {
		return nil, err
	}
	defer l.leave()
	l.committing.Lock()
	defer l.committing.Unlock()
	if err := l.fault.Err(); err != nil {
		return nil, err
	}
	l.mu.Lock()
	m, last := l.mark, l.last
	l.mu.Unlock()
	if index <= m.Index {
		return nil, nil
	}
	if index > last {
		return nil, classed{fmt.Sprintf("cannot commit entry %d: the log ends at entry %d", index, last), ErrNotFound}
	}
	out := make([]Committed, 0, index-m.Index)
	for m.Index < index {
		until := min(index, m.Index+commitRun)
		done, err := l.commitSome(&m, until)
		out = append(out, done...)
		if err != nil {
			return out, err
		}
	}
	return out, nil
}

// commitSome commits the entries up to until in one batch and advances m.
func (l *Log) commitSome(m *mark, until event.Index) ([]Committed, error) {
	b := dbOf(l).NewBatch()
	defer releaseBatch(l, b)
	next := *m
	var out []Committed
	var broken error
	for i := m.Index + 1; i <= until; i++ {
		c, err := placeEntry(l, b, &next, i)
		if err != nil {
			// The entries before the damage stay committed.
			broken = fmt.Errorf("cannot commit entry %d: %w", i, err)
			break
		}
		out = append(out, c)
	}
	if next.Index > m.Index {
		if err := submitBatch(l, b, &next, false); err != nil {
			return nil, errors.Join(fmt.Errorf("cannot commit the entries up to entry %d: %w", next.Index, err), broken)
		}
		for _, c := range out {
			if c.Void {
				l.logger.Error("every node skips an entry, because other events came first; its commands had no effect, and nodes send them again", attrIndex, uint64(c.Index))
			}
		}
		*m = next
	}
	return out, broken
}

// placeEntry moves the mark over the entry at index i, and adds the row that says where its events are to a batch.
func placeEntry(l *Log, b *pebble.Batch, m *mark, i event.Index) (Committed, error) {
	var err error
	e := l.entries.takeEnds(i)
	if e == nil {
		e, err = readEntry(l, dbOf(l), i)
	}
	if err != nil {
		return Committed{}, err
	}
	c := m.pass(i, e)
	if c.First != 0 {
		p := place{first: c.First, last: c.Last, index: i, at: e.at()}
		key := offsetKey(p.first)
		err = errors.Join(b.Set(key, p.row(key), nil), noteCorrection(l, b, &e.envelopes[0]))
	}
	return c, err
}

// pass moves the mark over the entry at index i. e is nil if it is not a command.
func (m *mark) pass(i event.Index, e *entry) Committed {
	c := Committed{Index: i}
	m.Index = i
	switch {
	case e == nil:
	case !e.continues(m.Head):
		c.Void = true
		m.void++
	default:
		c.First, c.Last = e.first(), e.last()
		m.Offset, m.Chain, m.At = e.last(), e.chain(), e.at()
	}
	return c
}

// load reads the mark and the end of the log. Its cost does not depend on the length of the log.
func (l *Log) load() error {
	format, known, err := getRow(dbOf(l), formatKey)
	if err != nil {
		return err
	}
	if known {
		if err := checkFormatRow(format); err != nil {
			return err
		}
	}
	row, marked, err := getRow(dbOf(l), markKey)
	if err != nil {
		return err
	}
	if marked {
		if l.mark, err = parseMark(row); err != nil {
			return err
		}
	}
	if row, ok, err := getRow(dbOf(l), eraseKey); err != nil {
		return err
	} else if ok {
		if l.erasure, err = parseErasure(row); err != nil {
			return err
		}
		l.erasure.written = l.erasure.done
	}
	if err := l.loadCorrections(); err != nil {
		return err
	}
	first, last, err := indexBounds(dbOf(l))
	if err != nil {
		return err
	}
	switch {
	case !known && (marked || last != 0):
		return fmt.Errorf("the log has entries, but does not name its format: %w", event.ErrCorrupt)
	case first > 1:
		return fmt.Errorf("the log begins with entry %d instead of entry 1: %w", first, event.ErrCorrupt)
	case last < l.mark.Index:
		return fmt.Errorf("the log ends at entry %d, but was committed up to entry %d: %w", last, l.mark.Index, event.ErrCorrupt)
	case l.erasure.done > l.mark.Offset:
		return fmt.Errorf("texts of removed messages are erased up to event %d, but the log was committed only up to event %d: %w", l.erasure.done, l.mark.Offset, event.ErrCorrupt)
	}
	l.last, l.removals = last, removalList{after: last}
	if !known && !l.readOnly {
		return l.writeFormat()
	}
	if last != 0 {
		if _, _, err := readRows(dbOf(l), last); err != nil {
			return fmt.Errorf("entry %d: %w", last, err)
		}
	}
	return l.checkMark()
}

// checkMark compares the mark with the place and the entry that it refers to.
func (l *Log) checkMark() error {
	m := l.mark
	p, ok, err := floorPlace(dbOf(l), math.MaxUint64)
	switch {
	case err != nil:
		return err
	case !ok && m.Offset == 0:
		return nil
	case !ok || p.last != m.Offset || p.at != m.At || p.index > m.Index:
		return fmt.Errorf("the log was committed up to event %d, but its last entry has the events %d to %d: %w", m.Offset, p.first, p.last, event.ErrCorrupt)
	}
	e, err := readEntry(l, dbOf(l), p.index)
	if err != nil {
		return err
	}
	if e == nil || e.first() != p.first || e.last() != p.last || e.chain() != m.Chain {
		return fmt.Errorf("the end of the committed log does not match entry %d: %w", p.index, event.ErrCorrupt)
	}
	return nil
}

// indexBounds returns the indexes of the first and last entries, 0, 0 if there are none.
func indexBounds(r pebble.Reader) (first, last event.Index, err error) {
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: entriesFrom, UpperBound: entriesTo})
	if err != nil {
		return 0, 0, classify(err)
	}
	defer func() { err = errors.Join(err, classify(it.Close())) }()
	if it.First() {
		if first, _, err = parseEntryKey(it.Key()); err != nil {
			return 0, 0, err
		}
	}
	if it.Last() {
		if last, _, err = parseEntryKey(it.Key()); err != nil {
			return 0, 0, err
		}
	}
	return first, last, classify(it.Error())
}

// writeFormat marks a new store as ours. After a crash before this, the next start does it.
func (l *Log) writeFormat() error {
	b := dbOf(l).NewBatch()
	defer releaseBatch(l, b)
	if err := b.Set(formatKey, requirements(nil).row(), nil); err != nil {
		return err
	}
	return submitBatch(l, b, nil, true)
}
