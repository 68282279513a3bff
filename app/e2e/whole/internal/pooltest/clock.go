package pooltest

import (
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/testutil/binaries"
)

// A clock says how far the time of the audit log is ahead of the machine's. Only the program that is built for tests
// follows it.
type clock struct {
	file  string
	ahead atomic.Int64
}

func newClock(t testing.TB) *clock { return &clock{file: filepath.Join(t.TempDir(), "clock")} }

// variable returns the environment variable that tells a node of the clock.
func (c *clock) variable() string { return binaries.ClockVariable + "=" + c.file }

// Now returns the time of the pool.
func (p *Pool) Now() time.Time { return time.Now().Add(time.Duration(p.clock.ahead.Load())).UTC() }

// MoveClock sets the clock of all nodes forward or back. The pool notices that with its next event.
func (p *Pool) MoveClock(by time.Duration) {
	p.t.Helper()
	ahead := time.Duration(p.clock.ahead.Add(int64(by)))
	next := p.clock.file + ".next"
	if err := os.WriteFile(next, []byte(ahead.String()), 0o600); err != nil {
		p.t.Fatal(err)
	}
	if err := os.Rename(next, p.clock.file); err != nil {
		p.t.Fatal(err)
	}
}

// PassDays lets days pass one by one, each with an event, so that the pool sees no leap of the clock.
func (p *Pool) PassDays(days int) {
	p.t.Helper()
	for range days {
		p.MoveClock(Day)
		p.AwaitClock()
	}
}

// clockReadingLifetime is how long a node counts what it has read from the clock of another: vouchFresh in raftnode.
const clockReadingLifetime = 4 * time.Second

// AwaitClock adds events until one has the time of the clock. In a cluster, it first waits until the readings from
// before the move have expired. Otherwise a second move leaves no majority of clocks, and the earliest clock counts.
func (p *Pool) AwaitClock() {
	p.t.Helper()
	if len(p.Nodes) > 1 {
		time.Sleep(clockReadingLifetime)
	}
	earliest := p.Now().Add(-time.Hour)
	Until(p.t, "the audit log to follow the clock", func() bool {
		events := p.Events(p.Head()) // a recorded read
		return events[len(events)-1].At.After(earliest)
	})
}

// ClockIsAhead reports whether the time of the audit log is ahead of the machine's.
func (p *Pool) ClockIsAhead() bool { return p.clock.ahead.Load() > 0 }
