package aside

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"parley/internal/base/durable"
)

// New contents replace the old ones in the steps Incoming, Commit, MakeRoom and Install. They wait in a subdirectory
// whose name says how far the replacement has come, so that the steps after Commit can be repeated after a crash.
const (
	incoming   = ".incoming"   // is being written; the old contents are untouched
	committed  = ".committed"  // is complete; the old contents are being set aside
	installing = ".installing" // is being moved into the directory
)

var stages = []string{incoming, committed, installing}

// Incoming returns the path at which the caller builds the new contents of dir.
func Incoming(dir string) string { return filepath.Join(dir, incoming) }

// Unused returns the paths in dir that contain data, but that a running node never touches: the copies that were set
// aside, preparations, and the new contents of a replacement that was killed before its commit.
func Unused(dir string) ([]string, error) {
	names, err := list(dir)
	var paths []string
	for _, name := range names {
		if path := filepath.Join(dir, name); IsCopy(name) || IsPrepared(path) || name == incoming {
			paths = append(paths, path)
		}
	}
	return paths, err
}

// Discard removes new contents that were not installed.
func Discard(dir string) (err error) {
	for _, stage := range stages {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, stage)))
	}
	return err
}

// Commit declares the new contents complete. The caller has synced them.
func Commit(dir string) error { return advance(dir, incoming, committed) }

// MakeRoom is Move for a directory with committed contents.
func MakeRoom(dir string, now time.Time, keep ...string) error {
	if !exists(filepath.Join(dir, committed)) {
		return nil
	}
	if _, err := Move(dir, now, keep...); err != nil {
		return err
	}
	return advance(dir, committed, installing)
}

// Install moves the new contents into dir. The entries named in last arrive when all others are on the disk.
func Install(dir string, last ...string) error {
	from := filepath.Join(dir, installing)
	names, err := list(from)
	if err != nil {
		return err
	}
	var early, late []string
	for _, name := range names {
		if slices.Contains(last, name) {
			late = append(late, name)
		} else {
			early = append(early, name)
		}
	}
	for _, group := range [][]string{early, late} {
		for _, name := range group {
			to := filepath.Join(dir, name)
			if exists(to) { // a rename would replace it
				return fmt.Errorf("%s has appeared since the old files were set aside; "+
					"rename it, and repeat the command", to)
			}
			if err := os.Rename(filepath.Join(from, name), to); err != nil {
				return err
			}
		}
		if err := durable.Sync(dir); err != nil {
			return err
		}
	}
	if err := os.Remove(from); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Replacing reports whether dir has committed contents that are not installed yet. No node may start on it.
func Replacing(dir string) bool {
	waiting, _ := list(filepath.Join(dir, installing)) // a node cannot start on what it cannot read either
	return len(waiting) > 0 || exists(filepath.Join(dir, committed))
}

func advance(dir, from, to string) error {
	if !exists(filepath.Join(dir, from)) {
		return nil
	}
	if err := os.Rename(filepath.Join(dir, from), filepath.Join(dir, to)); err != nil {
		return err
	}
	return durable.Sync(dir)
}
