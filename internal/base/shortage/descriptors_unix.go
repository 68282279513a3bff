//go:build unix

package shortage

import (
	"errors"
	"math"
	"os"
	"runtime"
	"syscall"
)

// DescriptorLimit returns how many file descriptors this process may have open.
func DescriptorLimit() (int, error) {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return 0, err
	}
	return int(min(limit.Cur, math.MaxInt32)), nil
}

// OpenDescriptors returns how many file descriptors this process has open. Counting needs a descriptor, so it fails
// if none is free.
func OpenDescriptors() (int, error) {
	if runtime.GOOS != "linux" {
		return 0, errors.ErrUnsupported
	}
	dir, err := os.Open("/proc/self/fd")
	if err != nil {
		return 0, err
	}
	if info, err := dir.Stat(); err == nil && info.Size() > 0 { // since Linux 6.2 the size is the count
		return int(info.Size()) - 1, dir.Close()
	}
	names, err := dir.Readdirnames(0)
	return len(names) - 1, errors.Join(err, dir.Close())
}
