// Package auditindex finds the events of a person, a room, a kind or a name without a pass over the log. It only gives
// candidates, which the caller's own filter judges, and every event that it has not indexed is one. So an answer is the
// same whether the index is current, behind or missing.
//
// The index has no texts. Besides hashes and offsets it has only who joined, left and read each room (see Index.Visits).
package auditindex

import (
	"context"
	"encoding/binary"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/cespare/xxhash/v2"

	"parley/log/event"
	"parley/projections"
	"parley/projections/chat/named"
)

// Name is the projection's name in the store.
const Name = "postings"

// version of the rows. Increase it when they change, or the keys of events, or Block.
const version = 8

// Block is the number of events that are indexed together. Larger blocks take less space, but a question reads all events
// of the block that is not full yet.
const Block = 1 << 13

const rowKeyLen = 8 + 4

// A row has the events of one block with one key. Its own key is that key (8 bytes) and the number of the block (4 bytes),
// big-endian. Its value has the distance of each event from the one before, or from the block's start, as varints. The row
// of tagEnd has the offset (8 bytes) and the chain value of the last indexed event.
func rowKey(k key, block event.Offset) []byte {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, rowKeyLen), uint64(k))
	return binary.BigEndian.AppendUint32(b, uint32(block))
}

// Index is the projection and its reader. A nil Index has no events.
type Index struct {
	log   Source
	block event.Offset
	rows  atomic.Pointer[projections.Reader]

	// Used by Apply only.
	next   event.Offset            // the event that open waits for
	open   map[key]*row            // of the block that is not full yet
	visits map[event.RoomID][]byte // the same
	owners map[key]uint64          // hash of the last fact with a name. After a start each name is indexed once more, which does no harm
}

type row struct {
	last      event.Offset // in the block, from 1
	distances []byte
}

var (
	_ projections.Loader  = (*Index)(nil)
	_ projections.Forker  = (*Index)(nil)
	_ projections.Patient = (*Index)(nil)
)

// New returns the index of a log, for a projections.Store to run. block is Block, but in tests.
func New(log Source, block event.Offset) *Index { return &Index{log: log, block: block} }

// Name implements Projection.
func (x *Index) Name() string { return Name }

// Version implements Projection.
func (x *Index) Version() int { return version }

// Linger implements Patient.
func (x *Index) Linger() time.Duration { return time.Second }

// Fork implements Forker.
func (x *Index) Fork() projections.Projection { return New(x.log, x.block) }

// Load implements Loader.
func (x *Index) Load(r projections.Reader, _ event.Offset) error {
	x.next = 0
	x.rows.Store(&r)
	return nil
}

// Apply implements Projection.
func (x *Index) Apply(w projections.Writer, e event.Envelope) error {
	if err := projections.Known(e); err != nil {
		return err
	}
	block := (e.Offset - 1) / x.block
	if e.Offset != x.next { // after a start, or a run that was not stored
		x.next, x.open, x.visits, x.owners = 0, map[key]*row{}, map[event.RoomID][]byte{}, map[key]uint64{}
		if err := Range(block*x.block+1, e.Offset-1).Each(context.Background(), x.log, x.note); err != nil {
			return err
		}
	}
	if err := x.note(&e); err != nil {
		return err
	}
	if x.next = e.Offset + 1; e.Offset%x.block != 0 {
		return nil
	}
	for _, k := range slices.Sorted(maps.Keys(x.open)) {
		if err := w.Set(rowKey(k, block), x.open[k].distances); err != nil {
			return err
		}
	}
	for _, room := range slices.Sorted(maps.Keys(x.visits)) {
		if err := w.Set(visitsKey(room, block), x.visits[room]); err != nil {
			return err
		}
	}
	clear(x.open)
	clear(x.visits)
	return w.Set(rowKey(tagEnd, 0), append(binary.BigEndian.AppendUint64(nil, uint64(e.Offset)), e.Chain[:]...))
}

// note adds an event to the open block.
func (x *Index) note(e *event.Envelope) error {
	at := (e.Offset-1)%x.block + 1
	add := func(k key) {
		r := x.open[k]
		if r == nil {
			r = new(row)
			x.open[k] = r
		}
		if at > r.last {
			r.distances, r.last = binary.AppendUvarint(r.distances, uint64(at-r.last)), at
		}
	}
	keysOf(e, add)
	x.noteVisit(e)
	named.Facts(e, func(f named.Fact) {
		k, fact := nameKey(f.Name), hashOfFact(f)
		if x.owners[k] == fact {
			return
		}
		x.owners[k] = fact
		if add(k); f.Title && f.Room != "" {
			add(tagRoomNames)
		}
	})
	return nil
}

// hashOfFact hashes a name with its person and room.
func hashOfFact(f named.Fact) uint64 {
	var h xxhash.Digest
	h.Reset()
	for _, text := range [...]string{f.Name, "\x00", string(f.Person), "\x00", string(f.Room)} {
		_, _ = h.WriteString(text) // it never fails
	}
	return h.Sum64()
}
