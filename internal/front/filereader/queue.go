package filereader

import (
	"context"
	"slices"

	"parley/internal/base/panics"
)

// A queue gives the turn to one caller at a time: to urgent callers first, and otherwise in the order of arrival.
type queue struct {
	mu      panics.Mutex
	taken   bool
	waiting []*waiter
}

type waiter struct {
	urgent  bool
	granted chan struct{}
}

// acquire waits for the turn. Unless it fails, the caller must call release.
func (q *queue) acquire(ctx context.Context, urgent bool) error {
	w := &waiter{urgent: urgent, granted: make(chan struct{})}
	q.join(w)
	select {
	case <-w.granted:
		return nil
	case <-ctx.Done():
		q.leave(w)
		return ctx.Err()
	}
}

func (q *queue) join(w *waiter) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting = append(q.waiting, w)
	if !q.taken {
		q.grantNext()
	}
}

// leave ends the wait of w. If w got the turn meanwhile, the next waiter gets it.
func (q *queue) leave(w *waiter) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if i := slices.Index(q.waiting, w); i >= 0 {
		q.waiting = slices.Delete(q.waiting, i, i+1)
		return
	}
	q.grantNext()
}

func (q *queue) release() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.grantNext()
}

func (q *queue) grantNext() {
	q.taken = len(q.waiting) > 0
	if !q.taken {
		return
	}
	next := max(0, slices.IndexFunc(q.waiting, func(w *waiter) bool { return w.urgent }))
	close(q.waiting[next].granted)
	q.waiting = slices.Delete(q.waiting, next, next+1)
}
