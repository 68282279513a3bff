package takeover

import (
	"context"
	"errors"
	"time"

	"parley/internal/base/panics"
)

// ErrReleased ends the calls of an owner that has given its feed away.
var ErrReleased = errors.New("this node has given the feed to another one")

// Watchdog knows whether a feed waits for its destination, and since when. The zero value is ready to use.
type Watchdog struct {
	mu       panics.Mutex
	stop     context.CancelCauseFunc // of the call under way; nil: there is none
	progress time.Time
	released bool
}

type (
	watchdogKey struct{}
	fenceKey    struct{}
)

// Watch makes a call that uses the destination. While the feed is released, it returns ErrReleased instead.
func (w *Watchdog) Watch(ctx context.Context, call func(context.Context) error) error {
	ctx, stop := context.WithCancelCause(context.WithValue(ctx, watchdogKey{}, w))
	defer stop(nil)
	if !w.begin(stop) {
		return ErrReleased
	}
	defer w.end()
	err := call(ctx)
	if err != nil && errors.Is(context.Cause(ctx), ErrReleased) {
		return ErrReleased
	}
	return err
}

func (w *Watchdog) begin(stop context.CancelCauseFunc) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.released {
		w.stop, w.progress = stop, time.Now()
	}
	return !w.released
}

func (w *Watchdog) end() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.stop = nil
}

// Silence returns for how long the call under way has not advanced. busy is false if there is none.
func (w *Watchdog) Silence() (silence time.Duration, busy bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.stop == nil {
		return 0, false
	}
	return time.Since(w.progress), true
}

// Release lets no call begin until Resume. It ends the context of a call that has been silent for some time. If the
// call under way has not, it changes nothing and returns false.
func (w *Watchdog) Release(silentFor time.Duration) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.stop != nil {
		if time.Since(w.progress) < silentFor {
			return false
		}
		w.stop(ErrReleased)
	}
	w.released = true
	return true
}

// Resume undoes Release.
func (w *Watchdog) Resume() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.released = false
}

// Released reports whether calls are refused.
func (w *Watchdog) Released() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.released
}

// Advance notes that the call under way is not hung.
func (w *Watchdog) Advance() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.progress = time.Now()
}

// Advance notes that the destination has answered. It does nothing outside the delivery of a feed.
func Advance(ctx context.Context) {
	if w, ok := ctx.Value(watchdogKey{}).(*Watchdog); ok {
		w.Advance()
	}
}

// WithFence returns a context in which Fence calls stillOwner.
func WithFence(ctx context.Context, stillOwner func(context.Context) error) context.Context {
	return context.WithValue(ctx, fenceKey{}, stillOwner)
}

// Fence returns an error if a delivery must not make a temporary file visible any more. The file must exist already:
// then a later owner finds and deletes it, and so a link that has passed the fence and hangs fails in the end.
func Fence(ctx context.Context) error {
	if stillOwner, ok := ctx.Value(fenceKey{}).(func(context.Context) error); ok {
		if err := stillOwner(ctx); err != nil {
			return err
		}
	}
	return ctx.Err()
}
