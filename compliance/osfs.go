package compliance

import (
	"errors"
	"io"
	"os"

	"parley/internal/base/durable"
)

// OS is the operating system's file system.
type OS struct{}

// MkdirAll implements FS. Directories can be read by the group, not by everyone.
func (OS) MkdirAll(dir string) error { return durable.MkdirAll(dir, 0o750) }

// Create implements FS.
func (OS) Create(name string) (File, error) {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o640)
	if err != nil {
		return nil, err
	}
	return f, nil
}

// Open implements FS.
func (OS) Open(name string) (io.ReadCloser, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	return f, nil
}

// Link implements FS.
func (OS) Link(old, name string) error { return os.Link(old, name) }

// Rename implements FS.
func (OS) Rename(old, name string) error { return os.Rename(old, name) }

// Remove implements FS.
func (OS) Remove(name string) error { return os.Remove(name) }

// SyncFile implements FS.
func (OS) SyncFile(name string) error { return durable.Sync(name) }

// SyncDir implements FS.
func (OS) SyncDir(dir string) error { return durable.Sync(dir) }

// Names implements FS.
func (OS) Names(dir string) ([]string, error) {
	d, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	names, err := d.Readdirnames(-1)
	return names, errors.Join(err, d.Close())
}
