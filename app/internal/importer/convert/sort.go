package convert

import (
	"bufio"
	"bytes"
	"cmp"
	"container/heap"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"

	"parley/log/event"
)

// runBytes is how much the sorter holds in memory. Tests make it small.
var runBytes = 32 << 20

// kind orders the rows of one message.
type kind byte

const (
	kindRecord kind = iota // the expected content of an edit or a deletion
	kindExpected
	kindMessage
)

// sorter sorts rows by room, id and kind, and keeps the order of those with the same. It writes sorted runs to one
// temporary file, and merges them. add and keep may be called concurrently.
type sorter struct {
	mu    sync.Mutex
	count int64 // of messages

	temp *os.File
	size int64 // of temp
	runs []*io.SectionReader

	rows    bytes.Buffer // of the next run
	entries []entry
}

// entry is the place of a row in sorter.rows.
type entry struct {
	room     event.RoomID
	id       uint64
	kind     kind
	from, to int
}

type record struct {
	room event.RoomID
	id   uint64
	kind kind
	row  []byte // JSON
}

func newSorter(dir string) (*sorter, error) {
	f, err := os.CreateTemp(dir, ".parley-convert-*")
	if err != nil {
		return nil, err
	}
	_ = os.Remove(f.Name()) // where the system allows it, nothing stays behind a killed process; close tries again
	return &sorter{temp: f}, nil
}

func (s *sorter) close() error {
	defer os.Remove(s.temp.Name()) //nolint:errcheck // it is usually gone
	return s.temp.Close()
}

func (s *sorter) add(room event.RoomID, id uint64, of kind, row any) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	from := s.rows.Len()
	e := json.NewEncoder(&s.rows)
	e.SetEscapeHTML(false)
	if err := e.Encode(row); err != nil {
		return err
	}
	if of == kindMessage {
		s.count++
	}
	s.entries = append(s.entries, entry{room, id, of, from, s.rows.Len()})
	if s.rows.Len() < runBytes {
		return nil
	}
	return s.flush()
}

// flush writes a run. Each record has its id, the lengths of its room and its row, its kind, and then these two.
func (s *sorter) flush() error {
	slices.SortFunc(s.entries, func(a, b entry) int {
		return cmp.Or(cmp.Compare(a.room, b.room), cmp.Compare(a.id, b.id), cmp.Compare(a.kind, b.kind),
			cmp.Compare(a.from, b.from))
	})
	run := make([]byte, 0, s.rows.Len()+len(s.entries)*(headSize+36))
	for _, e := range s.entries {
		run = binary.BigEndian.AppendUint64(run, e.id)
		run = binary.BigEndian.AppendUint32(run, uint32(len(e.room)))
		run = binary.BigEndian.AppendUint32(run, uint32(e.to-e.from))
		run = append(run, byte(e.kind))
		run = append(append(run, e.room...), s.rows.Bytes()[e.from:e.to]...)
	}
	s.rows.Reset()
	s.entries = s.entries[:0]
	r, err := s.write(run)
	s.runs = append(s.runs, r)
	return err
}

const headSize = 8 + 4 + 4 + 1

// keep puts bytes into the temporary file.
func (s *sorter) keep(b []byte) (*io.SectionReader, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.write(b)
}

func (s *sorter) write(b []byte) (*io.SectionReader, error) {
	if _, err := s.temp.Write(b); err != nil {
		return nil, fmt.Errorf("sort the messages, which takes as much space again as they do in the file: %w", err)
	}
	s.size += int64(len(b))
	return io.NewSectionReader(s.temp, s.size-int64(len(b)), int64(len(b))), nil
}

// each visits all records in order. A record is valid during its visit.
func (s *sorter) each(visit func(*record) error) error {
	if err := s.flush(); err != nil {
		return err
	}
	s.rows, s.entries = bytes.Buffer{}, nil
	var open cursors
	for i, run := range s.runs {
		c := &cursor{run: i, in: bufio.NewReaderSize(run, 32<<10)}
		if err := c.next(); err == nil {
			heap.Push(&open, c)
		} else if !errors.Is(err, io.EOF) {
			return err
		}
	}
	for len(open) > 0 {
		if err := visit(&open[0].record); err != nil {
			return err
		}
		switch err := open[0].next(); {
		case err == nil:
			heap.Fix(&open, 0)
		case errors.Is(err, io.EOF):
			heap.Pop(&open)
		default:
			return err
		}
	}
	return nil
}

// cursor is at a record of a run.
type cursor struct {
	record
	run int
	in  *bufio.Reader
	buf []byte
}

func (c *cursor) next() error {
	var head [headSize]byte
	if _, err := io.ReadFull(c.in, head[:]); err != nil {
		return err
	}
	room, row := int(binary.BigEndian.Uint32(head[8:])), int(binary.BigEndian.Uint32(head[12:]))
	c.buf = slices.Grow(c.buf[:0], room+row)[:room+row]
	if _, err := io.ReadFull(c.in, c.buf); err != nil {
		return err
	}
	if string(c.room) != string(c.buf[:room]) {
		c.room = event.RoomID(c.buf[:room])
	}
	c.id, c.kind, c.row = binary.BigEndian.Uint64(head[:]), kind(head[headSize-1]), c.buf[room:]
	return nil
}

// cursors is a heap.
type cursors []*cursor

func (h cursors) Len() int      { return len(h) }
func (h cursors) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *cursors) Push(c any)   { *h = append(*h, c.(*cursor)) }
func (h *cursors) Pop() any     { *h = (*h)[:len(*h)-1]; return nil }

func (h cursors) Less(i, j int) bool {
	a, b := h[i], h[j]
	return cmp.Or(cmp.Compare(a.room, b.room), cmp.Compare(a.id, b.id), cmp.Compare(a.kind, b.kind),
		cmp.Compare(a.run, b.run)) < 0
}
