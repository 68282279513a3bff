package eventindex

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math/bits"

	"parley/log/event"
)

// The first byte of a row's key. Integers in keys are big-endian, and those in values are varints.
const (
	rowHead   = 'h' // + subject: a head
	rowChunk  = 'c' // + subject + list + number of the chunk: a chunk
	rowRoot   = 'r' // + offset of a marker: the root there
	rowStored = 's' // the offset up to which the heads and chunks have the events
	rowChecks = 'v' // the Checks
)

// A chunk is a perfect tree of chunkSize items. Nodes below its top are not stored, but computed from the audit log.
const (
	chunkLevel = 6
	chunkSize  = 1 << chunkLevel
)

func headKey(s Subject) []byte { return append([]byte{rowHead, byte(s.Type)}, s.Name...) }

func subjectOfHead(key []byte) (Subject, error) {
	if len(key) < 2 || SubjectType(key[1]) < TypePool || SubjectType(key[1]) > TypeSupervision {
		return Subject{}, fmt.Errorf("the row %x of the verifiable index has no subject: %w", key, event.ErrCorrupt)
	}
	return Subject{Type: SubjectType(key[1]), Name: string(key[2:])}, nil
}

func chunkKey(name string, list List, number uint64) []byte {
	return binary.BigEndian.AppendUint64(append(append([]byte{rowChunk}, name...), byte(list)), number)
}

func rootKey(marker event.Offset) []byte {
	return binary.BigEndian.AppendUint64([]byte{rowRoot}, uint64(marker))
}

// head has all that is needed to continue the lists of a subject.
type head struct {
	lists  [maxLists]listHead
	secret salt          // of a room
	direct *conversation // nil unless it is one
}

type listHead struct {
	size  uint64
	peaks []node         // the top of each tree, the largest first
	tail  []event.Offset // of the items after the last chunk
}

// chunk is the row of chunkSize items.
type chunk struct {
	offsets []event.Offset
	nodes   []node // the top of the chunk, and each higher node that ends with it
}

// push appends a leaf, and returns the chunk that it completes, if any. The next call overwrites that chunk.
func (l *listHead) push(leaf *node) *chunk {
	l.peaks, l.tail = append(l.peaks, *leaf), append(l.tail, leaf.bounds.First)
	l.size++
	var full *chunk
	if len(l.tail) == chunkSize {
		full, l.tail = &chunk{offsets: l.tail}, l.tail[:0]
	}
	for level := 1; level <= bits.TrailingZeros64(l.size); level++ {
		left := len(l.peaks) - 2
		l.peaks[left] = parent(&l.peaks[left], &l.peaks[left+1])
		l.peaks = l.peaks[:left+1]
		if level >= chunkLevel {
			full.nodes = append(full.nodes, l.peaks[left])
		}
	}
	return full
}

func (h *head) facts() *roomFacts {
	facts := &roomFacts{secret: h.secret}
	if h.direct != nil {
		facts.start = h.direct.start
	}
	return facts
}

// reset empties the head, and keeps its memory.
func (h *head) reset() {
	for i, l := range h.lists {
		h.lists[i] = listHead{peaks: l.peaks[:0], tail: l.tail[:0]}
	}
	h.secret, h.direct = salt{}, nil
}

func (h *head) appendTo(b []byte, s Subject) []byte {
	for i := range s.lists() {
		l := &h.lists[i]
		b = appendOffsets(appendNodes(binary.AppendUvarint(b, l.size), l.peaks), l.tail)
	}
	if s.Type != TypeRoom {
		return b
	}
	b = append(b, h.secret[:]...)
	if h.direct == nil {
		return b
	}
	b = binary.AppendVarint(binary.AppendUvarint(b, uint64(h.direct.offset)), int64(h.direct.start))
	for _, member := range h.direct.members {
		b = append(binary.AppendUvarint(b, uint64(len(member))), member...)
	}
	return b
}

// decode reuses the memory of h.
func (h *head) decode(s Subject, row []byte) error {
	d := decoder{rest: row}
	for i := range s.lists() {
		l := &h.lists[i]
		l.size = d.uvarint()
		l.peaks = d.nodes(l.peaks[:0], bits.OnesCount64(l.size))
		l.tail = d.offsets(l.tail[:0], int(l.size%chunkSize))
	}
	h.direct = nil
	if s.Type == TypeRoom {
		copy(h.secret[:], d.bytes(saltSize))
		if len(d.rest) > 0 {
			h.direct = &conversation{offset: event.Offset(d.uvarint()), start: event.Time(d.varint())}
		}
		for len(d.rest) > 0 {
			h.direct.members = append(h.direct.members, event.Principal(d.bytes(d.uvarint())))
		}
	}
	return d.finish(s.String())
}

func (c *chunk) encode() []byte {
	const usualSize = 320
	return appendNodes(appendOffsets(make([]byte, 0, usualSize), c.offsets), c.nodes)
}

func decodeChunk(s Subject, number uint64, row []byte) (*chunk, error) {
	d := decoder{rest: row}
	c := &chunk{offsets: d.offsets(nil, chunkSize)}
	c.nodes = d.nodes(nil, 1+bits.TrailingZeros64(number+1))
	return c, d.finish(s.String())
}

func appendOffsets(b []byte, offsets []event.Offset) []byte {
	var before event.Offset
	for _, o := range offsets {
		b, before = binary.AppendUvarint(b, uint64(o-before)), o
	}
	return b
}

// appendNodes stores most values as differences, which are often 0. An overflow cancels out when they are decoded.
func appendNodes(b []byte, nodes []node) []byte {
	for i := range nodes {
		n, v := &nodes[i], &nodes[i].bounds
		b = append(append(b, n.salt[:]...), n.content[:]...)
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(v.First)), uint64(v.Last-v.First))
		times := [...]event.Time{v.Earliest, v.Latest - v.Earliest, v.PostedFrom - v.Earliest, v.PostedTo - v.Latest}
		for _, t := range times {
			b = binary.AppendVarint(b, int64(t))
		}
	}
	return b
}

// decoder reads the value of a row. After a failure it returns zeros, and finish reports it.
type decoder struct {
	rest   []byte
	failed bool
}

func (d *decoder) bytes(n uint64) []byte {
	if n > uint64(len(d.rest)) {
		d.rest, d.failed = nil, true
		return nil
	}
	out := d.rest[:n]
	d.rest = d.rest[n:]
	return out
}

func (d *decoder) skipVarint(length int) {
	if length <= 0 {
		d.rest, d.failed = nil, true
		return
	}
	d.rest = d.rest[length:]
}

func (d *decoder) uvarint() uint64 {
	v, length := binary.Uvarint(d.rest)
	d.skipVarint(length)
	return v
}

func (d *decoder) varint() int64 {
	v, length := binary.Varint(d.rest)
	d.skipVarint(length)
	return v
}

func (d *decoder) offsets(out []event.Offset, count int) []event.Offset {
	var o event.Offset
	for range count {
		o += event.Offset(d.uvarint())
		out = append(out, o)
	}
	return out
}

func (d *decoder) nodes(out []node, count int) []node {
	for range count {
		var n node
		copy(n.salt[:], d.bytes(saltSize))
		copy(n.content[:], d.bytes(sha256.Size))
		v := &n.bounds
		v.First = event.Offset(d.uvarint())
		v.Last = v.First + event.Offset(d.uvarint())
		v.Earliest = event.Time(d.varint())
		v.Latest = v.Earliest + event.Time(d.varint())
		v.PostedFrom = v.Earliest + event.Time(d.varint())
		v.PostedTo = v.Latest + event.Time(d.varint())
		out = append(out, n)
	}
	return out
}

func (d *decoder) finish(about string) error {
	if d.failed || len(d.rest) > 0 {
		return fmt.Errorf("a row of the verifiable index about %s cannot be read: %w", about, event.ErrCorrupt)
	}
	return nil
}
