package panics

import (
	"runtime"
	"slices"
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

// PlainMutex guards no data that a panic can leave half changed: it only keeps work from overlapping, belongs to one
// request, or its data is replaced in one assignment. Below Contain, it must be unlocked with defer. Code that recovers
// from the panics of a library must use it, because a deferred Mutex.Unlock would end the process first.
type PlainMutex = sync.Mutex

// abandonedAfter is far longer than a Mutex is held.
var abandonedAfter = 10 * time.Second

// heldLong is the lockedAt of a holder that defers Unlock.
const heldLong = ^uint32(0)

// Lock locks the mutex.
func (m *Mutex) Lock() {
	if !m.mu.TryLock() && !spin(m.mu.TryLock) {
		await(m.mu.Lock, &watch{lockedAt: &m.lockedAt})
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
// defer RUnlock.
//
// Readers leave no trace, so any panic since the last writer may have left the mutex locked. Readers must be brief: a
// wait of abandonedAfter ends the process if that panic is recent, and a much longer wait does so if it is old.
type RWMutex struct {
	mu       sync.RWMutex
	lockedAt atomic.Uint32 // caught, when the last writer got the mutex
}

// Lock locks the mutex for writing.
func (m *RWMutex) Lock() {
	if !m.mu.TryLock() {
		await(m.mu.Lock, &watch{lockedAt: &m.lockedAt, hasReaders: true})
	}
	note(&m.lockedAt, caught.Load())
}

// TryLock locks the mutex for writing if it is free, and reports whether it was.
func (m *RWMutex) TryLock() bool {
	locked := m.mu.TryLock()
	if locked {
		note(&m.lockedAt, caught.Load())
	}
	return locked
}

// Unlock undoes Lock.
func (m *RWMutex) Unlock() {
	unlockUnlessPanicking(recover(), &m.mu)
}

// RLock locks the mutex for reading.
func (m *RWMutex) RLock() {
	if !m.mu.TryRLock() && !spin(m.mu.TryRLock) {
		await(m.mu.RLock, &watch{lockedAt: &m.lockedAt, hasReaders: true})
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

// spin tries to lock for about as long as a sync.Mutex spins. So a short wait needs no watch and no timer.
func spin(tryLock func() bool) (locked bool) {
	const tries = 400
	for range tries {
		if tryLock() {
			return true
		}
	}
	return false
}

// await calls lock, and meanwhile watches whether the holder is gone.
func await(lock func(), w *watch) {
	timer := time.AfterFunc(abandonedAfter, w.check)
	lock()
	w.ended.Store(true)
	timer.Stop()
}

const leftLocked = "a panic that has left shared data locked"

// watch is one wait for a mutex.
type watch struct {
	lockedAt   *atomic.Uint32
	hasReaders bool
	checks     int // one for each abandonedAfter that has passed
	ended      atomic.Bool
}

// Limits for an RWMutex, as multiples of abandonedAfter.
const (
	recentPanic  = 6  // the greatest age of a panic that explains a wait
	hopelessWait = 30 // a wait that even an old panic explains; without this limit the node would hang for ever
)

// isAbandoned reports whether a panic explains the wait.
func (w *watch) isAbandoned() bool {
	if w.lockedAt.Load() >= caught.Load() {
		return false
	}
	isRecent := time.Since(lastCaught.Load().at) < recentPanic*abandonedAfter
	return !w.hasReaders || isRecent || w.checks >= hopelessWait
}

func (w *watch) check() {
	w.checks++
	switch {
	case w.ended.Load():
	case w.isAbandoned():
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
		if deferred, frames := splitAtPanic(g.Stack()); slices.ContainsFunc(deferred, isAwait) {
			crash(leftLocked, &Panic{kind: "a value that was not recovered", frames: frames})
		}
	}
}

func isAwait(frame runtime.Frame) bool { return frame.Function == "parley/internal/base/panics.await" }
