package raftnode

import (
	"slices"
	"sync"
	"time"

	"parley/log/event"
)

// A link that has just been broken may break again. So the leadership moves only towards links that have worked for
// some time, which doubles with each failure, as in the flap damping of routers. Every node keeps this history, because
// any voter may lead next.

const (
	firstHold   = 20 * time.Second
	longestHold = 5 * time.Minute
	forgetAfter = 2 * longestHold // without a failure
	// flapsFrom is the number of failures from which a link flaps.
	flapsFrom = 3
)

// damping is the history of something that fails.
type damping struct {
	failures int
	last     time.Time // when it was last seen failing
}

// failed returns the history with one more failure.
func (d damping) failed(now time.Time) damping {
	const enough = 8 // for longestHold
	if now.Sub(d.last) > forgetAfter {
		d.failures = 0
	}
	return damping{failures: min(d.failures+1, enough), last: now}
}

// holds reports whether the last failure is too recent for trust.
func (d damping) holds(now time.Time) bool {
	return d.failures > 0 && now.Sub(d.last) < min(firstHold<<(d.failures-1), longestHold)
}

// link names two nodes, the lower name first.
type link [2]event.NodeID

func linkOf(a, b event.NodeID) link { return link{min(a, b), max(a, b)} }

// linkHistory remembers which links between running nodes were broken.
type linkHistory struct {
	mu    sync.Mutex
	links map[link]damping
}

// observe records the links that are broken now. It is called every vouchEvery.
func (h *linkHistory) observe(c calls, now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.links == nil {
		h.links = map[link]damping{}
	}
	for a := range c {
		for b := range c {
			if a >= b || !c.broken(a, b) {
				continue
			}
			d := h.links[linkOf(a, b)]
			if now.Sub(d.last) > 2*vouchEvery {
				d = d.failed(now)
			}
			d.last = now
			h.links[linkOf(a, b)] = d
		}
	}
}

func (h *linkHistory) of(a, b event.NodeID) damping {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.links[linkOf(a, b)]
}

// stable returns the calls without the links that were broken lately.
func (h *linkHistory) stable(c calls, now time.Time) calls {
	out := calls{}
	for to, callers := range c {
		out[to] = slices.DeleteFunc(slices.Clone(callers), func(from event.NodeID) bool {
			return h.of(from, to).holds(now)
		})
	}
	return out
}

// flaps reports whether a link of a node is broken now, and has often been broken lately.
func (h *linkHistory) flaps(c calls, id event.NodeID) bool {
	for other := range c {
		if c.broken(id, other) && h.of(id, other).failures >= flapsFrom {
			return true
		}
	}
	return false
}
