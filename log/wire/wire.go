// Package wire reads and writes the protobuf wire format, which parley uses for stored data, requests between nodes,
// and rows of projections. Each type lists its fields once, in a method that is used for both reading and writing, so
// that the two cannot differ.
package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
)

// Coder visits the fields of a message in the protobuf wire format. One visit function for each message both reads and
// writes it, so that the two cannot differ. Zero values are not written (proto3).
//
// Embedded messages are visited with the same Coder, which saves memory.
//
// Errors are sticky: Marshal and Unmarshal return the first one.
type Coder struct {
	out      []byte
	size     int     // while counting: the bytes that would have been written to out
	fields   int     // written to out
	in       []field // of the message that is read; its spare capacity is for embedded messages
	reading  bool
	counting bool // only count, write nothing
	err      error

	// Watch makes reads set Skipped if a message has a field that its visit function does not ask for.
	Watch, Skipped bool
	asked          uint64 // a bit for each number that the visit function of the present message has asked for
}

type field struct {
	num protowire.Number
	typ protowire.Type
	val uint64
	buf []byte
}

// ErrCorrupt is the class of all errors about stored bytes that differ from what was written.
var ErrCorrupt = errors.New("the data is damaged")

// MaxFields bounds the fields of a message, so that hostile input cannot make a reader allocate without limit. A room
// change with 100,000 members fits.
const MaxFields = 1 << 17

// Message is anything with a visit function.
type Message interface{ Code(*Coder) }

// Marshal returns the wire format of m.
func Marshal(m Message) []byte {
	out, _ := MarshalChecked(m)
	return out
}

// writers keeps buffers, so that a message is allocated once, and not again each time it grows.
var writers = sync.Pool{New: func() any { return new(Coder) }}

// largestKept is the size of the largest buffer that writers keeps.
const largestKept = 64 << 10

// MarshalChecked is Marshal, and fails if the result could not be read again.
func MarshalChecked(m Message) ([]byte, error) {
	c := writers.Get().(*Coder)
	*c = Coder{out: c.out[:0]}
	m.Code(c)
	if cap(c.out) > largestKept {
		return c.out, c.err
	}
	defer writers.Put(c)
	return append([]byte(nil), c.out...), c.err
}

// Unmarshal reads the wire format b into m. Fields that m does not visit are ignored. Byte slices in m do not alias b.
func Unmarshal(b []byte, m Message) error {
	return new(Coder).Read(b, m.Code)
}

// Decoder reads messages one after the other with the same memory, for readers of millions of messages. The zero value
// is ready.
type Decoder struct{ c Coder }

// Unmarshal is the function Unmarshal with the decoder's memory.
func (d *Decoder) Unmarshal(b []byte, m Message) error { return d.c.Read(b, m.Code) }

// Read reads the wire format b through a visit function. It reuses the memory of the previous call.
func (c *Coder) Read(b []byte, visit func(*Coder)) error {
	if err := c.read(b); err != nil {
		return err
	}
	c.watched(visit)
	return c.err
}

// watched visits the message that is read.
func (c *Coder) watched(visit func(*Coder)) {
	outer := c.asked
	c.asked = 0
	visit(c)
	for i := 0; c.Watch && i < len(c.in); i++ {
		c.Skipped = c.Skipped || c.asked&(1<<uint(c.in[i].num)) == 0
	}
	c.asked = outer
}

// Write returns the wire format that a visit function writes. The result is valid until the next call.
func (c *Coder) Write(visit func(*Coder)) ([]byte, error) {
	*c = Coder{out: c.out[:0]}
	visit(c)
	return c.out, c.err
}

// Size returns the number of bytes that a visit function would write.
func Size(visit func(*Coder)) (int, error) {
	c := writers.Get().(*Coder)
	defer writers.Put(c)
	*c = Coder{counting: true, out: c.out[:0]}
	visit(c)
	return c.size, c.err
}

// read prepares c to read b. It keeps only the memory of an earlier message.
func (c *Coder) read(b []byte) (err error) {
	c.reading, c.err = true, nil
	c.in, err = appendFields(c.in[:0], b)
	return err
}

// appendFields adds the fields of the message b to in.
func appendFields(in []field, b []byte) ([]field, error) {
	count := 0
	if cap(in)-len(in) == 0 && len(b) > 0 { // so that a list of 100,000 empty messages needs no memory
		in = make([]field, 0, 16)
	}
	for len(b) > 0 {
		num, typ, n := protowire.ConsumeTag(b)
		if n < 0 {
			return in, fmt.Errorf("a field has no valid number: %w: %w", protowire.ParseError(n), ErrCorrupt)
		}
		b = b[n:]
		f := field{num: num, typ: typ}
		switch typ {
		case protowire.VarintType:
			f.val, n = protowire.ConsumeVarint(b)
		case protowire.BytesType:
			f.buf, n = protowire.ConsumeBytes(b)
		case protowire.Fixed64Type:
			f.val, n = protowire.ConsumeFixed64(b)
		default:
			n = protowire.ConsumeFieldValue(num, typ, b)
		}
		if n < 0 {
			return in, fmt.Errorf("field %d: %w: %w", num, protowire.ParseError(n), ErrCorrupt)
		}
		b = b[n:]
		if count++; count > MaxFields {
			return in, fmt.Errorf("there are more than %d fields: %w", MaxFields, ErrCorrupt)
		}
		in = append(in, f)
	}
	return in, nil
}

// inside visits an embedded message for reading.
func (c *Coder) inside(buf []byte, visit func(*Coder)) {
	outer := c.in
	in, err := appendFields(outer[len(outer):], buf)
	if err != nil {
		c.Fail(err)
		return
	}
	c.in = in
	c.watched(visit)
	c.in = outer
}

// Reading reports whether the visit reads or writes.
func (c *Coder) Reading() bool { return c.reading }

// Fail records an error found by a visit function.
func (c *Coder) Fail(err error) {
	if c.err == nil {
		c.err = err
	}
}

// Raw returns a field of wire type bytes unparsed, while reading; nil if there is none.
func (c *Coder) Raw(num protowire.Number) []byte {
	if f := c.find(num, protowire.BytesType); f != nil {
		return f.buf
	}
	return nil
}

// find returns the last occurrence of a field, as protobuf requires.
func (c *Coder) find(num protowire.Number, typ protowire.Type) *field {
	c.asked |= 1 << uint(num)
	for i := len(c.in) - 1; i >= 0; i-- {
		if c.in[i].num == num {
			if c.in[i].typ != typ {
				c.Fail(fmt.Errorf("field %d has wire type %d instead of %d: %w", num, c.in[i].typ, typ, ErrCorrupt))
				return nil
			}
			return &c.in[i]
		}
	}
	return nil
}

// field counts a written field. More fields than a reader accepts are an error here, because they could never be read
// again.
func (c *Coder) field() {
	if c.fields++; c.fields > MaxFields {
		c.Fail(fmt.Errorf("there are more than %d fields", MaxFields))
	}
}

// put writes a field of wire type bytes.
func put[T ~string | ~[]byte](c *Coder, num protowire.Number, v T) {
	c.field()
	if c.counting {
		c.size += protowire.SizeTag(num) + protowire.SizeBytes(len(v))
		return
	}
	c.out = protowire.AppendTag(c.out, num, protowire.BytesType)
	c.out = protowire.AppendVarint(c.out, uint64(len(v)))
	c.out = append(c.out, v...)
}

// putSub writes an embedded message. An empty one is written only if always is set.
func (c *Coder) putSub(num protowire.Number, always bool, visit func(*Coder)) {
	outer := c.fields
	before, size := len(c.out), c.size
	if !c.counting {
		c.out = protowire.AppendTag(c.out, num, protowire.BytesType)
	}
	start := len(c.out)
	c.fields = 0
	visit(c)
	c.fields = outer
	n := len(c.out) - start + c.size - size // one of the two is zero
	if n == 0 && !always {
		c.out = c.out[:before]
		return
	}
	c.field()
	if c.counting {
		c.size += protowire.SizeTag(num) + protowire.SizeVarint(uint64(n))
		return
	}
	// The length precedes the message and is known only now.
	var length [binary.MaxVarintLen64]byte
	l := binary.PutUvarint(length[:], uint64(n))
	c.out = append(c.out, length[:l]...)
	copy(c.out[start+l:], c.out[start:])
	copy(c.out[start:], length[:l])
}

// each calls f for each occurrence of a repeated field of wire type bytes, until one fails.
func (c *Coder) each(num protowire.Number, f func(buf []byte) error) {
	c.asked |= 1 << uint(num)
	for i := range c.in {
		if c.in[i].num != num {
			continue
		}
		if c.in[i].typ != protowire.BytesType {
			c.Fail(fmt.Errorf("field %d has wire type %d instead of %d: %w", num, c.in[i].typ, protowire.BytesType, ErrCorrupt))
			return
		}
		if err := f(c.in[i].buf); err != nil {
			c.Fail(err)
			return
		}
	}
}

// Str visits a string field of any string type. The text must be valid UTF-8.
func Str[T ~string](c *Coder, num protowire.Number, p *T) {
	if !c.reading {
		if !utf8.ValidString(string(*p)) { // it could be written, but never read again
			c.Fail(fmt.Errorf("field %d has text that is not UTF-8", num))
		}
		if *p != "" {
			put(c, num, *p)
		}
		return
	}
	if f := c.find(num, protowire.BytesType); f != nil {
		if !utf8.Valid(f.buf) {
			c.Fail(fmt.Errorf("field %d has text that is not UTF-8: %w", num, ErrCorrupt))
			return
		}
		*p = T(f.buf)
	}
}

// Strs visits a repeated string field.
func Strs[T ~string](c *Coder, num protowire.Number, p *[]T) {
	if !c.reading {
		for _, s := range *p {
			if !utf8.ValidString(string(s)) {
				c.Fail(fmt.Errorf("field %d has text that is not UTF-8", num))
			}
			put(c, num, s)
		}
		return
	}
	c.each(num, func(buf []byte) error {
		if !utf8.Valid(buf) {
			return fmt.Errorf("field %d has text that is not UTF-8: %w", num, ErrCorrupt)
		}
		*p = append(*p, T(buf))
		return nil
	})
}

// Uint visits an unsigned integer field of any unsigned type.
func Uint[T ~uint64 | ~uint32 | ~uint16 | ~uint8 | ~uint](c *Coder, num protowire.Number, p *T) {
	v := uint64(*p)
	if c.uint(num, &v); !c.reading {
		return // written messages may be shared with other readers
	}
	if *p = T(v); uint64(*p) != v {
		c.Fail(fmt.Errorf("field %d is %d, too large for its type: %w", num, v, ErrCorrupt))
	}
}

// Uints visits a repeated unsigned integer field, which is packed, as in proto3.
func Uints[T ~uint64](c *Coder, num protowire.Number, p *[]T) {
	if !c.reading {
		var packed []byte
		for _, v := range *p {
			packed = protowire.AppendVarint(packed, uint64(v))
		}
		c.Bytes(num, &packed)
		return
	}
	c.each(num, func(buf []byte) error {
		for len(buf) > 0 {
			v, n := protowire.ConsumeVarint(buf)
			if n < 0 {
				return fmt.Errorf("field %d: %w: %w", num, protowire.ParseError(n), ErrCorrupt)
			}
			if len(*p) == MaxFields {
				return fmt.Errorf("field %d has more than %d numbers: %w", num, MaxFields, ErrCorrupt)
			}
			*p, buf = append(*p, T(v)), buf[n:]
		}
		return nil
	})
}

// Int visits a signed integer field as its two's complement, as protobuf's int64 does.
func Int[T ~int64 | ~int32 | ~int](c *Coder, num protowire.Number, p *T) {
	v := uint64(int64(*p))
	if c.uint(num, &v); !c.reading {
		return
	}
	if *p = T(int64(v)); uint64(int64(*p)) != v {
		c.Fail(fmt.Errorf("field %d is %d, too large for its type: %w", num, int64(v), ErrCorrupt))
	}
}

func (c *Coder) uint(num protowire.Number, p *uint64) {
	if !c.reading {
		switch {
		case *p == 0:
			return
		case c.counting:
			c.size += protowire.SizeTag(num) + protowire.SizeVarint(*p)
		default:
			c.out = protowire.AppendTag(c.out, num, protowire.VarintType)
			c.out = protowire.AppendVarint(c.out, *p)
		}
		c.field()
		return
	}
	if f := c.find(num, protowire.VarintType); f != nil {
		*p = f.val
	}
}

// Bool visits a boolean field.
func (c *Coder) Bool(num protowire.Number, p *bool) {
	var v uint64
	if *p {
		v = 1
	}
	if c.uint(num, &v); c.reading {
		*p = v != 0
	}
}

// Bytes visits a bytes field. When reading, the result is a copy.
func (c *Coder) Bytes(num protowire.Number, p *[]byte) {
	if !c.reading {
		if len(*p) > 0 {
			put(c, num, *p)
		}
		return
	}
	if f := c.find(num, protowire.BytesType); f != nil {
		*p = append([]byte(nil), f.buf...)
	}
}

// Fixed visits a bytes field of a fixed size. All zero bytes are not written.
func (c *Coder) Fixed(num protowire.Number, p []byte) {
	if !c.reading {
		for _, b := range p {
			if b != 0 {
				put(c, num, p)
				return
			}
		}
		return
	}
	if f := c.find(num, protowire.BytesType); f != nil {
		if len(f.buf) != len(p) {
			c.Fail(fmt.Errorf("field %d has %d bytes instead of %d: %w", num, len(f.buf), len(p), ErrCorrupt))
			return
		}
		copy(p, f.buf)
	}
}

// Sub visits an embedded message through its own visit function.
func (c *Coder) Sub(num protowire.Number, visit func(*Coder)) {
	if !c.reading {
		c.putSub(num, false, visit)
		return
	}
	if f := c.find(num, protowire.BytesType); f != nil {
		c.inside(f.buf, visit)
	}
}

// Subs visits a repeated embedded message.
func Subs[T any](c *Coder, num protowire.Number, p *[]T, visit func(*T, *Coder)) {
	if !c.reading {
		for i := range *p {
			c.putSub(num, true, func(c *Coder) { visit(&(*p)[i], c) })
		}
		return
	}
	c.each(num, func(buf []byte) error {
		var v T
		c.inside(buf, func(c *Coder) { visit(&v, c) })
		*p = append(*p, v)
		return c.err
	})
}
