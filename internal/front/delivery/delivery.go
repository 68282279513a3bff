// Package delivery keeps large and unimportant deliveries out of the way of conversations.
//
// A front queues everything for a connection at once, in the order of the log. That is cheap; sending is not. So it sends at once
// only what a few people wait for, and puts the other connections into a Line. Whenever a connection sends, it sends all that it has.
package delivery

import (
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
)

// Few is how many connections get a message at once. A larger audience waits in the line of Crowds.
const Few = 64

const (
	// The line of Presence takes a step in each tick. Its steps are longer if it would otherwise need more ticks than these.
	presenceStep = 16 // connections
	tick         = 50 * time.Millisecond
	mostTicks    = 160

	// Each stage of a conversation's post may wait for one step of Crowds, so the steps are short. They grow while the
	// line does not get empty, so that other work cannot starve it.
	shortestCrowdStep = 4
	longestCrowdStep  = 32
	crowdStepGrowth   = 60 * time.Millisecond // for each connection of a step
)

// Line sends to connections in turn, on a goroutine that runs while any of them waits. A connection is in it at most once.
type Line[T comparable] struct {
	send  func(T)
	paced bool

	mu      panics.Mutex
	queue   []T
	in      map[T]struct{} // nil while the goroutine does not run
	longest int            // of queue, since it was empty
}

// Crowds returns a line for messages to many. It lets other work pass after each step.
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
	if l.paced {
		for l.sendStep(presenceStep) {
			time.Sleep(tick)
		}
		return
	}
	sendingToCrowds.Add(1)
	defer sendingToCrowds.Add(-1)
	others := newYielder()
	defer others.close()
	for began := time.Now(); l.sendStep(crowdStep(time.Since(began))); {
		others.yield()
	}
}

func crowdStep(busyFor time.Duration) int {
	return int(min(max(busyFor/crowdStepGrowth, shortestCrowdStep), longestCrowdStep))
}

// sendStep sends to the next connections. It returns false if the goroutine is to end.
func (l *Line[T]) sendStep(size int) bool {
	next := l.take(size)
	for _, c := range next {
		l.send(c)
	}
	return next != nil
}

// take returns the connections of the next step, or nil if the goroutine is to end.
func (l *Line[T]) take(n int) []T {
	l.mu.Lock()
	defer l.mu.Unlock()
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
