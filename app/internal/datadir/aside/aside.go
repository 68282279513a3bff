// Package aside empties a directory without deleting anything: it moves the entries into a subdirectory. That needs
// neither space nor time, and works for a mount point, which cannot be renamed.
package aside

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"parley/internal/base/durable"
	"parley/internal/storage/destination"
)

const (
	copyPrefix = "set-aside-"
	timeLayout = "20060102-150405"

	// unfinished receives the entries, and gets its final name when it has all of them.
	unfinished = ".setting-aside"
)

// Move moves the entries of dir into a new subdirectory, set-aside-TIME, and returns its path. Ignored entries,
// archives and the entries named in keep stay. If there is nothing to move, the path is empty. An interrupted move is
// completed. The caller makes sure that no process uses the directory.
func Move(dir string, now time.Time, keep ...string) (string, error) {
	names, err := Contents(dir)
	if err != nil {
		return "", err
	}
	names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(keep, name) })
	if len(names) == 0 && !Interrupted(dir) {
		return "", nil
	}
	target, err := move(dir, names, now)
	if err != nil {
		return "", fmt.Errorf("set the contents of %s aside: %w", dir, err)
	}
	return target, nil
}

func move(dir string, names []string, now time.Time) (string, error) {
	root, err := os.OpenRoot(dir) // root may work in a directory of the server's user, so no link may lead out of it
	if err != nil {
		return "", err
	}
	defer root.Close()
	work := filepath.Join(dir, unfinished)
	if err := makeWorkDir(root); err != nil {
		return "", err
	}
	for _, name := range names {
		to := filepath.Join(work, name)
		if exists(to) { // a rename would replace it
			return "", fmt.Errorf("an interrupted command has already moved another %s to %s; "+
				"rename that directory, and repeat the command", name, work)
		}
		if err := root.Rename(name, filepath.Join(unfinished, name)); err != nil {
			return "", err
		}
	}
	if err := errors.Join(durable.Sync(work), durable.Sync(dir)); err != nil {
		return "", err
	}
	target := freeName(dir, now)
	if err := os.Rename(work, target); err != nil {
		return "", err
	}
	return target, durable.Sync(dir)
}

// makeWorkDir gives the subdirectory the owner of dir, so that the server's user can read a copy that root has made.
func makeWorkDir(dir *os.Root) error {
	if err := dir.MkdirAll(unfinished, 0o700); err != nil {
		return err
	}
	if err := durable.Sync(dir.Name()); err != nil {
		return err
	}
	info, err := dir.Stat(".")
	if err != nil {
		return err
	}
	owner, known := info.Sys().(*syscall.Stat_t)
	if !known || os.Geteuid() != 0 {
		return nil
	}
	return dir.Lchown(unfinished, int(owner.Uid), int(owner.Gid))
}

func freeName(dir string, now time.Time) string {
	base := filepath.Join(dir, copyPrefix+now.UTC().Format(timeLayout))
	name := base
	for n := 2; exists(name); n++ {
		name = fmt.Sprintf("%s-%d", base, n)
	}
	return name
}

func exists(name string) bool {
	_, err := os.Lstat(name)
	return err == nil
}

// Interrupted reports whether a move has begun in dir and not ended. No node may start on such a directory.
func Interrupted(dir string) bool {
	return exists(filepath.Join(dir, unfinished))
}

// Contents returns the names in dir that Move would set aside. A directory without contents counts as empty.
func Contents(dir string) ([]string, error) {
	names, err := list(dir)
	return slices.DeleteFunc(names, func(name string) bool {
		return Ignored(dir, name) || name == unfinished || slices.Contains(stages, name) ||
			hasArchive(filepath.Join(dir, name))
	}), err
}

// hasArchive reports whether a feed writes into a directory, or into one of its subdirectories. An archive must not
// become part of a copy, because the operator is told to delete that.
func hasArchive(dir string) bool {
	names, _ := list(dir) // a file has none
	return slices.ContainsFunc(names, func(name string) bool {
		return name == destination.MarkName || exists(filepath.Join(dir, name, destination.MarkName))
	})
}

// Copies returns the paths of the copies that were set aside in dir, the oldest first.
func Copies(dir string) ([]string, error) {
	names, err := list(dir)
	var paths []string
	for _, name := range names {
		if IsCopy(name) {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return paths, err
}

// IsCopy reports whether an entry of a directory has contents that were set aside.
func IsCopy(name string) bool { return strings.HasPrefix(name, copyPrefix) }

// list returns the sorted names in dir, or none if dir does not exist.
func list(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var names []string
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names, err
}
