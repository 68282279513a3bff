package log

import (
	"bytes"
	"cmp"
	"errors"
	"io"

	"github.com/cockroachdb/pebble/v2"

	"parley/log/event"
)

// Cursor reads many entries in ascending order, several times faster than the methods of Log do. One goroutine uses it,
// and only briefly: from its first read until Close, erasures and Log.Close wait for it. In that time the goroutine
// must not call methods of the Log that read entries.
type Cursor struct {
	l         *Log
	rows      any         // a *seekingReader (handles.go says why it is hidden); nil before the first read
	committed event.Index // when rows was opened; later entries may have changed since
}

// Cursor returns a cursor. Close it.
func (l *Log) Cursor() *Cursor { return &Cursor{l: l} }

// Record is Log.Record.
func (c *Cursor) Record(i event.Index) (Record, error) { return readAt(c, i, readRecord) }

// Outline is Log.Outline.
func (c *Cursor) Outline(i event.Index) (Record, error) { return readAt(c, i, readOutline) }

func readAt(c *Cursor, i event.Index, from func(*Log, pebble.Reader, event.Index) (Record, error)) (Record, error) {
	if c.rows == nil {
		if err := c.l.enter(); err != nil {
			return Record{}, err
		}
		c.committed = c.l.Head().Index // before the iterator, which must see at least as much
		rows, err := seekIn(rowsOf(c.l))
		if err != nil {
			c.l.leave()
			return Record{}, err
		}
		c.rows = rows
	}
	if i > c.committed {
		return from(c.l, rowsOf(c.l), i)
	}
	return from(c.l, c.rows.(*seekingReader), i)
}

// Close releases the cursor. Its reads have returned their errors.
func (c *Cursor) Close() {
	if c.rows != nil {
		_ = c.rows.(*seekingReader).it.Close()
		c.rows = nil
		c.l.leave()
	}
}

// seekingReader gets the rows of entries with one iterator, which is cheap if each key is near the one before.
type seekingReader struct {
	pebble.Reader
	it *pebble.Iterator
}

func seekIn(r pebble.Reader) (*seekingReader, error) {
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: entriesFrom, UpperBound: entriesTo})
	return &seekingReader{r, it}, classify(err)
}

// Get implements pebble.Reader.
func (s *seekingReader) Get(key []byte) ([]byte, io.Closer, error) {
	if !s.it.SeekGE(key) || !bytes.Equal(s.it.Key(), key) {
		return nil, nil, cmp.Or(s.it.Error(), pebble.ErrNotFound)
	}
	value, err := s.it.ValueAndErr()
	return value, io.NopCloser(nil), err
}

// eachWithBody visits the entries from..to that have a body row.
func (l *Log) eachWithBody(from, to event.Index, visit func(*entry) error) (err error) {
	bounds := pebble.IterOptions{LowerBound: entryKey(from, partEntry), UpperBound: entryKey(to+1, partEntry)}
	keys, err := dbOf(l).NewIter(&bounds)
	if err != nil {
		return classify(err)
	}
	defer func() { err = errors.Join(err, classify(keys.Close())) }()
	rows, err := seekIn(dbOf(l))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, classify(rows.it.Close())) }()
	for ok := keys.First(); ok; ok = keys.Next() {
		i, part, err := parseEntryKey(keys.Key())
		if err != nil {
			return err
		}
		if part != partBody {
			continue
		}
		e, err := readEntry(l, rows, i)
		if err == nil && e != nil {
			err = visit(e)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
