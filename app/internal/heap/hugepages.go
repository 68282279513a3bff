package heap

import (
	"math"
	"os"
	"runtime/debug"
	"strings"
)

// largestHeap is the part of the heap that gets huge pages. It holds a node of the largest pool.
const largestHeap = 3 << 30

// hugePages is the part of the heap for which huge pages were asked. It holds no pointer, so Go reuses the addresses.
type hugePages struct {
	start, size uintptr // size 0: there is none
	off         bool
}

// use switches the huge pages on or off.
func (h *hugePages) use(on bool) {
	if h.size > 0 && h.off == on && h.advise(on) {
		h.off = !on
	}
}

// askForHugePages asks Linux for pages of 2 MiB where it gives them only on request. A node follows pointers all over
// its state. With small pages nearly each of them needs a lookup in the page tables, which is especially slow in a
// virtual machine. GODEBUG=disablethp=1 switches it off, as it does for Go itself.
func askForHugePages(memory int64) hugePages {
	mode, _ := os.ReadFile("/sys/kernel/mm/transparent_hugepage/enabled") // other systems lack these files
	overcommit, _ := os.ReadFile("/proc/sys/vm/overcommit_memory")
	if !mayAsk(string(mode), string(overcommit), os.Getenv("GODEBUG")) {
		return hugePages{}
	}
	defer debug.FreeOSMemory()
	return adviseHeap(int(min(largestHeap, memory, math.MaxInt/4)))
}

func mayAsk(mode, overcommit, godebug string) bool {
	const strict = "2" // even unused addresses count as memory then
	return strings.Contains(mode, "[madvise]") && strings.TrimSpace(overcommit) != strict &&
		!strings.Contains(godebug, "disablethp=1")
}
