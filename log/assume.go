package log

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"parley/log/event"
)

// Assume moves the committed mark in memory, for a log that is open for reading only. Nothing changes on disk. The mark
// of a stopped node is lower than what was committed: a caller that knows more from other files or nodes sets it before
// reading.
func (l *Log) Assume(index event.Index) ([]Committed, error) {
	if !l.readOnly {
		return nil, errors.New("internal error: Assume needs a log that is open for reading only")
	}
	if err := l.enter(); err != nil {
		return nil, err
	}
	defer l.leave()
	l.committing.Lock()
	defer l.committing.Unlock()
	m := l.mark
	if index <= m.Index {
		return nil, nil
	}
	if index > l.last {
		return nil, classed{fmt.Sprintf("cannot read up to entry %d: the log ends at entry %d", index, l.last), ErrNotFound}
	}
	if l.assumed == nil {
		l.assumed = dbOf(l).NewIndexedBatch()
	}
	out := make([]Committed, 0, index-m.Index)
	for i := m.Index + 1; i <= index; i++ {
		c, err := placeEntry(l, assumedRowsOf(l), &m, i)
		if err != nil {
			return out, fmt.Errorf("cannot read entry %d: %w", i, err)
		}
		out = append(out, c)
		if err := assumedRowsOf(l).Set(markKey, m.row(), nil); err != nil {
			return out, fmt.Errorf("cannot read entry %d: %w", i, err)
		}
		l.mu.Lock()
		l.mark = m
		l.mu.Unlock()
	}
	return out, nil
}

// rowsOf is what is read: the store, and the assumed rows on top of it.
func rowsOf(l *Log) pebble.Reader {
	if l.assumed != nil {
		return assumedRowsOf(l)
	}
	return dbOf(l)
}

// snapshotOf returns a snapshot of rows.
func snapshotOf(l *Log) pebble.Reader {
	if l.assumed != nil {
		return kept{assumedRowsOf(l)} // nobody writes a log that is open for reading only
	}
	return dbOf(l).NewSnapshot()
}

// kept is a reader that stays open when its user closes it.
type kept struct{ pebble.Reader }

func (kept) Close() error { return nil }
