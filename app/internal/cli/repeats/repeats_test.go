package repeats

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"
)

// A warning that comes many times is written once in each period, with the number of the others, and is forgotten when it ends.
func TestRepeated(t *testing.T) {
	var out bytes.Buffer
	h := New(slog.NewTextHandler(&out, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}}))
	var due []func()
	h.seen.after = func(_ time.Duration, f func()) { due = append(due, f) }
	later := func() {
		now := due
		due = nil
		for _, f := range now {
			f()
		}
	}
	want := func(lines ...string) {
		t.Helper()
		if got := strings.TrimSuffix(out.String(), "\n"); got != strings.Join(lines, "\n") {
			t.Errorf("got\n%s\nwant\n%s", got, strings.Join(lines, "\n"))
		}
		out.Reset()
	}
	log := slog.New(h)
	for i := range 90 {
		log.Warn("stream broke", "peer", "n1", "unanswered", i, "error", errors.New(strings.Repeat("x", i)))
	}
	log.Warn("stream broke", "peer", "n2")
	log.With("node", "n3").Warn("stream broke", "peer", "n2")
	log.Info("added", "member", "n1")
	log.Info("added", "member", "n1")
	want(`level=WARN msg="stream broke" peer=n1 unanswered=0 error=""`, `level=WARN msg="stream broke" peer=n2`,
		`level=WARN msg="stream broke" node=n3 peer=n2`, `level=INFO msg=added member=n1`, `level=INFO msg=added member=n1`)
	later()
	want(`level=WARN msg="stream broke" peer=n1 unanswered=89 error=` + strings.Repeat("x", 89) + ` repeated=89`)
	log.Warn("stream broke", "peer", "n1")
	later()
	want(`level=WARN msg="stream broke" peer=n1 repeated=1`)
	later()
	want("")
	if len(h.seen.lines) != 0 || len(due) != 0 {
		t.Errorf("%d lines are kept, %d times run", len(h.seen.lines), len(due))
	}
	log.Warn("stream broke", "peer", "n1")
	want(`level=WARN msg="stream broke" peer=n1`)
}
