// Package refusals writes what the SIP front refuses into the server log, at a limited rate.
package refusals

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"net"
	"slices"
	"time"

	"parley/internal/base/panics"
)

// Limits of one period. Each cause has its own budget, and one host can use only a part of it. So a noisy host hides no
// other host, and a frequent cause no other cause. The memory is bounded by the lines that were written.
const (
	period           = time.Minute
	maxOfCause       = 30  // lines
	maxOfHostInCause = 5   // lines
	maxCauses        = 256 // they are constants of the program, so this is only a guard
)

// Refusal is one line of the server log. No field may have text that a peer has chosen.
type Refusal struct {
	Message   string // a constant, such as "a SIP request was refused"
	Cause     string // one of a few constant words
	Peer      string // host and port
	Transport string
	User      string // an existing account that the peer has named; it is not proven
	Request   string // method or XCCOS command
	Detail    string // the status that the peer got, or what went wrong
}

type cause struct{ message, cause string }

// budget is what a cause has used in the period.
type budget struct {
	written map[Refusal]bool // with the host as Peer
	ofHost  map[string]int
	omitted int
}

// Log is safe for concurrent use.
type Log struct {
	to *slog.Logger

	mu      panics.Mutex
	began   time.Time
	budgets map[cause]*budget
}

// New returns a log whose first period begins now.
func New(to *slog.Logger, now time.Time) *Log {
	return &Log{to: to, began: now, budgets: map[cause]*budget{}}
}

// Add writes a refusal, or counts it. The level is Info, because anybody on the network can cause a line.
func (l *Log) Add(r Refusal) {
	if !l.admit(r) {
		return
	}
	attrs := []slog.Attr{slog.String("peer", r.Peer), slog.String("transport", r.Transport),
		slog.String("cause", r.Cause), slog.String("user", r.User), slog.String("request", r.Request),
		slog.String("detail", r.Detail)}
	attrs = slices.DeleteFunc(attrs, func(a slog.Attr) bool { return a.Value.String() == "" })
	l.to.LogAttrs(context.Background(), slog.LevelInfo, r.Message, attrs...)
}

func (l *Log) admit(r Refusal) bool {
	if host, _, err := net.SplitHostPort(r.Peer); err == nil {
		r.Peer = host
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	key := cause{r.Message, r.Cause}
	if l.budgets[key] == nil && len(l.budgets) >= maxCauses {
		key = cause{"other", "other"}
	}
	b := l.budgets[key]
	if b == nil {
		b = &budget{written: map[Refusal]bool{}, ofHost: map[string]int{}}
		l.budgets[key] = b
	}
	if b.written[r] || len(b.written) >= maxOfCause || b.ofHost[r.Peer] >= maxOfHostInCause {
		b.omitted++
		return false
	}
	b.written[r] = true
	b.ofHost[r.Peer]++
	return true
}

// Tick begins a new period if the present one is over.
func (l *Log) Tick(now time.Time) {
	l.mu.Lock()
	over := now.Sub(l.began) >= period
	l.mu.Unlock()
	if over {
		l.Flush(now)
	}
}

// Flush writes how many lines were left out, and begins a new period.
func (l *Log) Flush(now time.Time) {
	l.mu.Lock()
	budgets := l.budgets
	l.began, l.budgets = now, map[cause]*budget{}
	l.mu.Unlock()
	inOrder := func(a, b cause) int { return cmp.Or(cmp.Compare(a.message, b.message), cmp.Compare(a.cause, b.cause)) }
	for _, key := range slices.SortedFunc(maps.Keys(budgets), inOrder) {
		if count := budgets[key].omitted; count > 0 {
			l.to.Info("more SIP refusals were not logged", slog.String("like", key.message),
				slog.String("cause", key.cause), slog.Int("count", count))
		}
	}
}
