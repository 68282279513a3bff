package log

import (
	"fmt"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"parley/log/event"
)

// sequel reads the committed entries after a given one. It follows the chain, as Commit did, and needs no lookup of
// places. It is for readers of many entries.
type sequel struct {
	l    *Log
	head Head // the committed mark
	at   Head // after the previous entry
	it   *pebble.Iterator
	// generation is that of the cache before the iterator was made. The iterator does not see later erasures.
	generation uint64
	*scratch
}

// scratch is memory that is reused between reads.
type scratch struct {
	auditor event.Auditor
	row     []byte
}

// mostScratch is the largest row whose memory is kept for reuse.
const mostScratch = 1 << 20

var scratches = sync.Pool{New: func() any { return new(scratch) }}

// sequelAfter returns the sequel of a committed entry, up to the mark. The caller must close it.
func sequelAfter(l *Log, e *entry, head Head) *sequel {
	return &sequel{l: l, head: head, at: Head{Index: e.index, Offset: e.last(), Chain: e.chain(), At: e.at()}, scratch: scratches.Get().(*scratch)}
}

func (s *sequel) close() error {
	if cap(s.row) <= mostScratch {
		scratches.Put(s.scratch)
	}
	if s.it == nil {
		return nil
	}
	return classify(s.it.Close())
}

// next returns the next entry with events that count. There must be one.
func (s *sequel) next() (*entry, error) {
	for s.at.Index < s.head.Index {
		i := s.at.Index + 1
		e := s.l.entries.peek(i)
		if e == nil {
			var err error
			if e, err = s.read(i); err != nil {
				return nil, fmt.Errorf("entry %d: %w", i, err)
			}
			if e != nil {
				s.l.entries.put(e, s.generation)
			}
		}
		s.at.Index = i
		if e == nil { // not a command
			continue
		}
		if !e.continues(s.at) {
			if err := s.skip(); err != nil {
				return nil, err
			}
			continue
		}
		s.at = Head{Index: i, Offset: e.last(), Chain: e.chain(), At: e.at()}
		return e, nil
	}
	return nil, fmt.Errorf("event %d is missing: %w", s.at.Offset+1, event.ErrCorrupt)
}

// skip skips a batch that does not continue the log. It is void, which is very rare, or the log is damaged. The place
// of the next offset shows which, and where to continue.
func (s *sequel) skip() error {
	p, ok, err := floorPlace(rowsOf(s.l), s.at.Offset+1)
	if err != nil {
		return err
	}
	if !ok || p.first != s.at.Offset+1 || p.index <= s.at.Index {
		return fmt.Errorf("entry %d does not continue the log before it: %w", s.at.Index, event.ErrCorrupt)
	}
	s.at.Index = p.index - 1
	return nil
}

// read decodes the entry at an index, nil if it is not a command.
func (s *sequel) read(i event.Index) (e *entry, err error) {
	if s.it == nil {
		s.generation = s.l.entries.generation()
		from, to := entryKey(i, partEntry), entryKey(s.head.Index+1, partEntry)
		if s.it, err = rowsOf(s.l).NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: to}); err != nil {
			return nil, classify(err)
		}
		s.it.First()
	}
	var space [entryKeyLen]byte
	key := appendEntryKey(space[:0], i, partEntry)
	if !s.it.Valid() || string(s.it.Key()) != string(key) { // the entries in between were in the cache
		if !s.it.SeekGE(key) || string(s.it.Key()) != string(key) {
			return nil, absent("its row in the store", s.it)
		}
	}
	s.row = append(s.row[:0], s.it.Value()...)
	row, err := parseEntryRow(key, s.row)
	if err != nil {
		return nil, err
	}
	bodies := []byte{}
	s.it.Next()
	if row.hasBody {
		key[len(key)-1] = partBody
		if !s.it.Valid() || string(s.it.Key()) != string(key) {
			return nil, absent("the text of its events", s.it)
		}
		if bodies, err = parseBodyRow(key, s.it.Value(), row.term); err != nil {
			return nil, err
		}
	}
	if row.kind == typeCommand {
		s.l.metrics.decodedEntries.Inc()
		if e, err = newEntry(&s.auditor, i, row.head, bodies); err != nil {
			return nil, err
		}
	}
	if row.hasBody {
		s.it.Next()
	}
	return e, nil
}
