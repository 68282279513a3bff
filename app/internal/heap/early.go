package heap

import (
	"context"
	"os"
	"runtime"
	"time"

	"parley/internal/base/wait"
)

// Go begins a collection when 70 per cent of the headroom or more are used, and marks with a quarter of the processors.
// With a large heap and little headroom, the rest is used up before the marking ends. Then all goroutines have to help,
// and posts wait for seconds. So a node begins such a collection earlier, and with more threads.
const (
	earlyFrom  = 55 // per cent of the headroom
	earlyUntil = 68 // later, Go may have begun a collection already
	earlyCheck = 200 * time.Millisecond

	// markingThreads is the value of GOMAXPROCS at which Go dedicates two threads to the marking. With few processors,
	// the system then shares them between the marking and the requests, which Go would do only every 10 ms.
	markingThreads = 8
)

// CollectEarly collects the garbage of a large heap with little headroom, until ctx ends. It returns at once if the
// environment has GOGC. It raises GOMAXPROCS at times, so call it only after the node has derived its limits from that.
func CollectEarly(ctx context.Context) {
	if os.Getenv("GOGC") != "" {
		return
	}
	var cycle cycleWatch
	for range wait.Ticks(ctx, earlyCheck) {
		if cycle.isTimeToCollect(readUsage()) {
			collectWithMoreThreads()
		}
	}
}

// cycleWatch follows how much is allocated between two collections.
type cycleWatch struct {
	cycles    int64 // that had ended at the last call
	allocated int64 // when the last of them was noticed
}

func (w *cycleWatch) isTimeToCollect(now usage) bool {
	if now.cycles != w.cycles {
		w.cycles, w.allocated = now.cycles, now.allocated
	}
	headroom := now.goal - now.live
	if now.live < mostHeadroom || headroom <= 0 || headroom > now.live/2 {
		return false
	}
	used := 100 * (now.allocated - w.allocated) / headroom
	return used >= earlyFrom && used < earlyUntil
}

func collectWithMoreThreads() {
	// With fewer threads than processors there is a quota, which more threads would use up in bursts.
	threads := runtime.GOMAXPROCS(0)
	if os.Getenv("GOMAXPROCS") == "" && threads == runtime.NumCPU() && threads < markingThreads {
		runtime.GOMAXPROCS(markingThreads)
		defer runtime.SetDefaultGOMAXPROCS()
	}
	runtime.GC()
}
