package bench

import (
	"os"
	"syscall"
)

// datasync makes the content of a file durable, with only the metadata that is needed to read it.
func datasync(f *os.File) error { return syscall.Fdatasync(int(f.Fd())) }

const tmpfsMagic = 0x01021994

// fileSystem returns the kind of file system of a directory, if it matters for the results.
func fileSystem(dir string) string {
	var s syscall.Statfs_t
	if err := syscall.Statfs(dir, &s); err == nil && s.Type == tmpfsMagic {
		return "tmpfs"
	}
	return ""
}
