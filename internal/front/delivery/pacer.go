package delivery

import (
	"runtime"
	"time"

	"parley/internal/base/panics"
)

// Window is how long changes of who is in a room are collected for one update.
const Window = 3 * time.Second

const (
	quietChanges = 3 // in a window; with more, the pool is busy
	// A pacer sends so many updates in a tick at most. With thousands of clients their windows get longer, and the
	// cost stays the same however many people come and go.
	updatesPerTick     = 4
	busyUpdatesPerTick = 1 // while people wait for the node, or the node waits for a processor

	lateAfter = 5 * time.Millisecond // a tick that comes so late shows that processors are scarce
)

// Pacer says when the recipients of presence updates have their turn. The caller collects the changes meanwhile.
type Pacer[T comparable] struct {
	window time.Duration
	busy   func() bool
	send   func(T)

	mu      panics.Mutex
	queue   []turn[T]
	waiting map[T]struct{}          // nil while the goroutine does not run
	changes [quietChanges]time.Time // of the last changes, the oldest first
}

type turn[T any] struct {
	recipient T
	due       time.Time
}

// NewPacer returns a pacer that calls send on a goroutine of its own, and less often while busy returns true. Tests
// choose another window than Window.
func NewPacer[T comparable](window time.Duration, busy func() bool, send func(T)) *Pacer[T] {
	return &Pacer[T]{window: window, busy: busy, send: send}
}

// NoteChange counts a change, and reports whether changes are so rare that this one may be sent at once.
func (p *Pacer[T]) NoteChange() (quiet bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	quiet = time.Since(p.changes[0]) >= p.window
	copy(p.changes[:], p.changes[1:])
	p.changes[quietChanges-1] = time.Now()
	return quiet
}

// Add gives a recipient a turn at the end of a window, unless it has one already. It never blocks.
func (p *Pacer[T]) Add(recipient T) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.waiting == nil {
		p.waiting = map[T]struct{}{}
		go p.run()
	}
	if _, waits := p.waiting[recipient]; !waits {
		p.waiting[recipient] = struct{}{}
		p.queue = append(p.queue, turn[T]{recipient, time.Now().Add(p.window)})
	}
}

func (p *Pacer[T]) run() {
	for late := false; ; {
		most := updatesPerTick
		if late || p.busy() {
			most = busyUpdatesPerTick
		}
		due, pause := p.take(most)
		for _, recipient := range due {
			p.send(recipient)
		}
		if pause == 0 {
			return
		}
		next := time.Now().Add(pause)
		time.Sleep(pause)
		runtime.Gosched() // a timer goes before the goroutines that wait for a processor
		late = time.Since(next) > lateAfter
	}
}

// take returns the recipients of this tick, and the time until the next one. That is 0 if the goroutine is to end.
func (p *Pacer[T]) take(most int) (due []T, pause time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.queue) == 0 {
		p.queue, p.waiting = nil, nil
		return nil, 0
	}
	for len(p.queue) > 0 && len(due) < most {
		next := p.queue[0]
		if rest := time.Until(next.due); rest > 0 {
			return due, max(rest, tick)
		}
		due, p.queue = append(due, next.recipient), p.queue[1:]
		delete(p.waiting, next.recipient)
	}
	return due, tick
}
