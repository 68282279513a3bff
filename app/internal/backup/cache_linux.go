package backup

import (
	"os"

	"golang.org/x/sys/unix"
)

// dropCache asks the kernel to forget its copy of a synced file, so that the next read comes from the disk or share.
func dropCache(f *os.File) {
	_ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) // it is only advice, which a file system may refuse
}
