package httpd

import (
	"context"
	"net/http"
	"sync"
	"time"

	"parley/internal/base/stacks"
)

// continuationKey finds a *func() in a request's context, which is called when the handlers have returned.
type continuationKey struct{}

// ShallowStreams lets the requests for a path wait with the smallest stack. Their handlers run on another goroutine,
// and leave the waiting to Continue. Only ContainPanics should be outside of it.
func ShallowStreams(path string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != path {
			next.ServeHTTP(w, r)
		} else if continuation := serveSeparately(next, w, r); continuation != nil {
			continuation()
		}
	})
}

//go:noinline
func serveSeparately(h http.Handler, w http.ResponseWriter, r *http.Request) (continuation func()) {
	stacks.Separate(func() {
		h.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), continuationKey{}, &continuation)))
	})()
	return continuation
}

// Continue must be the last act of a handler. Under ShallowStreams it has rest called when all handlers have returned;
// otherwise it calls rest itself. The answer stays open until rest returns.
func Continue(r *http.Request, rest func()) {
	if continuation, ok := r.Context().Value(continuationKey{}).(*func()); ok {
		*continuation = rest
		return
	}
	rest()
}

// withoutContinuation returns a request whose handlers return only at the end of the answer.
func withoutContinuation(r *http.Request) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), continuationKey{}, nil))
}

// WriteTimeout limits the time of each write to a stream. A write deadline would do that too, but each change of it
// wakes the goroutine of an HTTP/2 connection.
type WriteTimeout struct {
	limit   time.Duration
	timer   *time.Timer
	pending sync.WaitGroup // the timer may still use the answer
	w       http.ResponseWriter
}

// NewWriteTimeout replaces the write deadline of an answer.
func NewWriteTimeout(w http.ResponseWriter, limit time.Duration) *WriteTimeout {
	t := &WriteTimeout{limit: limit, w: w}
	t.setDeadline(time.Time{})
	return t
}

// Start makes writes fail unless Stop is called within the limit.
func (t *WriteTimeout) Start() {
	t.pending.Add(1)
	if t.timer == nil {
		t.timer = time.AfterFunc(t.limit, t.expire)
		return
	}
	t.timer.Reset(t.limit)
}

// Stop must follow each Start.
func (t *WriteTimeout) Stop() {
	if t.timer.Stop() {
		t.pending.Done()
	}
	t.pending.Wait()
}

// LimitRest sets a deadline for the end of the answer, which the server writes after the handler.
func (t *WriteTimeout) LimitRest() { t.setDeadline(time.Now().Add(t.limit)) }

func (t *WriteTimeout) expire() {
	defer t.pending.Done()
	t.setDeadline(time.Unix(1, 0))
}

func (t *WriteTimeout) setDeadline(at time.Time) {
	_ = http.NewResponseController(t.w).SetWriteDeadline(at) // without deadlines, the server's limits apply
}
