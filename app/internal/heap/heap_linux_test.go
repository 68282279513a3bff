package heap

import (
	"bytes"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/sys/unix"
)

func TestLimitsOfControlGroups(t *testing.T) {
	for want, files := range map[int64]map[string]string{
		1000: {},
		700:  {"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": "700\n"},
		500: {"proc/self/cgroup": "0::/system.slice/parley.service\n", "sys/fs/cgroup/system.slice/memory.max": "500\n",
			"sys/fs/cgroup/system.slice/parley.service/memory.max": "max\n"},
		300: {"proc/self/cgroup": "4:memory:/docker/1\n", "sys/fs/cgroup/memory/memory.limit_in_bytes": "300\n"},
	} {
		root := fstest.MapFS{}
		for name, text := range files {
			root[name] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := limited(1000, root); got != want {
			t.Errorf("%v: %d, want %d", files, got, want)
		}
	}
}

func TestAdvisedHeapTakesNoMemory(t *testing.T) {
	peakMiB := func() int64 {
		var usage unix.Rusage
		if err := unix.Getrusage(unix.RUSAGE_SELF, &usage); err != nil {
			t.Fatal(err)
		}
		return int64(usage.Maxrss) >> 10
	}
	before := peakMiB()
	used := bytes.Repeat([]byte{1}, 32<<20) // the end of the heap, where the next large object begins
	runtime.KeepAlive(used)
	runtime.GC()
	if adviseHeap(512<<20).size == 0 {
		t.Skip("this system gives no huge pages")
	}
	if grown := peakMiB() - before; grown > 200 {
		t.Errorf("the process has grown by %d MiB", grown)
	}
}

// flagsAt returns the flags of the mapping that contains an address.
func flagsAt(t *testing.T, address uintptr) []string {
	mappings, err := os.ReadFile("/proc/self/smaps")
	if err != nil {
		t.Skip(err)
	}
	contains := false
	for line := range strings.Lines(string(mappings)) {
		var from, to uintptr
		if _, err := fmt.Sscanf(line, "%x-%x ", &from, &to); err == nil {
			contains = from <= address && address < to
		} else if flags, ok := strings.CutPrefix(line, "VmFlags:"); ok && contains {
			return strings.Fields(flags)
		}
	}
	return nil
}

func TestHugePagesAreSwitchedOffAndOn(t *testing.T) {
	pages := adviseHeap(64 << 20)
	if pages.size == 0 {
		t.Skip("this system gives no huge pages")
	}
	for _, on := range []bool{true, false, false, true} {
		pages.use(on)
		if flags := flagsAt(t, pages.start); slices.Contains(flags, "hg") != on {
			t.Errorf("after use(%v), the heap has the flags %v", on, flags)
		}
	}
}
