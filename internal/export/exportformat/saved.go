package exportformat

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"hash"
	"io"
	"strings"
)

// saved hashes a file as it is saved, with its byte order mark, encoding and line ends. It holds the end back, because the last
// line is not hashed.
type saved struct {
	sum  hash.Hash
	tail []byte

	file  io.ReadSeeker // nil: the bytes are hashed while they are read
	start int64
}

// tailBytes has room for the last line in any encoding, and for empty lines after it.
const tailBytes = 16 << 10

func newSaved() *saved { return &saved{sum: sha256.New()} }

// watch returns the reader to use instead of r. Few files need this hash, so it is put off if r can be read again.
func (s *saved) watch(r io.Reader) io.Reader {
	if file, ok := r.(io.ReadSeeker); ok {
		if start, err := file.Seek(0, io.SeekCurrent); err == nil { // a pipe fails
			s.file, s.start = file, start
			return r
		}
	}
	return io.TeeReader(r, s)
}

// complete hashes the file, if that was put off.
func (s *saved) complete() error {
	if s.file == nil {
		return nil
	}
	if _, err := s.file.Seek(s.start, io.SeekStart); err != nil {
		return err
	}
	_, err := io.Copy(s, s.file)
	return err
}

func (s *saved) Write(b []byte) (int, error) {
	s.tail = append(s.tail, b...)
	if n := len(s.tail) - tailBytes; n > 0 {
		s.sum.Write(s.tail[:n])
		s.tail = append(s.tail[:0], s.tail[n:]...)
	}
	return len(b), nil
}

// has reports whether the bytes before the last line have a hash. Call it once, after the whole file.
func (s *saved) has(sum string) bool {
	end := bytes.LastIndexAny(bytes.TrimRight(s.tail, "\x00 \t\r\n"), "\r\n") + 1
	s.sum.Write(s.tail[:end])
	for !strings.EqualFold(hex.EncodeToString(s.sum.Sum(nil)), sum) {
		if end == len(s.tail) || s.tail[end] != 0 {
			return false
		}
		s.sum.Write([]byte{0}) // in UTF-16 it belongs to the line end, or to the next character
		end++
	}
	return true
}
