package filereader

import (
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"
)

func childAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

func preferForOOMKiller() {
	_ = os.WriteFile("/proc/self/oom_score_adj", []byte("1000"), 0) // a chroot may lack /proc
}

// limitMemory lets the address space grow by that many bytes. RLIMIT_DATA would let one allocation of any size pass.
func limitMemory(growth uint64) error {
	size := uint64(2 << 30) // without /proc: what Go reserves, and the PDF library
	if status, err := os.ReadFile("/proc/self/statm"); err == nil {
		if _, err := fmt.Sscan(string(status), &size); err != nil {
			return err
		}
		size *= uint64(os.Getpagesize())
	}
	if build, ok := debug.ReadBuildInfo(); ok &&
		slices.Contains(build.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		growth *= 4 // for the shadow memory of the race detector
	}
	return lowerLimit(unix.RLIMIT_AS, size+growth)
}
