// Package heap sets up the memory of a process that runs a node or restores a pool.
package heap

import (
	"os"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"
)

// Go collects garbage when the heap has doubled. For a small heap that is so often that it takes a fifth of a node's
// processor time. So a small heap may grow further, within these limits.
const (
	mostHeadroom   = 512 << 20
	shareOfMemory  = 16 // the headroom is at most this part of the memory that the process may use
	defaultPercent = 100
	mostPercent    = 400
)

// mostPercentWithinLimit is for a large heap below a generous GOMEMLIMIT.
const mostPercentWithinLimit = 150

// shareForGarbage limits the usual headroom of a heap to this part of the memory that the process may use. Objects that
// last are scattered among the garbage and never move, so much of the largest headroom remains as gaps for good.
const (
	shareForGarbage = 5
	leastPercent    = 10
)

// A small heap gives its headroom back to the system while the node is quiet. Go itself would keep it for ever.
const (
	quietRate    = 2 << 20 // bytes that a quiet node allocates in a second, at most
	quietSeconds = 5       // how long it must do so
	quietPercent = 25
	worthFreeing = 64 << 20  // bytes of garbage and free memory
	needsHuge    = 256 << 20 // a heap of this size has huge pages even after the node was quiet
)

// Tune asks for huge pages, and from then on adapts how often garbage is collected. Call it before a node is opened or
// a log is replayed; only the first call has an effect. If the environment has GOGC, that stays in effect, and Go alone
// decides when memory is given back.
func Tune() { tuned.Do(tune) }

var tuned sync.Once

func tune() {
	memory, limit := usableMemory(), debug.SetMemoryLimit(-1)
	pages := askForHugePages(min(memory, limit))
	if os.Getenv("GOGC") != "" {
		return
	}
	go func() {
		policy, current := policy{memory: memory, limit: limit}, defaultPercent
		for range time.Tick(time.Second) {
			now := readUsage()
			percent, free := policy.next(now)
			if percent != current {
				current = percent
				settings.Lock()
				debug.SetGCPercent(percent)
				settings.Unlock()
			}
			if now.live >= needsHuge {
				pages.use(true)
			} else if free {
				pages.use(false) // Linux would fill the gaps that are freed within a huge page again
			}
			if free {
				dropCaches()
				debug.FreeOSMemory()
			}
		}
	}()
}

// usage describes the heap, in bytes.
type usage struct {
	live      int64 // after the last collection
	stacks    int64 // of all goroutines; they are no part of the other figures
	held      int64 // live objects, garbage, and free memory that was not given back
	allocated int64 // since the start
	goal      int64 // the size at which the next collection is to end
	cycles    int64 // the number of collections that have ended
}

func readUsage() usage {
	samples := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/free:bytes"},
		{Name: "/gc/heap/goal:bytes"}, {Name: "/gc/cycles/total:gc-cycles"},
		{Name: "/memory/classes/heap/stacks:bytes"},
	}
	settings.Lock() // otherwise the goal may be that of grantAssistCredit
	metrics.Read(samples)
	settings.Unlock()
	value := func(i int) int64 { return int64(samples[i].Value.Uint64()) }
	return usage{live: value(0), allocated: value(1), held: value(2) + value(3), goal: value(4), cycles: value(5),
		stacks: value(6)}
}

// policy decides how much memory the heap keeps.
type policy struct {
	memory    int64 // that the process may use; 0: not known
	limit     int64 // GOMEMLIMIT
	allocated int64 // a second ago
	quietFor  int   // seconds
	worked    int64 // bytes allocated in seconds that were not quiet, since memory was last given back
}

// next is called each second. It returns the value for GOGC, and whether to give memory back now.
func (p *policy) next(now usage) (percent int, free bool) {
	p.quietFor++
	if rate := now.allocated - p.allocated; rate > quietRate {
		p.quietFor = 0
		p.worked += rate
	}
	p.allocated = now.allocated
	if p.quietFor < quietSeconds || now.live >= mostHeadroom {
		percent = min(gcPercent(now.live, p.memory), mostPercentFor(now.live, min(p.memory, p.limit)))
		return max(percent, p.percentWithinLimit(now)), false
	}
	// What was live at the last collection may be garbage now that the work has ended.
	afterWork := p.worked > now.held && now.held > worthFreeing
	free = afterWork || now.held-now.live > max(worthFreeing, now.live/2)
	if free {
		p.worked = 0
	}
	return quietPercent, free
}

// percentWithinLimit returns the value of GOGC with which a large heap uses the memory that GOMEMLIMIT leaves, or 0. A
// third of that memory remains for gaps and for the runtime.
func (p *policy) percentWithinLimit(now usage) int {
	if p.limit >= p.memory || now.live < mostHeadroom {
		return 0
	}
	headroom := (p.limit - now.live - now.stacks) * 2 / 3
	return int(min(100*headroom/now.live, mostPercentWithinLimit))
}

// gcPercent returns by how many per cent a heap may grow before its garbage is collected.
func gcPercent(live, memory int64) int {
	headroom := min(mostHeadroom, memory/shareOfMemory)
	return int(min(max(100*headroom/max(live, 1), defaultPercent), mostPercent))
}

// mostPercentFor returns the highest value of GOGC that leaves few enough gaps in the memory. 0 is an unknown memory.
func mostPercentFor(live, memory int64) int {
	if memory == 0 {
		return mostPercent
	}
	return int(min(max(100*(memory/shareForGarbage)/max(live, 1), leastPercent), mostPercent))
}
