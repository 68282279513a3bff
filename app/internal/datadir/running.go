package datadir

import (
	"os"
	"path/filepath"
	"syscall"
)

// Running reports whether another process has the log of a data directory open. pid is 0 if that process is in another
// PID namespace. A process that has the log open itself must not call Running, because it would lose its lock.
func Running(dir string) (pid int, running bool) {
	f, err := os.Open(filepath.Join(dir, Log, "LOCK"))
	if err != nil {
		return 0, false
	}
	defer f.Close()
	lock := syscall.Flock_t{Type: syscall.F_WRLCK}
	if syscall.FcntlFlock(f.Fd(), syscall.F_GETLK, &lock) != nil || lock.Type == syscall.F_UNLCK {
		return 0, false
	}
	return int(lock.Pid), true
}

// OwnerID returns the id of the user who owns a directory.
func OwnerID(dir string) (uid int, ok bool) {
	info, err := os.Stat(dir)
	if err != nil {
		return 0, false
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return 0, false
	}
	return int(stat.Uid), true
}
