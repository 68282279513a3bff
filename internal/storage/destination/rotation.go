package destination

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// A script may move or remove its directory between two runs, and the mark with it. That differs from a share that is
// not mounted in what surrounds the directory: the parent is still the same directory, on the same mount.

// Anchor identifies the parent of a directory and the mount that has the directory. It is empty if that is not known,
// as for a bucket.
func (p Place) Anchor() string {
	dir, ok := p.resolved()
	if !ok {
		return ""
	}
	parent, ok := statOf(filepath.Dir(dir))
	if !ok {
		return ""
	}
	return fmt.Sprintf("%d:%s", parent.Ino, mountOf(dir))
}

// clockSlack is how far the clock of a file system may be behind that of the pool.
const clockSlack = time.Hour

// Rotated reports whether a directory without a mark was moved or removed from a file system that is still there.
// anchor is the result of Anchor at its last use. If that is not known, the moved directory must be beside it, and
// must have changed at the time of that use: an older one may be on the disk below a share that is not mounted.
func (p Place) Rotated(anchor string, used time.Time) bool {
	dir, ok := p.resolved()
	if !ok || mountOf(dir) == dir { // a mount point cannot be moved
		return false
	}
	if anchor != "" {
		return anchor == p.Anchor()
	}
	siblings, _ := os.ReadDir(filepath.Dir(dir)) // what cannot be read shows nothing
	for _, sibling := range siblings {
		moved := filepath.Join(filepath.Dir(dir), sibling.Name())
		if !sibling.IsDir() || !strings.HasPrefix(moved, dir) || mountOf(moved) == moved {
			continue
		}
		if info, err := sibling.Info(); err != nil || used.Sub(info.ModTime()) > clockSlack {
			continue
		}
		if _, err := os.Stat(filepath.Join(moved, MarkName)); err == nil {
			return true
		}
	}
	return false
}

// resolved returns the directory without symbolic links. Its parent must exist.
func (p Place) resolved() (dir string, ok bool) {
	if p.Bucket != nil {
		return "", false
	}
	if _, err := os.Lstat(p.Dir); !errors.Is(err, fs.ErrNotExist) {
		dir, err = filepath.EvalSymlinks(p.Dir)
		return dir, err == nil
	}
	parent, err := filepath.EvalSymlinks(filepath.Dir(p.String()))
	return filepath.Join(parent, filepath.Base(p.Dir)), err == nil
}

func statOf(name string) (stat *syscall.Stat_t, ok bool) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, false
	}
	stat, ok = info.Sys().(*syscall.Stat_t)
	return stat, ok
}

// mountOf returns the mount point at or above a path.
func mountOf(name string) string {
	mounts, _ := os.ReadFile("/proc/self/mountinfo") // only Linux has it
	for name != filepath.Dir(name) && !isMountPoint(name, string(mounts)) {
		name = filepath.Dir(name)
	}
	return name
}

var mountEscapes = strings.NewReplacer(" ", `\040`, "\t", `\011`, "\n", `\012`, `\`, `\134`)

// isMountPoint goes by the table of mounts if there is one, because a bind mount has the device of its source.
func isMountPoint(dir, mountinfo string) bool {
	if mountinfo == "" {
		own, exists := statOf(dir)
		parent, ok := statOf(filepath.Dir(dir))
		return exists && ok && own.Dev != parent.Dev
	}
	const mountPointField = 4
	escaped := mountEscapes.Replace(dir)
	for line := range strings.Lines(mountinfo) {
		if fields := strings.Fields(line); len(fields) > mountPointField && fields[mountPointField] == escaped {
			return true
		}
	}
	return false
}
