package wait

import (
	"sync"
	"time"

	"parley/internal/base/panics"
)

// Urgency counts those who wait for work that is slowed down on purpose. While somebody waits, the work does not pause.
// The zero value is ready, and a nil Urgency is never raised.
type Urgency struct {
	mu      panics.Mutex
	waiting int
	raised  chan struct{} // closed while somebody waits; nil until it is needed
}

// Raise ends a pause that has begun, and prevents further ones until lower is called.
func (u *Urgency) Raise() (lower func()) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.waiting++
	if u.waiting == 1 {
		close(u.signalLocked())
	}
	return sync.OnceFunc(func() {
		u.mu.Lock()
		defer u.mu.Unlock()
		u.waiting--
		if u.waiting == 0 {
			u.raised = nil
		}
	})
}

// Raised reports whether somebody waits.
func (u *Urgency) Raised() bool {
	if u == nil {
		return false
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.waiting > 0
}

// Pause waits for d, until somebody waits for the work, or until stop is closed.
func (u *Urgency) Pause(stop <-chan struct{}, d time.Duration) {
	if u.Raised() {
		return
	}
	select {
	case <-time.After(d):
	case <-u.signal():
	case <-stop:
	}
}

func (u *Urgency) signal() <-chan struct{} {
	if u == nil {
		return nil
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.signalLocked()
}

func (u *Urgency) signalLocked() chan struct{} {
	if u.raised == nil {
		u.raised = make(chan struct{})
	}
	return u.raised
}
