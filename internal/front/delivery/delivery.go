// Package delivery keeps large and unimportant deliveries out of the way of conversations.
//
// A front queues everything for a connection at once, in the order of the log. That is cheap; sending is not. So it sends at once
// only what a few people wait for, and puts the other connections into a Line. Whenever a connection sends, it sends all that it has.
package delivery

import (
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// Few is how many connections get a message at once. A larger audience waits in the line of Crowds.
const Few = 64

const (
	step = 16 // connections between two pauses
	// The line of Presence takes a step in each tick. Its steps are longer if it would otherwise need more ticks than these.
	tick      = 50 * time.Millisecond
	mostTicks = 160

	slowStep     = time.Millisecond
	restPerStep  = 8               // after a slow step, the line of Crowds rests this many times as long
	longestRests = time.Second / 2 // together, for one message
)

// Line sends to connections in turn, on a goroutine that runs while any of them waits. A connection is in it at most once.
type Line[T comparable] struct {
	send  func(T)
	paced bool

	mu      sync.Mutex
	queue   []T
	in      map[T]struct{} // nil while the goroutine does not run
	longest int            // of queue, since it was empty
}

// Crowds returns a line for messages to many. It lets other work pass after each step, and rests if processors are
// scarce.
func Crowds[T comparable](send func(T)) *Line[T] { return &Line[T]{send: send} }

// Presence returns a line for notices of who comes and goes. It is slow, so that one write takes many of them when thousands
// sign in, and goes round within about eight seconds.
func Presence[T comparable](send func(T)) *Line[T] { return &Line[T]{send: send, paced: true} }

// Add puts a connection at the end of the line, unless it waits there already. It never blocks.
func (l *Line[T]) Add(c T) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.in == nil {
		l.in = map[T]struct{}{}
		go l.run()
	}
	if _, waits := l.in[c]; !waits {
		l.in[c], l.queue = struct{}{}, append(l.queue, c)
		l.longest = max(l.longest, len(l.queue))
	}
}

// sendingToCrowds counts the lines of Crowds that have work. It is for the whole process, as the processors are.
var sendingToCrowds atomic.Int32

// CrowdsWait reports whether a message to many is being sent. Background work yields to it.
func CrowdsWait() bool { return sendingToCrowds.Load() > 0 }

func (l *Line[T]) run() {
	if !l.paced {
		sendingToCrowds.Add(1)
		defer sendingToCrowds.Add(-1)
	}
	for next := l.take(); next != nil; next = l.take() {
		began := time.Now()
		for _, c := range next {
			l.send(c)
		}
		if l.paced {
			time.Sleep(tick)
			continue
		}
		runtime.Gosched()
		time.Sleep(l.restAfter(time.Since(began)))
	}
}

// restAfter returns how long a line of Crowds rests after a step. A slow step shows that processors are scarce. Without
// a rest, each stage of a conversation's post would then wait behind the deliveries of this line.
func (l *Line[T]) restAfter(took time.Duration) time.Duration {
	if took < slowStep {
		return 0
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queue) == 0 {
		return 0
	}
	steps := time.Duration(l.longest/step + 1)
	return min(restPerStep*took, longestRests/steps)
}

// take returns the connections of the next step, or nil if the goroutine is to end.
func (l *Line[T]) take() []T {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := step
	if l.paced {
		n = max(n, l.longest/mostTicks)
	}
	if n = min(n, len(l.queue)); n == 0 {
		l.queue, l.in, l.longest = nil, nil, 0
		return nil
	}
	next := l.queue[:n:n]
	l.queue = l.queue[n:]
	for _, c := range next {
		delete(l.in, c)
	}
	return next
}
