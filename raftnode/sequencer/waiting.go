package sequencer

import (
	"context"
	"time"
)

// gatherFor is the least time between two entries of patient commands that overlap. Each entry has a fixed cost on
// every node: a message, a synced write, and a round of all projections.
const gatherFor = 60 * time.Millisecond

// urge ends the wait of gather. The caller holds the lock.
func (s *Sequencer[C, R]) urge() {
	s.urgent = true
	select {
	case s.hurry <- struct{}{}:
	default:
	}
}

// gather waits for more commands as long as only patient ones are queued, until gatherFor after the last entry.
func (s *Sequencer[C, R]) gather(ctx context.Context, last time.Time) {
	for {
		s.mu.Lock()
		urgent := s.urgent
		s.mu.Unlock()
		rest := gatherFor - time.Since(last)
		if urgent || rest <= 0 {
			return
		}
		select {
		case <-s.hurry:
		case <-time.After(rest):
		case <-ctx.Done():
			return
		}
	}
}

// Busy reports whether more commands are waiting than fit into an entry while the queue is short. Callers whose work
// can wait should delay it then.
func (s *Sequencer[C, R]) Busy() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.queue.len() >= MaxCommands
}
