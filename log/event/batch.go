package event

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/s2"

	"parley/log/wire"
)

// Limits of an entry. They bound memory on every node that reads one.
const (
	MaxBatchEvents = 1 << 16  // in one entry; enough to close a room with 60,000 users in one decision
	MaxEntryBytes  = 16 << 20 // of one uncompressed entry
)

const (
	entryVersion   = 1
	entryLabelled  = 2 // the version of entries with salted events: a label follows each event
	flagEventsS2   = 1 << 0
	flagBodiesS2   = 1 << 1
	compressAbove  = 1 << 10 // bytes; smaller blocks are not compressed
	bodyPresent    = 1
	bodyErased     = 2
	chainDomain    = 0x02 // 0x00 and 0x01 are RFC 6962's leaf and node
	leafDomain     = 0x00
	maxHeaderBytes = 1 << 10
)

// Batch is the content of a Raft entry before it is sealed: events that were decided together, the offset that the
// first one expects, their common time, and the chain value before them.
type Batch struct {
	Base   Offset
	At     Time // the log time; see Envelope.LogTime
	Prev   Chain
	Events []Draft
	Salts  io.Reader // random bytes. Without them no event is salted, whatever its Meta says
}

// appendEvent adds an event to the events block of an entry.
func appendEvent(b, raw, label []byte, labelled bool) []byte {
	b = append(binary.AppendUvarint(b, uint64(len(raw))), raw...)
	if labelled {
		b = append(binary.AppendUvarint(b, uint64(len(label))), label...)
	}
	return b
}

// cut splits bytes that follow their length from the rest of a block.
func cut(block []byte) (first, rest []byte, ok bool) {
	l, n := binary.Uvarint(block)
	if n <= 0 || l > uint64(len(block)-n) {
		return nil, nil, false
	}
	end := n + int(l)
	return block[n:end:end], block[end:], true
}

func appendBody(b []byte, pos int, state byte, body []byte) []byte {
	b = binary.AppendUvarint(b, uint64(pos))
	b = append(b, state)
	b = binary.AppendUvarint(b, uint64(len(body)))
	return append(b, body...)
}

func leafHash(raw []byte) [sha256.Size]byte {
	// Most events are small, and one call with a copy is cheaper than a hash with state.
	var small [512]byte
	if len(raw) < len(small) {
		small[0] = leafDomain
		return sha256.Sum256(small[:1+copy(small[1:], raw)])
	}
	h := sha256.New()
	h.Write([]byte{leafDomain})
	h.Write(raw)
	return [sha256.Size]byte(h.Sum(nil))
}

// next returns the chain value after one more event:
// SHA-256(0x02, previous chain, offset, at, leaf hash), integers as 8 bytes big-endian.
func (c Chain) next(o Offset, at Time, leaf [sha256.Size]byte) Chain {
	var b [1 + sha256.Size + 16 + sha256.Size]byte
	b[0] = chainDomain
	copy(b[1:], c[:])
	binary.BigEndian.PutUint64(b[33:], uint64(o))
	binary.BigEndian.PutUint64(b[41:], uint64(at))
	copy(b[49:], leaf[:])
	return sha256.Sum256(b[:])
}

//wiregen:method Code
type header struct {
	base      Offset `wire:"1"`
	at        Time   `wire:"2"`
	prev      Chain  `wire:"3"`
	chain     Chain  `wire:"4"`
	count     uint64 `wire:"5"`
	eventsLen uint64 `wire:"6"` // uncompressed
	bodiesLen uint64 `wire:"7"` // uncompressed, as written; erasure may shorten the block later
	labelled  bool   `wire:"-"` // stored as the version of the entry
}

// Size returns roughly how many bytes the draft takes in an entry, with its body, before compression. An error means
// that the draft can never be sealed.
func (d *Draft) Size() (int, error) {
	n, err := wire.Size(func(c *wire.Coder) {
		c.Sub(1, d.Meta.code)
		c.Sub(3, d.Event.code)
		if b, ok := d.Event.(Bodied); ok {
			c.Sub(5, b.codeBody)
		}
	})
	if d.Salted && hidden[d.Event.Kind()] != nil {
		n += 2 * (sha256.Size + saltBytes)
	} else if d.Salted {
		n += saltBytes
	}
	if d.Concealed {
		n += sha256.Size + saltBytes
	}
	return n, err
}

// Split splits the data of a Raft entry into the chained part (head) and the erasable part (bodies), which are stored
// in separate rows. append(head, bodies...) is the data again.
func Split(data []byte) (head, bodies []byte, err error) {
	n, err := headLen(data)
	if err != nil {
		return nil, nil, err
	}
	return data[:n:n], data[n:], nil
}

func headLen(data []byte) (int, error) {
	if len(data) < 2 || data[0] != entryVersion && data[0] != entryLabelled {
		return 0, fmt.Errorf("its format version is not known, or it is too short (%d bytes): %w", len(data), ErrCorrupt)
	}
	at := 2
	for _, limit := range []uint64{maxHeaderBytes, MaxEntryBytes} {
		l, n := binary.Uvarint(data[at:])
		if n <= 0 || l > limit || l > uint64(len(data)-at-n) {
			return 0, fmt.Errorf("a length in its header is out of range: %w", ErrCorrupt)
		}
		at += n + int(l)
	}
	return at, nil
}

// Prefix returns the data of an entry that has only the first n events, with the same hashes.
func Prefix(data []byte, n int) ([]byte, error) {
	head, bodies, err := Split(data)
	if err != nil {
		return nil, err
	}
	e, err := ParseEntry(head, bodies)
	if err != nil {
		return nil, err
	}
	if n < 1 || n > e.Len() {
		return nil, fmt.Errorf("internal error: the first %d events were asked of an entry that has %d", n, e.Len())
	}
	l, labelled := Linked{Chain: e.Prev}, head[0] == entryLabelled
	for i, raw := range e.raw[:n] {
		l.events = appendEvent(l.events, raw, e.Label(i), labelled)
		l.Chain = l.Chain.next(e.Base+Offset(i), e.At, leafHash(raw))
		switch {
		case e.erased[i]:
			l.bodies = appendBody(l.bodies, i, bodyErased, nil)
		case e.bodies[i] != nil:
			l.bodies = appendBody(l.bodies, i, bodyPresent, e.bodies[i])
		}
	}
	l.header = header{base: e.Base, at: e.At, prev: e.Prev, chain: l.Chain, count: uint64(n), eventsLen: uint64(len(l.events)), bodiesLen: uint64(len(l.bodies)), labelled: labelled}
	return l.data(new(Press)), nil
}

// Entry is the decoded frame of a Raft entry. Its events are still encoded.
type Entry struct {
	Base   Offset
	At     Time
	Prev   Chain
	Chain  Chain // after the last event, as the leader computed it
	raw    [][]byte
	labels [][]byte // empty in an entry without salted events
	bodies [][]byte // nil: none
	erased []bool
	whole  bool // the bodies were given
}

// Len returns the number of events.
func (e *Entry) Len() int { return len(e.raw) }

// Last returns the offset of the last event.
func (e *Entry) Last() Offset { return e.Base + Offset(len(e.raw)) - 1 }

// ParseEntry reads the frame of an entry. If bodies is nil it reads only the chained part. An entry without bodies has
// an empty block that is not nil.
func ParseEntry(head, bodies []byte) (*Entry, error) {
	e := new(Entry)
	if err := new(parser).parse(e, head, bodies); err != nil {
		return nil, err
	}
	return e, nil
}

// parser reads the frames of entries. It reuses its memory and that of the Entry.
type parser struct {
	header
	c      wire.Coder
	memory [2][]byte // for uncompressed blocks
	plain  [2][]byte // the uncompressed blocks: events, bodies
}

// shrink releases memory above a number of bytes for each block.
func (p *parser) shrink(keep int) {
	for i := range p.memory {
		if cap(p.memory[i]) > keep {
			p.memory[i] = nil
		}
	}
	p.plain = [2][]byte{}
}

func (p *parser) parse(e *Entry, head, bodies []byte) error {
	n, err := headLen(head)
	if err != nil {
		return err
	}
	if n != len(head) {
		return fmt.Errorf("it has %d bytes too many: %w", len(head)-n, ErrCorrupt)
	}
	flags := head[1]
	hl, k := binary.Uvarint(head[2:])
	hb := head[2+k : 2+k+int(hl)]
	rest := head[2+k+int(hl):]
	_, k = binary.Uvarint(rest)
	block := rest[k:]
	p.header = header{labelled: head[0] == entryLabelled}
	h := &p.header
	if err := p.c.Read(hb, h.Code); err != nil {
		return fmt.Errorf("its header: %w", err)
	}
	if flags&^(flagEventsS2|flagBodiesS2) != 0 {
		return fmt.Errorf("its header has the unknown flags %#x: %w", flags, ErrCorrupt)
	}
	if h.base == 0 || uint64(h.base)+h.count < h.count || h.count == 0 || h.count > MaxBatchEvents || h.eventsLen > MaxEntryBytes || h.bodiesLen > MaxEntryBytes {
		return fmt.Errorf("its header has impossible values (first event %d, %d events, %d and %d bytes): %w", h.base, h.count, h.eventsLen, h.bodiesLen, ErrCorrupt)
	}
	events, err := inflate(&p.memory[0], block, flags&flagEventsS2 != 0, h.eventsLen)
	if err == nil && uint64(len(events)) != h.eventsLen {
		err = fmt.Errorf("they have %d bytes instead of %d: %w", len(events), h.eventsLen, ErrCorrupt)
	}
	if err != nil {
		return fmt.Errorf("its events cannot be read: %w", err)
	}
	p.plain[0] = events
	e.Base, e.At, e.Prev, e.Chain, e.whole = h.base, h.at, h.prev, h.chain, bodies != nil
	e.raw, e.labels = resized(e.raw, h.count)[:0], e.labels[:0]
	if h.labelled {
		e.labels = resized(e.labels, h.count)
	}
	for len(events) > 0 {
		raw, rest, ok := cut(events)
		var label []byte
		if ok && h.labelled {
			label, rest, ok = cut(rest)
		}
		if !ok {
			return fmt.Errorf("the length of its event at position %d is out of range: %w", len(e.raw), ErrCorrupt)
		}
		if uint64(len(e.raw)) == h.count {
			return fmt.Errorf("it has more events than the %d that its header says: %w", h.count, ErrCorrupt)
		}
		if len(label) > 0 {
			e.labels[len(e.raw)] = label
		}
		e.raw, events = append(e.raw, raw), rest
	}
	if uint64(len(e.raw)) != h.count {
		return fmt.Errorf("it has %d events, but its header says %d: %w", len(e.raw), h.count, ErrCorrupt)
	}
	e.bodies, e.erased = e.bodies[:0], e.erased[:0]
	if !e.whole {
		return nil
	}
	return p.addBodies(e, bodies, flags&flagBodiesS2 != 0)
}

// resized returns a slice of n zero values. It uses the memory of s if that is large enough.
func resized[T any](s []T, n uint64) []T {
	if uint64(cap(s)) < n {
		return make([]T, n)
	}
	s = s[:n]
	clear(s)
	return s
}

func (p *parser) addBodies(e *Entry, block []byte, compressed bool) error {
	e.bodies = resized(e.bodies, p.count)
	e.erased = resized(e.erased, p.count)
	block, err := inflate(&p.memory[1], block, compressed, p.bodiesLen)
	if err != nil {
		return fmt.Errorf("the contents of its events cannot be read: %w", err)
	}
	p.plain[1] = block
	for last := -1; len(block) > 0; {
		pos, n := binary.Uvarint(block)
		if n <= 0 || pos >= uint64(len(e.raw)) || int(pos) <= last || n >= len(block) {
			return fmt.Errorf("a content belongs to none of its events: %w", ErrCorrupt)
		}
		last = int(pos)
		state := block[n]
		block = block[n+1:]
		l, n := binary.Uvarint(block)
		if n <= 0 || l > uint64(len(block)-n) || (state != bodyPresent && state != bodyErased) {
			return fmt.Errorf("the content of its event at position %d has a wrong length: %w", pos, ErrCorrupt)
		}
		e.bodies[pos] = block[n : n+int(l) : n+int(l)]
		e.erased[pos] = state == bodyErased
		block = block[n+int(l):]
	}
	return nil
}

// inflate returns the uncompressed bytes of a block of at most size bytes: the block itself, or memory that is reused.
func inflate(memory *[]byte, block []byte, compressed bool, size uint64) ([]byte, error) {
	if !compressed {
		if uint64(len(block)) > size {
			return nil, fmt.Errorf("there are %d bytes; the maximum is %d: %w", len(block), size, ErrCorrupt)
		}
		return block, nil
	}
	if n, err := s2.DecodedLen(block); err != nil || uint64(n) > size {
		return nil, fmt.Errorf("there are more than %d bytes after decompression: %w", size, ErrCorrupt)
	}
	out, err := s2.Decode(*memory, block)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", err, ErrCorrupt)
	}
	*memory = out
	return out, nil
}

// ErrChain says that an entry does not continue the chain, or that its events are not those that the leader hashed.
var ErrChain = fmt.Errorf("the chain value does not match: %w", ErrCorrupt)

// Verify recomputes the chain over the stored events, the hashes of their labels and, if the bodies were given, the hash
// of each body that is not erased.
func (e *Entry) Verify() error {
	chain := e.Prev
	for i, raw := range e.raw {
		chain = chain.next(e.Base+Offset(i), e.At, leafHash(raw))
	}
	if chain != e.Chain {
		return fmt.Errorf("events %d to %d: %w", e.Base, e.Last(), ErrChain)
	}
	var c wire.Coder
	for i := range e.raw {
		var err error
		if e.whole {
			_, err = e.decode(&c, i)
		} else if len(e.labels) > 0 {
			_, err = e.decodeLabelled(&c, i)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Envelopes decodes all events of the entry. It needs the bodies.
func (e *Entry) Envelopes(index Index) ([]Envelope, error) {
	if !e.whole {
		return nil, errors.New("internal error: the entry was read without the contents of its events")
	}
	return e.envelopes(new(wire.Coder), index)
}

func (e *Entry) envelopes(c *wire.Coder, index Index) ([]Envelope, error) {
	out := make([]Envelope, len(e.raw))
	chain := e.Prev
	for i, raw := range e.raw {
		d, err := e.decode(c, i)
		if err != nil {
			return nil, err
		}
		leaf := leafHash(raw)
		chain = chain.next(e.Base+Offset(i), e.At, leaf)
		out[i] = e.envelope(i, &d)
		out[i].Chain, out[i].Index, out[i].Leaf, out[i].Erased = chain, index, leaf, e.erased[i]
	}
	if chain != e.Chain {
		return nil, fmt.Errorf("events %d to %d: %w", e.Base, e.Last(), ErrChain)
	}
	return out, nil
}

// stored is the frame of one event: message Event of event.proto.
type stored struct {
	draft     Draft
	payload   []byte
	kind      Kind
	bodyHash  []byte
	labelHash []byte

	assignmentHash []byte
	sealedMatches  []byte // from the label
}

// Code reads the fields. encoder.encode writes them.
func (s *stored) Code(c *wire.Coder) {
	c.Sub(1, s.draft.Meta.code)
	wire.Uint(c, 2, &s.kind)
	s.payload = c.Raw(3)
	if sum := c.Raw(4); len(sum) > 0 {
		s.bodyHash = sum
	}
	if sum := c.Raw(5); len(sum) > 0 {
		s.labelHash = sum
	}
	c.Raw(6) // the salt of an event without parts
	s.assignmentHash = c.Raw(7)
}

// decode reads the event at a position with c, which is reused.
func (e *Entry) decode(c *wire.Coder, i int) (Draft, error) {
	s, err := e.decodeLabelled(c, i)
	if err != nil {
		return Draft{}, err
	}
	if err := e.vouched(i, s.bodyHash); err != nil {
		return Draft{}, err
	}
	return s.draft, e.decodeBody(c, i, &s)
}

// decodeBody reads the body of the event at a position into the draft, unless it has none or it is erased.
func (e *Entry) decodeBody(c *wire.Coder, i int, s *stored) error {
	d := &s.draft
	if _, unknown := d.Event.(*Unknown); !unknown && e.bodies[i] != nil && !e.erased[i] {
		if err := readBody(c, e.bodies[i], s.sealedMatches, d.Event); err != nil {
			return fmt.Errorf("the content of event %d (%s) cannot be read: %w", e.Base+Offset(i), d.Event.Kind(), err)
		}
	}
	return nil
}

// decodeLabelled reads the event at a position with its label.
func (e *Entry) decodeLabelled(c *wire.Coder, i int) (s stored, err error) {
	if s, err = e.decodeHead(c, i); err == nil {
		err = e.labelVouched(i, s.labelHash)
	}
	if err == nil && s.labelHash != nil {
		if s.sealedMatches, err = readLabel(c, e.labels[i], &s.draft.Meta, &s.draft.Event); err != nil {
			err = fmt.Errorf("the names of event %d (%s) cannot be read: %w", e.Base+Offset(i), s.kind, err)
		}
	}
	return s, err
}

// decodeHead reads the event at a position without its label and body. Except for the draft, the result is valid until c is used
// again.
func (e *Entry) decodeHead(c *wire.Coder, i int) (s stored, err error) {
	at := e.Base + Offset(i)
	if err := c.Read(e.raw[i], s.Code); err != nil {
		return stored{}, fmt.Errorf("event %d: %w", at, err)
	}
	def, ok := kinds[s.kind]
	if !ok {
		s.draft.Event = &Unknown{Type: s.kind, Payload: append([]byte(nil), s.payload...)}
		return s, nil
	}
	s.draft.Event = def.make()
	if err := c.Read(s.payload, s.draft.Event.code); err != nil {
		return stored{}, fmt.Errorf("event %d (%s): %w", at, s.kind, err)
	}
	return s, nil
}
