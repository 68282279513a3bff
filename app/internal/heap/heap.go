// Package heap sets up the memory of a process that runs a node.
package heap

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"parley/internal/base/wait"
)

// Go collects garbage when the heap has doubled. For a small heap that is so often that it takes a fifth of a node's
// processor time. So a small heap may grow further, within these limits.
const (
	mostHeadroom   = 512 << 20
	shareOfMemory  = 16 // the headroom is at most this part of the memory that the process may use
	defaultPercent = 100
	mostPercent    = 400
)

// Tune asks for huge pages, and adapts how often garbage is collected until ctx ends. Call it once, before the node is
// opened. If the environment has GOGC, that stays in effect.
func Tune(ctx context.Context) {
	memory := usableMemory()
	askForHugePages(min(memory, debug.SetMemoryLimit(-1)))
	if os.Getenv("GOGC") != "" {
		return
	}
	go func() {
		live, now := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}, defaultPercent
		for range wait.Ticks(ctx, time.Second) {
			metrics.Read(live)
			if percent := gcPercent(int64(live[0].Value.Uint64()), memory); percent != now {
				now = percent
				debug.SetGCPercent(percent)
			}
		}
	}()
}

// gcPercent returns by how many per cent a heap may grow before its garbage is collected.
func gcPercent(live, memory int64) int {
	headroom := min(mostHeadroom, memory/shareOfMemory)
	return int(min(max(100*headroom/max(live, 1), defaultPercent), mostPercent))
}
