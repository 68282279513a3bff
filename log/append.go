package log

import (
	"fmt"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"parley/log/event"
)

// Append writes entries after the last one, in one batch with one sync. When it returns all of them are on disk. The
// entries must continue the log without gaps (ErrGap); remove a conflicting suffix with TruncateSuffix first. A command
// whose data is not a valid batch is refused (ErrInvalid) before anything is written, so that a leader with faulty
// memory cannot replicate what no node can apply.
//
// After ErrFailed the entries may or may not be on disk.
func (l *Log) Append(records []Record) error {
	if err := l.enterWrite(); err != nil {
		return err
	}
	defer l.leave()
	l.appending.Lock()
	defer l.appending.Unlock()
	if len(records) == 0 {
		return nil
	}
	if err := l.fault.Err(); err != nil {
		return err
	}
	start := time.Now()
	last := l.LastIndex()
	for i := range records {
		if records[i].Index != last+1+event.Index(i) {
			return gap(records[i].Index, last+event.Index(i))
		}
	}
	entries, err := l.verifyAll(records)
	if err != nil {
		return err
	}
	b := dbOf(l).NewBatch()
	defer releaseBatch(l, b)
	size := 0
	for i := range records {
		n, err := putRecord(b, &records[i], entries[i] != nil && entries[i].hasErased())
		if err != nil {
			return fmt.Errorf("cannot append entry %d: %w", records[i].Index, err)
		}
		size += n
	}
	entries = slices.DeleteFunc(entries, func(e *entry) bool { return e == nil })
	if err := putRequirements(l, b, entries); err != nil {
		return fmt.Errorf("cannot record the format of the log: %w", err)
	}
	if err := submitBatch(l, b, nil, true); err != nil {
		return fmt.Errorf("cannot append the entries %d to %d: %w", records[0].Index, records[len(records)-1].Index, err)
	}
	for _, e := range entries {
		l.entries.putAppended(e)
	}
	l.mu.Lock()
	l.last = records[len(records)-1].Index
	for _, e := range entries {
		l.removals.note(e)
	}
	l.mu.Unlock()
	l.metrics.appended(len(records), size, time.Since(start))
	return nil
}

// putRecord adds the rows of a verified record to a batch, and returns their size.
func putRecord(b *pebble.Batch, r *Record, hasErased bool) (size int, err error) {
	row := entryRow{term: r.Term, kind: r.Type, appendedAt: r.AppendedAt, extensions: r.Extensions, head: r.Data}
	var bodies []byte
	if r.Type == typeCommand {
		if row.head, bodies, err = event.Split(r.Data); err != nil {
			return 0, invalid(err)
		}
		row.hasBody, row.came = len(bodies) > 0, hasErased
	}
	key := entryKey(r.Index, partEntry)
	v := row.row(key)
	size = len(key) + len(v)
	if err := b.Set(key, v, nil); err != nil {
		return 0, err
	}
	if row.hasBody {
		key = entryKey(r.Index, partBody)
		v = bodyRow(key, r.Term, bodies)
		size += len(key) + len(v)
		if err := b.Set(key, v, nil); err != nil {
			return 0, err
		}
	}
	return size, nil
}

// gap returns the error for an entry that does not follow the last one.
func gap(i, last event.Index) error {
	return classed{fmt.Sprintf("internal error: entry %d was to be appended after entry %d", i, last), ErrGap}
}

// invalid returns an error of class ErrInvalid. It hides the class of err, because data that is refused is not damage
// of this log.
func invalid(err error) error { return fmt.Errorf("%w: %v", ErrInvalid, err) }

// TruncateSuffix removes all entries from an index on, synced, because Raft found that they conflict with those of the
// leader. It never removes committed entries (ErrCommitted). If the log ends before from it does nothing.
func (l *Log) TruncateSuffix(from event.Index) error {
	if err := l.enterWrite(); err != nil {
		return err
	}
	defer l.leave()
	l.appending.Lock()
	defer l.appending.Unlock()
	// Commit must not pass an entry while it is being removed.
	l.committing.Lock()
	defer l.committing.Unlock()
	if err := l.fault.Err(); err != nil {
		return fmt.Errorf("cannot remove the entries from entry %d on: %w", from, err)
	}
	if head := l.Head(); from <= head.Index {
		return classed{fmt.Sprintf("internal error: the entries from entry %d on are to be removed, but the log is committed up to entry %d", from, head.Index), ErrCommitted}
	}
	last := l.LastIndex()
	if from > last {
		return nil
	}
	if from == 0 {
		return classed{"internal error: there is no entry 0 to be removed", ErrNotFound}
	}
	b := dbOf(l).NewBatch()
	defer releaseBatch(l, b)
	if err := b.DeleteRange(entryKey(from, partEntry), entriesTo, nil); err != nil {
		return fmt.Errorf("cannot remove the entries from entry %d on: %w", from, err)
	}
	if err := dropRequirements(l, b, from); err != nil {
		return fmt.Errorf("cannot remove the entries from entry %d on: %w", from, err)
	}
	// The log ends at from-1 once the batch is handed over, even if its sync fails.
	l.mu.Lock()
	l.last = from - 1
	l.mu.Unlock()
	l.entries.dropFrom(from)
	err := submitBatch(l, b, nil, true)
	if err == nil {
		// Flush the truncation from the write-ahead log into tables, because a flipped bit in the write-ahead log could
		// undo it (FORMAT.md section 6).
		err = l.flush()
	}
	l.mu.Lock()
	l.epoch++
	l.mu.Unlock()
	if err != nil {
		return fmt.Errorf("cannot remove the entries from entry %d on: %w", from, err)
	}
	return nil
}

// Record returns the entry at an index, committed or not, as it was appended, except for erased bodies. It returns
// ErrNotFound outside FirstIndex..LastIndex.
func (l *Log) Record(i event.Index) (Record, error) {
	if err := l.enter(); err != nil {
		return Record{}, err
	}
	defer l.leave()
	return readRecord(l, rowsOf(l), i)
}

func readRecord(l *Log, rows pebble.Reader, i event.Index) (Record, error) {
	row, bodies, err := readStable(l, rows, i)
	if err != nil {
		return Record{}, fmt.Errorf("entry %d: %w", i, err)
	}
	r := Record{Index: i, Term: row.term, Type: row.kind, AppendedAt: row.appendedAt}
	if data := append(row.head, bodies...); len(data) > 0 { // head may share its memory, so it has no spare capacity
		r.Data = data
	}
	if len(row.extensions) > 0 {
		r.Extensions = row.extensions
	}
	return r, nil
}

// Outline returns the entry at an index without the data of a command. Its cost does not depend on the size of the
// texts.
func (l *Log) Outline(i event.Index) (Record, error) {
	if err := l.enter(); err != nil {
		return Record{}, err
	}
	defer l.leave()
	return readOutline(l, dbOf(l), i)
}

func readOutline(l *Log, rows pebble.Reader, i event.Index) (Record, error) {
	var row entryRow
	err := l.stable(i, func() (err error) {
		row, err = readEntryRow(rows, i)
		return err
	})
	if err != nil {
		return Record{}, fmt.Errorf("entry %d: %w", i, err)
	}
	r := Record{Index: i, Term: row.term, Type: row.kind, AppendedAt: row.appendedAt}
	if len(row.extensions) > 0 {
		r.Extensions = row.extensions
	}
	if row.kind != typeCommand && len(row.head) > 0 {
		r.Data = row.head
	}
	return r, nil
}

// readStable reads the rows of the entry at an index, committed or not.
func readStable(l *Log, r pebble.Reader, i event.Index) (row entryRow, bodies []byte, err error) {
	err = l.stable(i, func() (err error) {
		row, bodies, err = readRows(r, i)
		return err
	})
	return row, bodies, err
}

// stable reads an entry, committed or not. If the entry is truncated and replaced between two reads, the parts do not
// match although nothing is damaged; then it reads again.
func (l *Log) stable(i event.Index, read func() error) error {
	for {
		l.mu.Lock()
		last, epoch := l.last, l.epoch
		l.mu.Unlock()
		if i == 0 || i > last {
			return ErrNotFound
		}
		err := read()
		if err == nil {
			return nil
		}
		l.mu.Lock()
		stable := l.epoch == epoch && i <= l.last
		l.mu.Unlock()
		if stable {
			return err
		}
	}
}

func readEntryRow(r pebble.Reader, i event.Index) (entryRow, error) {
	key := entryKey(i, partEntry)
	v, ok, err := getRow(r, key)
	if err != nil {
		return entryRow{}, err
	}
	if !ok {
		return entryRow{}, fmt.Errorf("its row in the store is missing: %w", event.ErrCorrupt)
	}
	row, err := parseEntryRow(key, v)
	row.head = row.head[:len(row.head):len(row.head)]
	return row, err
}

// readRows reads the rows of the entry at an index. bodies is not nil.
func readRows(r pebble.Reader, i event.Index) (row entryRow, bodies []byte, err error) {
	if row, err = readEntryRow(r, i); err != nil {
		return entryRow{}, nil, err
	}
	if !row.hasBody {
		return row, []byte{}, nil
	}
	key := entryKey(i, partBody)
	v, ok, err := getRow(r, key)
	if err != nil {
		return entryRow{}, nil, err
	}
	if !ok {
		return entryRow{}, nil, fmt.Errorf("the text of its events is missing: %w", event.ErrCorrupt)
	}
	if bodies, err = parseBodyRow(key, v, row.term); err != nil {
		return entryRow{}, nil, err
	}
	return row, bodies, nil
}
