package event

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/klauspost/compress/s2"

	"parley/log/wire"
)

// Seal encodes the batch as the data of a Raft entry and returns the chain value after its last event. It combines Link
// and Linked.Seal.
func (b *Batch) Seal() (data []byte, last Chain, err error) {
	var l Linked
	if err := l.Link(b); err != nil {
		return nil, Chain{}, err
	}
	s, err := l.Seal(new(Press))
	if err != nil {
		return nil, Chain{}, err
	}
	return s.Data, l.Chain, nil
}

// Linked is a batch with its position in the chain. The next batch can be decided before this one is encoded. The zero
// value is ready for Link; after Seal it can be reused for the next batch.
type Linked struct {
	Chain          Chain // after its last event
	header         header
	events, bodies []byte // uncompressed
	links          []link // of each event
}

// link is the position of an event in the chain.
type link struct {
	leaf  [sha256.Size]byte
	chain Chain // after it
}

const sizeofLink = 2 * sha256.Size

// Link encodes the events and continues the chain. Only the leader calls it; other nodes hash the bytes that they get.
func (l *Linked) Link(b *Batch) error {
	if len(b.Events) == 0 || len(b.Events) > MaxBatchEvents {
		return fmt.Errorf("the batch from event %d on has %d events; it must have 1 to %d", b.Base, len(b.Events), MaxBatchEvents)
	}
	if cap(l.events) > pressKeeps || cap(l.bodies) > pressKeeps || cap(l.links)*sizeofLink > pressKeeps {
		*l = Linked{}
	}
	l.Chain, l.events, l.bodies, l.links = b.Prev, l.events[:0], l.bodies[:0], resized(l.links, uint64(len(b.Events)))
	e := encoder{salts: b.Salts}
	labelled := b.Salts != nil && slices.ContainsFunc(b.Events, func(d Draft) bool { return d.Salted })
	for i := range b.Events {
		out, err := e.encode(&b.Events[i])
		raw, body := out.raw, out.body
		if err != nil {
			return fmt.Errorf("cannot encode event %d: %w", b.Base+Offset(i), err)
		}
		if i == 0 { // the others are probably similar
			room := 5 * len(b.Events) / 4
			l.events = slices.Grow(l.events, room*(len(raw)+binary.MaxVarintLen16))
			l.bodies = slices.Grow(l.bodies, room*len(body))
		}
		l.events = appendEvent(l.events, raw, out.label, labelled)
		if body != nil {
			l.bodies = appendBody(l.bodies, i, bodyPresent, body)
		}
		leaf := leafHash(raw)
		l.Chain = l.Chain.next(b.Base+Offset(i), b.At, leaf)
		l.links[i] = link{leaf, l.Chain}
	}
	l.header = header{base: b.Base, at: b.At, prev: b.Prev, chain: l.Chain, count: uint64(len(b.Events)),
		eventsLen: uint64(len(l.events)), bodiesLen: uint64(len(l.bodies)), labelled: labelled}
	if l.header.eventsLen+l.header.bodiesLen > MaxEntryBytes {
		return fmt.Errorf("the batch from event %d on has %d bytes; the maximum is %d", b.Base, l.header.eventsLen+l.header.bodiesLen, MaxEntryBytes)
	}
	return nil
}

// Sealed is an encoded batch together with what it decodes to.
type Sealed struct {
	Data      []byte // of the Raft entry; the caller must not change it
	sum       uint32 // of it
	prev      Chain
	envelopes []Envelope // without their index
}

// Press has reusable memory for Seal. The zero value is ready. One goroutine uses it.
type Press struct {
	events, bodies []byte
	auditor        Auditor
}

// Seal encodes the batch and reads it back. If the result differs or cannot be decoded, it returns an error, so that a
// faulty node does not replicate damage.
func (l *Linked) Seal(p *Press) (*Sealed, error) {
	s := &Sealed{Data: l.data(p), prev: l.header.prev}
	s.sum = crc32.Checksum(s.Data, castagnoli)
	head, bodies, err := Split(s.Data)
	if err != nil {
		return nil, fmt.Errorf("internal error: the encoded batch from event %d on cannot be read: %w", l.header.base, err)
	}
	e, from := &p.auditor.entry, &p.auditor.parser
	if err := from.parse(e, head, bodies); err != nil {
		return nil, fmt.Errorf("internal error: the encoded batch from event %d on cannot be read: %w", l.header.base, err)
	}
	if from.header != l.header || !bytes.Equal(from.plain[0], l.events) || !bytes.Equal(from.plain[1], l.bodies) {
		return nil, fmt.Errorf("internal error: the encoded batch from event %d on differs from what was encoded: %w", l.header.base, ErrCorrupt)
	}
	s.envelopes = make([]Envelope, len(l.links))
	for i := range l.links {
		h, err := e.decodeLabelled(&p.auditor.c, i)
		if err == nil {
			err = e.decodeBody(&p.auditor.c, i, &h)
		}
		if err != nil {
			return nil, fmt.Errorf("internal error: the encoded batch from event %d on cannot be read: %w", l.header.base, err)
		}
		s.envelopes[i] = e.envelope(i, &h.draft)
		s.envelopes[i].Chain, s.envelopes[i].Leaf = l.links[i].chain, l.links[i].leaf
	}
	from.shrink(pressKeeps)
	return s, nil
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Is reports whether data has the same memory as s.Data.
func (s *Sealed) Is(data []byte) bool { return len(data) == len(s.Data) && &data[0] == &s.Data[0] }

// Read returns the chain value before the events, and the events with an index. It returns false if the data has
// changed since it was sealed. It must be called only once.
func (s *Sealed) Read(index Index) (Chain, []Envelope, bool) {
	if crc32.Checksum(s.Data, castagnoli) != s.sum {
		return Chain{}, nil, false
	}
	for i := range s.envelopes {
		s.envelopes[i].Index = index
	}
	return s.prev, s.envelopes, true
}

// data returns the data of the Raft entry.
func (l *Linked) data(p *Press) []byte {
	events, bodies := l.events, l.bodies
	var flags byte
	if len(events)+len(bodies) > compressAbove {
		var small bool
		if events, small = compress(&p.events, events); small {
			flags |= flagEventsS2
		}
		if bodies, small = compress(&p.bodies, bodies); small {
			flags |= flagBodiesS2
		}
	}
	hb := wire.Marshal(&l.header)
	data := make([]byte, 0, 2+len(hb)+len(events)+len(bodies)+2*binary.MaxVarintLen32)
	data = append(data, entryVersion, flags)
	if l.header.labelled {
		data[0] = entryLabelled
	}
	data = binary.AppendUvarint(data, uint64(len(hb)))
	data = append(data, hb...)
	data = binary.AppendUvarint(data, uint64(len(events)))
	data = append(data, events...)
	return append(data, bodies...)
}

// pressKeeps bounds the memory that a Press keeps for the next entry, in bytes for each block.
const pressKeeps = 1 << 20

// compress returns the block compressed in *room if that is smaller, and whether it is.
func compress(room *[]byte, block []byte) ([]byte, bool) {
	if len(block) == 0 {
		return block, false
	}
	if n := s2.MaxEncodedLen(len(block)); cap(*room) < n && n <= pressKeeps {
		*room = make([]byte, n)
	}
	// Encode allocates memory if *room is too small.
	//nolint:staticcheck // the format of the audit log has S2
	if z := s2.Encode((*room)[:cap(*room)], block); len(z) < len(block) {
		return z, true
	}
	return block, false
}
