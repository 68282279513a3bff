package raftnode

import (
	"context"
	"sync"
	"time"

	"parley/internal/base/wait"
)

const (
	pulseEvery = vouchEvery / 2
	// pauseFrom is the gap between two pulses that counts as a pause. A shorter one cannot make an answer look old.
	pauseFrom = vouchFresh / 2
)

// pauses notices when this process has stood still, for example in a suspended virtual machine. After that, all other
// nodes seem silent, although they were there all the time.
type pauses struct {
	mu      sync.Mutex
	pulse   time.Time // when the process last ran
	resumed time.Time // the end of the last pause
}

// watch runs until ctx ends.
func (p *pauses) watch(ctx context.Context) {
	for range wait.NowAndTicks(ctx, pulseEvery) {
		p.recent(time.Now())
	}
}

// recent notes that the process runs, and reports whether it has paused so lately that answers may be on their way.
func (p *pauses) recent(now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.pulse.IsZero() && now.Sub(p.pulse) >= pauseFrom {
		p.resumed = now
	}
	p.pulse = now
	return now.Sub(p.resumed) < vouchFresh
}
