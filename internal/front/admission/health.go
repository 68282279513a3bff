package admission

import (
	"errors"
	"time"
)

const (
	longWait      = 3 * time.Second
	recentRefusal = 30 * time.Second
)

const overloadAdvice = "People who are chatting go first. " +
	"This passes when the crowd is in; if it stays, add a node or processors"

// Problem returns an error while the memory is full or clients wait long for their turn, and for a while after one was
// turned away.
func (q *Queue) Problem() error {
	if q.MemoryFull() {
		return errors.New("this node refuses new sign-ins, because its memory is nearly full: add memory or a node")
	}
	if last := q.lastRefusal.Load(); last != nil && time.Since(*last) < recentRefusal {
		return errors.New("this node is overloaded, and has just told clients to try again. " + overloadAdvice)
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	for kind, line := range q.waiting {
		if Kind(kind) != Import && len(line) > 0 && time.Since(line[0].since) > longWait {
			return errors.New("this node is overloaded, so clients wait to sign in, join or read. " + overloadAdvice)
		}
	}
	return nil
}
