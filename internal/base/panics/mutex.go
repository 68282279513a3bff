package panics

import (
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// Mutex is a sync.Mutex that ends the process instead of letting others use what a panic has left half changed.
//
//   - A deferred Unlock notices the panic, and ends the process at once. Write `defer mu.Unlock()`: inside another
//     deferred function it cannot notice.
//   - Without defer, the mutex stays locked, so nobody sees the data. The process ends when a goroutine has waited
//     for abandonedAfter, and the holder has had the mutex since before a panic.
//
// The second rule cannot tell who has panicked. So work that can take seconds uses LockLong, or a PlainMutex.
type Mutex struct {
	mu       sync.Mutex
	lockedAt atomic.Uint32 // caught, when the holder got the mutex
}

// PlainMutex guards no data that outlasts a panic: it only keeps work from overlapping, or belongs to one request.
// Below Contain, it must be unlocked with defer.
type PlainMutex = sync.Mutex

// abandonedAfter is far longer than a Mutex is held.
var abandonedAfter = 10 * time.Second

// heldLong is the lockedAt of a holder that defers Unlock.
const heldLong = ^uint32(0)

// Lock locks the mutex.
func (m *Mutex) Lock() {
	if !m.mu.TryLock() {
		await(m.mu.Lock, &m.lockedAt)
	}
	note(&m.lockedAt, caught.Load())
}

// LockLong is Lock for a holder that may wait for a disk or the network. It must defer Unlock.
func (m *Mutex) LockLong() {
	m.Lock()
	note(&m.lockedAt, heldLong)
}

// TryLock locks the mutex if it is free, and reports whether it was.
func (m *Mutex) TryLock() bool {
	locked := m.mu.TryLock()
	if locked {
		note(&m.lockedAt, caught.Load())
	}
	return locked
}

// Unlock unlocks the mutex.
func (m *Mutex) Unlock() {
	unlockUnlessPanicking(recover(), &m.mu)
}

// RWMutex is to sync.RWMutex what Mutex is to sync.Mutex. Readers change nothing, so their panics are contained if they
// defer RUnlock. Readers must be brief: after any panic, a writer that has waited for abandonedAfter ends the process.
type RWMutex struct {
	mu sync.RWMutex
}

// sinceStart is the lockedAt of an RWMutex, whose readers come at different times.
var sinceStart atomic.Uint32

// Lock locks the mutex for writing.
func (m *RWMutex) Lock() {
	if !m.mu.TryLock() {
		await(m.mu.Lock, &sinceStart)
	}
}

// Unlock undoes Lock.
func (m *RWMutex) Unlock() {
	unlockUnlessPanicking(recover(), &m.mu)
}

// RLock locks the mutex for reading.
func (m *RWMutex) RLock() {
	if !m.mu.TryRLock() {
		await(m.mu.RLock, &sinceStart)
	}
}

// RUnlock undoes RLock.
func (m *RWMutex) RUnlock() { m.mu.RUnlock() }

// note avoids the cost of an atomic store while nothing panics.
func note(lockedAt *atomic.Uint32, now uint32) {
	if lockedAt.Load() != now {
		lockedAt.Store(now)
	}
}

func unlockUnlessPanicking(recovered any, mu sync.Locker) {
	if recovered != nil && !isAbort(recovered) {
		crash("a panic while shared data was locked", capture(recovered))
	}
	mu.Unlock()
	if recovered != nil {
		panic(recovered)
	}
}

// await calls lock, and meanwhile watches whether the holder is gone.
func await(lock func(), lockedAt *atomic.Uint32) {
	w := &watch{lockedAt: lockedAt}
	timer := time.AfterFunc(abandonedAfter, w.check)
	lock()
	w.ended.Store(true)
	timer.Stop()
}

const leftLocked = "a panic that has left shared data locked"

// watch is one wait for a mutex.
type watch struct {
	lockedAt *atomic.Uint32
	ended    atomic.Bool
}

func (w *watch) check() {
	switch {
	case w.ended.Load():
	case w.lockedAt.Load() < caught.Load():
		crash(leftLocked, lastCaught.Load())
	default:
		if w.lockedAt.Load() != heldLong {
			crashIfPanicIsStuck()
		}
		time.AfterFunc(abandonedAfter, w.check)
	}
}

// nextSearch limits the searches of many waiters, in Unix nanoseconds.
var nextSearch atomic.Int64

// crashIfPanicIsStuck finds a panic that never reaches Contain, because a deferred call on its way waits for the mutex
// that it has left locked.
func crashIfPanicIsStuck() {
	now, next := time.Now(), nextSearch.Load()
	if now.UnixNano() < next || !nextSearch.CompareAndSwap(next, now.Add(abandonedAfter/2).UnixNano()) {
		return
	}
	goroutines := make([]runtime.StackRecord, 2*runtime.NumGoroutine())
	count, isComplete := runtime.GoroutineProfile(goroutines)
	if !isComplete {
		return
	}
	for _, g := range goroutines[:count] {
		if frames, isPanicking := framesOfPanic(g.Stack()); isPanicking {
			crash(leftLocked, &Panic{kind: "a value that was not recovered", frames: frames})
		}
	}
}
