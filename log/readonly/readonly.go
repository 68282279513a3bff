// Package readonly lets the key-value store Pebble open the log of a stopped node without changing the log's directory
// on disk. Pebble's own read-only mode still creates a lock file.
package readonly

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"
)

var (
	// Err is the error of operations that would change the store.
	Err = errors.New("the log is open for reading only")
	// ErrInUse says that a running node has the store open.
	ErrInUse = errors.New("the log is in use")
)

// FS is a file system for Pebble that refuses all changes.
type FS struct{ vfs.FS }

func refuse(op, name string) error { return fmt.Errorf("%s %s: %w", op, name, Err) }

func (FS) Create(name string, _ vfs.DiskWriteCategory) (vfs.File, error) {
	return nil, refuse("create", name)
}

func (FS) Link(_, name string) error { return refuse("link", name) }

func (FS) OpenReadWrite(name string, _ vfs.DiskWriteCategory, _ ...vfs.OpenOption) (vfs.File, error) {
	return nil, refuse("write", name)
}

func (FS) Remove(name string) error    { return refuse("remove", name) }
func (FS) RemoveAll(name string) error { return refuse("remove", name) }
func (FS) Rename(_, name string) error { return refuse("rename", name) }

func (FS) ReuseForWrite(_, name string, _ vfs.DiskWriteCategory) (vfs.File, error) {
	return nil, refuse("reuse", name)
}

func (FS) MkdirAll(name string, _ os.FileMode) error { return refuse("mkdir", name) }

// Lock checks whether a running node holds the lock, without writing to the file.
func (f FS) Lock(name string) (io.Closer, error) {
	if vfs.Root(f.FS) != vfs.Default {
		return nopCloser{}, nil
	}
	return probeLock(name)
}

// Unwrap implements vfs.FS.
func (f FS) Unwrap() vfs.FS { return f.FS }

type nopCloser struct{}

func (nopCloser) Close() error { return nil }
