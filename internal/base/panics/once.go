package panics

import (
	"sync"
	"sync/atomic"
)

// Once is a sync.Once that counts only a call that has returned. After a panic, sync.Once would let all later callers
// go on without the result. sync.OnceValue is safe as it is, because it repeats the panic for each caller.
type Once struct {
	done atomic.Bool
	mu   sync.Mutex
}

// Do calls work, unless an earlier call of it has returned. work must not depend on what a call that panicked has left.
func (o *Once) Do(work func()) {
	if o.done.Load() {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.done.Load() {
		work()
		o.done.Store(true)
	}
}
