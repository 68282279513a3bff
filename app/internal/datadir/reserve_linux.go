package datadir

import (
	"io/fs"
	"os"
	"syscall"
)

// allocate gives a file disk space without writing to it. Not all file systems support that.
func allocate(f *os.File, size int64) error { return syscall.Fallocate(int(f.Fd()), 0, 0, size) }

// allocated returns how much disk space a file holds. A copy of the reserve may be a sparse file, which holds none.
func allocated(info fs.FileInfo) int64 {
	const blockSize = 512
	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		return min(info.Size(), stat.Blocks*blockSize)
	}
	return info.Size()
}
