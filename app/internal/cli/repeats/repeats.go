// Package repeats is a slog.Handler that suppresses repeated warnings and errors, so that a failure that occurs many
// times a second does not fill the node's log output.
package repeats

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"time"
)

const (
	// period is how long a line is not written again.
	period = 10 * time.Second
	// maxLines bounds the memory: there are not more different warnings in a period.
	maxLines = 1000
)

// keyError is the attribute of errors. Two lines that differ only in it are the same: errors have ports and times.
const keyError = "error"

// Handler writes equal warnings and errors once in 10 seconds. If there were more, it then writes the last of them with
// their number. Two lines are equal if they have the same message and attributes; numbers and errors in the attributes
// do not count. Lines of lower levels always pass.
type Handler struct {
	next   slog.Handler
	prefix string // the attributes that all lines of this handler have
	seen   *seen
}

type seen struct {
	after func(time.Duration, func()) // replaced in tests

	mu    sync.Mutex
	lines map[string]*line
}

// line is what was written, and how often it came since.
type line struct {
	count int
	last  slog.Record
	to    slog.Handler
}

// New returns a handler that writes to next.
func New(next slog.Handler) *Handler {
	return &Handler{next: next, seen: &seen{lines: map[string]*line{}, after: func(d time.Duration, f func()) { time.AfterFunc(d, f) }}}
}

// Enabled implements slog.Handler.
func (h *Handler) Enabled(ctx context.Context, l slog.Level) bool { return h.next.Enabled(ctx, l) }

// WithAttrs implements slog.Handler.
func (h *Handler) WithAttrs(as []slog.Attr) slog.Handler {
	var b strings.Builder
	for _, a := range as {
		write(&b, a)
	}
	return &Handler{h.next.WithAttrs(as), h.prefix + b.String(), h.seen}
}

// WithGroup implements slog.Handler.
func (h *Handler) WithGroup(name string) slog.Handler {
	return &Handler{h.next.WithGroup(name), h.prefix + "\x00" + name, h.seen}
}

// Handle implements slog.Handler.
func (h *Handler) Handle(ctx context.Context, r slog.Record) error {
	if r.Level >= slog.LevelWarn && h.seen.again(h, r) {
		return nil
	}
	return h.next.Handle(ctx, r)
}

// again reports whether an equal line was written a moment ago, and counts this one then.
func (s *seen) again(h *Handler, r slog.Record) bool {
	key := h.key(r)
	s.mu.Lock()
	defer s.mu.Unlock()
	if l := s.lines[key]; l != nil {
		l.count++
		l.last, l.to = r.Clone(), h.next
		return true
	}
	if len(s.lines) < maxLines {
		s.lines[key] = &line{}
		s.after(period, func() { s.tell(key) })
	}
	return false
}

// tell ends the time of a line. If it came again, the last one is written with their number, and a new time begins.
func (s *seen) tell(key string) {
	s.mu.Lock()
	l := *s.lines[key]
	if l.count == 0 {
		delete(s.lines, key)
	} else {
		s.lines[key] = &line{}
		s.after(period, func() { s.tell(key) })
	}
	s.mu.Unlock()
	if l.count > 0 {
		l.last.AddAttrs(slog.Int("repeated", l.count))
		_ = l.to.Handle(context.Background(), l.last) // nobody could be told
	}
}

// key returns what equal lines have in common.
func (h *Handler) key(r slog.Record) string {
	var b strings.Builder
	b.WriteString(r.Level.String() + "\x00" + r.Message + h.prefix)
	r.Attrs(func(a slog.Attr) bool { write(&b, a); return true })
	return b.String()
}

func write(b *strings.Builder, a slog.Attr) {
	v := a.Value.Resolve()
	if k := v.Kind(); a.Key == keyError || k != slog.KindString && k != slog.KindAny && k != slog.KindGroup {
		return
	}
	b.WriteString("\x00" + a.Key + "\x00" + v.String())
}
