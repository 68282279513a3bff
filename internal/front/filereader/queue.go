package filereader

import (
	"context"
	"errors"
	"slices"

	"parley/internal/base/panics"
	"parley/internal/text/filetext"
)

// A queue gives the turn to one caller at a time: to urgent callers first, and otherwise in the order of arrival.
type queue struct {
	mu      panics.Mutex
	taken   bool
	waiting []*waiter
	yield   func() // asks the caller that has the turn to give it up; nil: it keeps the turn
}

type waiter struct {
	urgent  bool
	granted chan struct{}
}

// maxInterruptions of one reading. The next attempt keeps its turn, so that a stream of uploads cannot starve it.
const maxInterruptions = 3

type reading func(context.Context) (filetext.Result, error)

// run calls read in its turn. An urgent caller interrupts a reading that is not urgent, which then begins again: on a
// busy machine, a child of the lowest priority can take minutes.
func (q *queue) run(ctx context.Context, urgent bool, read reading) (filetext.Result, error) {
	for interruptions := 0; ; interruptions++ {
		result, err := q.runOnce(ctx, urgent, !urgent && interruptions < maxInterruptions, read)
		if !errors.Is(err, errInterrupted) {
			return result, err
		}
	}
}

var errInterrupted = errors.New("an urgent file has interrupted the reading")

func (q *queue) runOnce(ctx context.Context, urgent, yields bool, read reading) (filetext.Result, error) {
	if err := q.acquire(ctx, urgent); err != nil {
		return filetext.Result{}, err
	}
	defer q.release()
	turn, end := context.WithCancelCause(ctx)
	defer end(nil)
	if yields {
		q.yieldWith(func() { end(errInterrupted) })
	}
	result, err := read(turn)
	if err != nil && turn.Err() != nil {
		err = context.Cause(turn)
	}
	return result, err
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
	q.yieldIfUrgent()
}

// yieldWith lets urgent callers interrupt the caller that has the turn, until it calls release.
func (q *queue) yieldWith(interrupt func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.yield = interrupt
	q.yieldIfUrgent()
}

func (q *queue) yieldIfUrgent() {
	if q.yield != nil && slices.ContainsFunc(q.waiting, func(w *waiter) bool { return w.urgent }) {
		q.yield()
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
	q.taken, q.yield = len(q.waiting) > 0, nil
	if !q.taken {
		return
	}
	next := max(0, slices.IndexFunc(q.waiting, func(w *waiter) bool { return w.urgent }))
	close(q.waiting[next].granted)
	q.waiting = slices.Delete(q.waiting, next, next+1)
}
