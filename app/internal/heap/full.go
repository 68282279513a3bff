package heap

import (
	"runtime/metrics"
	"sync"
)

// Gaps between objects can fill the memory before the objects themselves do. The node then does nothing but collect
// garbage, if GOMEMLIMIT keeps it from growing.
const (
	fullShare   = 0.85
	leastGrowth = 1.05 // of the heap between two collections
)

var memoryOfProcess = sync.OnceValue(usableMemory)

// Full reports whether the machine or the control group has no memory for more clients. A low GOMEMLIMIT alone does not
// count, because Go exceeds that limit when it must.
func Full() bool {
	samples := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"}, {Name: "/gc/heap/goal:bytes"},
		{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"},
	}
	metrics.Read(samples)
	value := func(i int) float64 { return float64(samples[i].Value.Uint64()) }
	return isFull(value(0), value(1), value(2), value(3)-value(4), float64(memoryOfProcess()))
}

// isFull takes bytes. resident is all that Go holds, and memory is 0 if it is not known.
func isFull(live, stacks, goal, resident, memory float64) bool {
	most := fullShare * memory
	return memory > 0 && (live+stacks >= most || resident >= most && goal < live*leastGrowth)
}
