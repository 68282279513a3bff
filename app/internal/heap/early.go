package heap

import (
	"context"
	"os"
	"runtime"
	"sync"
	"time"

	"parley/internal/base/wait"
)

// Go begins a collection when 70 per cent of the headroom or more are used, and marks with a quarter of the processors
// and with those that are idle. With a large heap and little headroom, the rest is used up before the marking ends.
// Then all goroutines have to help, and posts wait for seconds. So a node begins such a collection earlier, and
// holds back its feeds and snapshots meanwhile.
const (
	earlyFrom  = 55 // per cent of the headroom
	earlyUntil = 68 // later, Go may have begun a collection already
)

const (
	largeHeapCheck = 50 * time.Millisecond
	smallHeapCheck = time.Second
)

// The collector needs no help while the heap is calm: its headroom would last for calmFor at the present rate.
const (
	calmFor   = 8 * time.Second
	calmBurst = 10 // per cent of the headroom may be used at once
	calmUntil = 95 // per cent of a tight headroom
)

// KeepCollectionsSmooth keeps the garbage collection of a large heap from delaying posts, until ctx ends. It returns at
// once if the environment has GOGC.
func KeepCollectionsSmooth(ctx context.Context) {
	if os.Getenv("GOGC") != "" {
		return
	}
	var cycle cycleWatch
	var holds holdLimit
	for pause := smallHeapCheck; wait.Sleep(ctx, pause) == nil; {
		now := readUsage()
		if now.live < mostHeadroom {
			pause = smallHeapCheck
			continue
		}
		pause = largeHeapCheck
		collect, spare := cycle.next(now, time.Now())
		if collect {
			go holds.run(runtime.GC)
		}
		if spare > 0 {
			grantAssistCredit(now.live, spare)
		}
	}
}

// holdLimit leaves a fifth of the time to background work, even if one collection follows another.
type holdLimit struct {
	mu        sync.Mutex
	notBefore time.Time
}

// run calls collect. It holds background work meanwhile, unless the last hold has ended too recently.
func (h *holdLimit) run(collect func()) {
	const heldPerFree = 4
	h.mu.Lock()
	defer h.mu.Unlock()
	began := time.Now()
	if began.Before(h.notBefore) {
		collect()
		return
	}
	wait.HoldBackgroundWork(collect)
	h.notBefore = time.Now().Add(time.Since(began) / heldPerFree)
}

// cycleWatch follows how much a large heap allocates between two collections.
type cycleWatch struct {
	cycles    int64 // that had ended at the last call
	allocated int64 // when the last of them was noticed
	begun     bool  // the next one, early

	// The rate of allocations is measured from the later of these two moments.
	measuredFrom time.Time
	usedBefore   int64 // per cent of the headroom
}

// next reports whether to begin a collection now. spare is the headroom that remains, or 0 if the collector may need
// the help of all goroutines.
func (w *cycleWatch) next(now usage, at time.Time) (collect bool, spare int64) {
	if now.cycles != w.cycles {
		*w = cycleWatch{cycles: now.cycles, allocated: now.allocated, measuredFrom: at}
	}
	headroom := now.goal - now.live
	if headroom <= 0 {
		return false, 0
	}
	used := 100 * (now.allocated - w.allocated) / headroom
	isTight := headroom <= now.live/2
	if collect = !w.begun && isTight && used >= earlyFrom && used < earlyUntil; collect {
		w.begun, w.measuredFrom, w.usedBefore = true, at, used
	}
	calmUse := w.usedBefore + calmBurst + int64(100*at.Sub(w.measuredFrom)/calmFor)
	// Go begins the collection of a calm heap just before the end of its headroom, unless that was done early.
	if used > min(calmUse, 100) || isTight && used > calmUntil {
		return collect, 0
	}
	return collect, headroom * (100 - min(used, calmUntil)) / 100
}
