package compliance

import (
	"context"
	"time"

	"parley/internal/base/wait"
	"parley/log/event"
)

// Feeds slow down while commands wait to be decided, because users wait for these and nobody waits for a feed. After
// each turn of work a feed rests for a multiple of that time. All feeds together then use about a tenth of a CPU core,
// and a third while the pool is in use but nobody waits. Without the latter, three feeds that are due together would use
// all cores for some 10 ms every second, which delays posts.
const (
	busyRest = 8                      // a feed rests this many times as long as it has worked, times the number of feeds
	usedRest = 2                      // the same while nobody waits
	turn     = 200 * time.Microsecond // minimum time of work before a rest
	mostRest = 500 * time.Millisecond // maximum time of a rest, unless background work is held
	busyFor  = 100 * time.Millisecond // how long a busy leader or a pool in use counts as such

	// An entry of the log has so many events only if commands wait on the leader. So all nodes know that it is busy.
	fullEntry = 64
)

// Busy is implemented by a Pool that knows whether commands wait on this node.
type Busy interface {
	// Busy reports whether people wait, as when more commands are queued than fit into the next entry. It is called
	// often and must be fast.
	Busy() bool
}

// throttled is a log whose reader pauses to leave the CPU to others.
type throttled struct {
	Source
	busy   func() bool                        // nil: nobody has to wait
	head   func() (event.Index, event.Offset) // of the log, as this node knows it; nil: the pool is not in use
	feeds  func() int                         // number of feeds that run at the same time
	ctx    context.Context
	worked time.Time    // since when; zero: the feed has been waiting
	index  event.Index  // of the head then
	at     event.Offset // of the head then
	until  time.Time    // the leader counts as busy until then
	used   time.Time    // the pool counts as in use until then
}

// begin is called after the feed has waited.
func (m *throttled) begin(ctx context.Context) { m.ctx, m.worked = ctx, time.Now() }

// rest pauses if it is time to.
func (m *throttled) rest() {
	if m.ctx == nil {
		return
	}
	now := time.Now()
	worked := now.Sub(m.worked)
	if worked < turn {
		return
	}
	if m.busy != nil && m.busy() {
		m.until = now.Add(busyFor)
	}
	if m.head != nil {
		if index, at := m.head(); at != m.at {
			if m.at != 0 && uint64(at-m.at) >= fullEntry*uint64(index-m.index) {
				m.until = now.Add(busyFor)
			}
			m.index, m.at, m.used = index, at, now.Add(busyFor)
		}
	}
	worked *= time.Duration(max(m.feeds(), 1))
	switch {
	case wait.BackgroundWorkIsHeld():
		wait.PauseWhileHeld(func(d time.Duration) { _ = wait.Sleep(m.ctx, d) })
	case now.Before(m.until):
		_ = wait.Sleep(m.ctx, min(worked*busyRest, mostRest))
	case now.Before(m.used):
		_ = wait.Sleep(m.ctx, min(worked*usedRest, mostRest))
	}
	m.worked = time.Now()
}

// Read implements Source.
func (m *throttled) Read(from event.Offset, most int) ([]event.Envelope, error) {
	m.rest()
	return m.Source.Read(from, most)
}
