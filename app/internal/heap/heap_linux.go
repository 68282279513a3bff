package heap

import (
	"io/fs"
	"os"
	"path"
	"strconv"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

// usableMemory returns the bytes of the machine's memory, or fewer if a control group limits the process; 0 if unknown.
func usableMemory() int64 {
	var machine unix.Sysinfo_t
	if unix.Sysinfo(&machine) != nil {
		return 0
	}
	return limited(int64(machine.Totalram)*int64(machine.Unit), os.DirFS("/"))
}

// limited returns memory, or the lowest limit of the process's control group and those above it.
func limited(memory int64, root fs.FS) int64 {
	lower := func(file string) {
		text, _ := fs.ReadFile(root, file) // without the file there is no such limit, as with the text "max"
		if limit, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil {
			memory = min(memory, limit)
		}
	}
	groups, _ := fs.ReadFile(root, "proc/self/cgroup")
	for line := range strings.Lines(string(groups)) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		_, group, _ := strings.Cut(rest, ":")
		for group = path.Clean("/" + group); ; group = path.Dir(group) {
			lower(path.Join("sys/fs/cgroup", group, "memory.max"))
			lower(path.Join("sys/fs/cgroup", group, "memory.high"))
			lower(path.Join("sys/fs/cgroup/memory", group, "memory.limit_in_bytes")) // version 1
			if group == "/" {
				break
			}
		}
	}
	return memory
}

// adviseHeap makes the heap grow by addresses that are never touched, and so take no memory, and marks them with
// MADV_HUGEPAGE. Go reuses them for all later objects, and the mark stays.
func adviseHeap(size int) hugePages {
	var addresses unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_AS, &addresses) != nil || addresses.Cur != unix.RLIM_INFINITY {
		return hugePages{}
	}
	// Go would end the program if the system refused the addresses, as it does on a machine with less memory.
	for ; size >= 64<<20; size /= 2 {
		trial, err := unix.Mmap(-1, 0, size+size/4, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON)
		if err == nil && unix.Munmap(trial) == nil {
			memory := allocateUnwritten(size)
			if unix.Madvise(memory, unix.MADV_HUGEPAGE) != nil {
				break
			}
			start := uintptr(unsafe.Pointer(unsafe.SliceData(memory))) // #nosec G103 -- only for madvise
			return hugePages{start: start, size: uintptr(size)}
		}
	}
	return hugePages{}
}

// advise changes the mark of the addresses, and reports whether it did. Go never unmaps a part of its heap.
func (h *hugePages) advise(huge bool) bool {
	advice := unix.MADV_NOHUGEPAGE
	if huge {
		advice = unix.MADV_HUGEPAGE
	}
	_, _, errno := unix.Syscall(unix.SYS_MADVISE, h.start, h.size, uintptr(advice))
	return errno == 0
}

// allocateUnwritten returns memory of the heap that was not written. With make, Go would fill all of it with zeros if a
// single page had been used before. It does not do that for a strings.Builder.
func allocateUnwritten(size int) []byte {
	var text strings.Builder
	text.Grow(size)
	text.WriteByte(0)
	return unsafe.Slice(unsafe.StringData(text.String()), size) // #nosec G103 -- only its addresses are used
}
