package answer

import (
	"bufio"
	"encoding/json"
	"errors"
	"net/http"
	"time"
)

// writeWithin is how long a client may take to read before the stream ends.
const writeWithin = 30 * time.Second

// Stream writes lines of JSON (NDJSON). An error after the first line becomes a last line {"problem": ...}.
type Stream struct {
	w     http.ResponseWriter
	rc    *http.ResponseController
	buf   *bufio.Writer
	begun bool
	ended bool // with a problem
}

// guarded is a ResponseWriter whose client can lose the right to the answer.
type guarded interface{ Allowed() error }

// NewStream returns a stream that has not begun. Before the first line another answer can be given.
func NewStream(w http.ResponseWriter) *Stream {
	return &Stream{w: w, rc: http.NewResponseController(w), buf: bufio.NewWriterSize(w, 64<<10)}
}

func (s *Stream) begin() {
	if !s.begun {
		s.begun = true
		s.w.Header().Set("Content-Type", "application/x-ndjson")
		Unbuffered(s.w)
		s.w.WriteHeader(http.StatusOK)
	}
}

// Unbuffered asks a proxy to pass each part of an answer on at once.
func Unbuffered(w http.ResponseWriter) { w.Header().Set("X-Accel-Buffering", "no") }

// Line writes a line. If the client may not have it, it ends the stream with the reason, and returns that.
func (s *Stream) Line(b []byte) error {
	if g, ok := s.w.(guarded); ok {
		if err := g.Allowed(); err != nil {
			s.begin()
			_ = s.End(err) // nil, because the stream has begun
			return err
		}
	}
	s.begin()
	// Some ResponseWriters have no deadlines; then the server's limits apply.
	if err := s.rc.SetWriteDeadline(time.Now().Add(writeWithin)); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return err
	}
	if _, err := s.buf.Write(b); err != nil {
		return err
	}
	return s.buf.WriteByte('\n')
}

// Add writes an object to the buffer.
func (s *Stream) Add(v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return s.Line(b)
}

// Object writes an object and sends it at once.
func (s *Stream) Object(v any) error {
	s.begin()
	encode(s.buf, v)
	return s.Flush()
}

// Flush sends the buffer.
func (s *Stream) Flush() error {
	s.begin()
	if err := s.buf.Flush(); err != nil {
		return err
	}
	return s.rc.Flush()
}

// End ends the stream. It returns an error before the first line, for the caller to answer.
func (s *Stream) End(err error) error {
	if err == nil {
		return s.Flush()
	}
	if !s.begun {
		return err
	}
	if !s.ended {
		s.ended = true
		_ = s.Object(map[string]any{"problem": Of(err)}) // an error means that the client has gone
	}
	return nil
}
