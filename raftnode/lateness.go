package raftnode

import (
	"context"
	"runtime"
	"sync"
	"time"

	"parley/internal/base/wait"
)

// lateness measures how late this process runs. A node that is late has not read what the others have sent, and they
// often share the cause, such as a crowd of clients. So it gives them more time, as in HashiCorp's Lifeguard.
type lateness struct {
	beat    time.Duration // how often the process is expected to run
	longest time.Duration // of the grace

	mu      sync.Mutex
	lastRun time.Time
	extra   time.Duration
}

// watch runs until ctx ends.
func (l *lateness) watch(ctx context.Context) {
	for range wait.NowAndTicks(ctx, l.beat) {
		l.grace()
	}
}

// grace returns how much longer than usual this node waits for the others at the moment.
func (l *lateness) grace() time.Duration {
	runtime.Gosched() // a timer goes before the goroutines that wait for a processor, but a message does not
	return l.note(time.Now())
}

// severe reports whether the process has lately waited so long for a processor that any of its work may take seconds.
func (l *lateness) severe() bool { return l.grace() >= l.longest/6 }

// note records that the process runs, and returns the grace. A delay adds twice its length, and time without delays
// takes half of its length away.
func (l *lateness) note(now time.Time) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch gap := now.Sub(l.lastRun); {
	case gap <= 0:
		return l.extra
	case l.lastRun.IsZero():
	case gap > 2*l.beat:
		l.extra = min(l.extra+2*(gap-l.beat), l.longest)
	default:
		l.extra = max(l.extra-gap/2, 0)
	}
	l.lastRun = now
	return l.extra
}
