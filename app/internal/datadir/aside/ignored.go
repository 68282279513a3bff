package aside

import (
	"os"
	"path/filepath"
)

const (
	// PreparedFile exists in a preparation, which has the parts of a data directory but is no node's.
	PreparedFile = "PREPARED"
	// timerDir is where the package's timer prepares. systemd makes it, so it is empty until a run has begun.
	timerDir = "prepared"
	// lostAndFound belongs to the file system whose mount point the directory is.
	lostAndFound = "lost+found"
)

// IsPrepared reports whether a directory is that of `parley backup restore --prepare`.
func IsPrepared(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, PreparedFile))
	return err == nil
}

// Ignored reports whether an entry of dir only shares the disk with a node: a copy that was set aside, a preparation,
// or lost+found. A directory with nothing else counts as empty, and no command moves, removes or takes such an entry.
func Ignored(dir, name string) bool {
	return IsCopy(name) || name == lostAndFound || name == timerDir || IsPrepared(filepath.Join(dir, name))
}
