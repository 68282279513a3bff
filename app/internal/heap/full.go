package heap

import (
	"cmp"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

// With too little room for garbage, a node does nothing but collect it. Gaps between objects count against GOMEMLIMIT,
// so that can happen before fullShare of the memory is in use.
const (
	fullShare    = 0.85
	crampedShare = 0.5  // below it, only a low GOGC leaves so little room
	leastGrowth  = 1.05 // of the heap between two collections
)

// memoryLimit returns the least of GOMEMLIMIT, the limits of the control groups, and the machine's memory.
var memoryLimit = sync.OnceValue(func() int64 {
	settings.Lock()
	defer settings.Unlock()
	limit := debug.SetMemoryLimit(-1)
	return min(limit, cmp.Or(usableMemory(), limit))
})

// Full reports whether the live objects and the stacks leave no memory for more clients.
func Full() bool {
	samples := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"}, {Name: "/gc/heap/goal:bytes"},
	}
	metrics.Read(samples)
	value := func(i int) float64 { return float64(samples[i].Value.Uint64()) }
	return isFull(value(0), value(1), value(2), float64(memoryLimit()))
}

func isFull(live, stacks, goal, limit float64) bool {
	used := (live + stacks) / limit
	return used >= fullShare || used >= crampedShare && goal < live*leastGrowth
}
