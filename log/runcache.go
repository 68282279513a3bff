package log

import "parley/log/event"

// Limits of the runs that the cache keeps.
const (
	cachedRuns     = 8
	shortestCached = 1000    // events; shorter runs are cheap to assemble
	largestCached  = 4 << 20 // bytes, as in entry.size
)

// runCache has the latest long runs of events that Read has assembled from many entries. Projections that catch up
// together ask for the same runs, and then need no copy each. The lock of the entryCache guards it.
type runCache struct {
	runs [cachedRuns][]event.Envelope
	next int
}

// run returns the cached run that begins at an offset and has a length, or nil.
func (c *entryCache) run(from event.Offset, length int) []event.Envelope {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, run := range c.latest.runs {
		if len(run) > 0 && len(run) == length && run[0].Offset == from {
			return run
		}
	}
	return nil
}

// putRun keeps a run of committed events with a size in bytes, if it is worth it. gen is as in put.
func (c *entryCache) putRun(run []event.Envelope, size int, gen uint64) {
	if len(run) < shortestCached || size > min(largestCached, c.limit) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if gen == c.gen {
		c.latest.runs[c.latest.next] = run
		c.latest.next = (c.latest.next + 1) % cachedRuns
	}
}
