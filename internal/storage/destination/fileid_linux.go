package destination

import (
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// identify leaves out what a file system may make up on each machine.
func identify(f *os.File) (id fileID) {
	var system unix.Statfs_t
	var stat unix.Statx_t
	const wanted = unix.STATX_INO | unix.STATX_BTIME
	fd := int(f.Fd())
	if unix.Fstatfs(fd, &system) != nil || unix.Statx(fd, "", unix.AT_EMPTY_PATH, wanted, &stat) != nil {
		return fileID{}
	}
	if stat.Mask&unix.STATX_BTIME != 0 {
		id.Born = time.Unix(stat.Btime.Sec, int64(stat.Btime.Nsec)).UnixMicro()
	}
	switch uint32(system.Type) {
	case unix.FUSE_SUPER_MAGIC, unix.V9FS_MAGIC:
		return fileID{}
	case unix.CIFS_SUPER_MAGIC, unix.SMB2_SUPER_MAGIC: // see the mount option noserverino
	default:
		id.Inode = stat.Ino
	}
	return id
}
