// Package compaction keeps compactions out of the opening of a Pebble database, such as the store of the log. Pebble's
// own scheduler may start a compaction while the database is still being opened. Opening then waits for the compaction.
// If opening fails, Pebble closes files that the compaction still reads, and the process crashes.
//
// The Scheduler of this package starts compactions one at a time, and only while the store is open and has not failed.
package compaction

import (
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

// Scheduler is a pebble.CompactionScheduler that allows one compaction at a time, and none before Opened or after a
// failure. Unlike Pebble's own, it needs no ticker.
//
// Pebble takes its own locks before mu, so db is called without holding mu.
type Scheduler struct {
	db     pebble.DBForCompaction // set by Register, before all other calls
	failed func() bool            // after a failure compactions would fail and be retried at once

	mu       sync.Mutex
	ready    bool // the store is open and not closing
	running  bool
	granting bool
	missed   bool      // asked for while granting: the answer that grant got may be out of date
	idle     sync.Cond // granting became false
}

// New returns a scheduler that starts nothing before Opened. failed reports whether the store has failed.
func New(failed func() bool) *Scheduler {
	c := &Scheduler{failed: failed}
	c.idle.L = &c.mu
	return c
}

// Register implements pebble.CompactionScheduler.
func (c *Scheduler) Register(_ int, db pebble.DBForCompaction) { c.db = db }

// Unregister implements pebble.CompactionScheduler. No call into db is in progress when it returns.
func (c *Scheduler) Unregister() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ready = false
	for c.granting {
		c.idle.Wait()
	}
}

// TrySchedule implements pebble.CompactionScheduler.
func (c *Scheduler) TrySchedule() (bool, pebble.CompactionGrantHandle) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.ready || c.running || c.failed() {
		// Pebble remembers that it waits, and does not ask again until grant has asked it.
		c.missed = true
		return false, nil
	}
	c.running = true
	return true, c
}

// UpdateGetAllowedWithoutPermission implements pebble.CompactionScheduler.
func (c *Scheduler) UpdateGetAllowedWithoutPermission() {}

// Opened allows compactions.
func (c *Scheduler) Opened() {
	c.mu.Lock()
	c.ready = true
	c.mu.Unlock()
	c.grant()
}

// Done implements pebble.CompactionGrantHandle: the compaction has ended.
func (c *Scheduler) Done() {
	c.mu.Lock()
	c.running = false
	c.mu.Unlock()
	c.grant()
}

// grant starts a waiting compaction.
func (c *Scheduler) grant() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.granting {
		c.missed = true // a compaction that grant has just started is done already
		return
	}
	c.granting = true
	for again := true; again && c.ready && !c.running && !c.failed(); again = c.missed {
		c.missed, c.running = false, true
		c.mu.Unlock()
		waiting, _ := c.db.GetWaitingCompaction()
		started := waiting && c.db.Schedule(c)
		c.mu.Lock()
		if !started {
			c.running = false
		}
	}
	c.granting = false
	c.idle.Broadcast()
}

// Started implements pebble.CompactionGrantHandle.
func (c *Scheduler) Started() {}

// MeasureCPU implements pebble.CompactionGrantHandle.
func (c *Scheduler) MeasureCPU(pebble.CompactionGoroutineKind) {}

// CumulativeStats implements pebble.CompactionGrantHandle.
func (c *Scheduler) CumulativeStats(pebble.CompactionGrantHandleStats) {}
