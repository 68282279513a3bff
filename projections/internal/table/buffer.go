package table

import (
	"slices"
	"sync"

	"parley/log/wire"
)

// Buffer encodes one row after the other with the same memory. Hashes and snapshots of a large state would otherwise
// be a third of a node's garbage. The zero value is ready. With a nil Buffer, each row gets new memory.
type Buffer struct {
	key   []byte
	value wire.Coder
}

// BufferedRows is a table that can yield its rows without garbage.
type BufferedRows interface {
	// EachIn is Rows.Each. The next row overwrites the key and the value, unless the buffer is nil.
	EachIn(buffer *Buffer, yield func(key, value []byte) bool) bool
}

// EachIn yields the rows of a table, in the buffer if the table can do that.
func EachIn(buffer *Buffer, t Rows, yield func(key, value []byte) bool) bool {
	if buffered, ok := t.(BufferedRows); ok {
		return buffered.EachIn(buffer, yield)
	}
	return t.Each(yield)
}

// Key returns the key of a row, like the function Key. The next call overwrites the result.
func (b *Buffer) Key(prefix byte, parts ...string) []byte {
	if b == nil {
		return Key(prefix, parts...)
	}
	b.key = appendKey(b.key[:0], prefix, parts)
	return b.key
}

// EncodeIn returns the value of a row, like Encode. The next call with the same buffer overwrites the result.
func EncodeIn[V any](b *Buffer, v *V, code func(*V, *wire.Coder)) []byte {
	if b == nil {
		return Encode(v, code)
	}
	value, _ := b.value.Write(func(c *wire.Coder) { code(v, c) }) // Encode ignores the error too
	return value
}

// BufferOf returns the buffer of a saver that keeps neither keys nor values, and nil for other savers.
func BufferOf(save Saver) *Buffer {
	if copying, ok := save.(interface{ RowBuffer() *Buffer }); ok {
		return copying.RowBuffer()
	}
	return nil
}

var spareBuffers = sync.Pool{New: func() any { return new(Buffer) }}

// Value is EncodeIn for a bound method. The method's row can stay on the stack.
func Value(b *Buffer, code func(*wire.Coder)) []byte {
	if b != nil {
		value, _ := b.value.Write(code) // Encode ignores the error too
		return value
	}
	spare, _ := spareBuffers.Get().(*Buffer)
	defer spareBuffers.Put(spare)
	return slices.Clone(Value(spare, code))
}
