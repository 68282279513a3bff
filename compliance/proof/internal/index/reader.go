package index

import (
	"encoding/binary"
	"errors"
	"io"

	"parley/log/event"
)

// reader reads the parts of proofs. It keeps its first error, and returns zeros from then on.
type reader struct {
	in  io.Reader
	err error
}

func (r *reader) fail(err error) {
	if r.err == nil {
		r.err = err
	}
}

func (r *reader) fill(b []byte) {
	if r.err != nil {
		return
	}
	if _, r.err = io.ReadFull(r.in, b); errors.Is(r.err, io.EOF) {
		r.err = io.ErrUnexpectedEOF
	}
}

func (r *reader) bytes(n int) []byte {
	b := make([]byte, n)
	r.fill(b)
	return b
}

func (r *reader) byte() byte { return r.bytes(1)[0] }

func (r *reader) number() uint64 { return binary.BigEndian.Uint64(r.bytes(8)) }

func (r *reader) hash() hash { return hash(r.bytes(len(hash{}))) }

func (r *reader) salt() salt { return salt(r.bytes(len(salt{}))) }

func (r *reader) times() times { return times{event.Time(r.number()), event.Time(r.number())} }

func (r *reader) bounds() bounds {
	return bounds{event.Offset(r.number()), event.Offset(r.number()), r.times(), r.times()}
}

// flag reads a byte that must be 0 or 1.
func (r *reader) flag() bool {
	b := r.byte()
	if b > 1 {
		r.fail(errMalformed)
	}
	return b == 1
}
