//go:build linux || darwin || freebsd

package disk

import "syscall"

// Of returns the free and total space of the file system of a directory.
func Of(dir string) (Room, error) {
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil {
		return Room{}, err
	}
	size := uint64(st.Bsize)
	noInodes := st.Files > 0 && st.Ffree == 0 // file systems without a limit report 0 for both
	return Room{Free: uint64(max(st.Bavail, 0)) * size, Total: st.Blocks * size, NoInodes: noInodes}, nil
}
