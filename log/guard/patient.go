package guard

import (
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/base/shortage"
)

const (
	// descriptorWait is how long opening a file waits for a free descriptor. It is below the default of
	// raft.store_deadline, so that a node which ends names the shortage and not a hanging disk.
	descriptorWait = 8 * time.Second
	descriptorPoll = 10 * time.Millisecond
)

// Patient returns a file system that waits for a while if no file descriptor is free. A store of Pebble cannot go on
// after it has failed to open a file for writing, and a burst of connections should not end the node.
func Patient(fs vfs.FS) vfs.FS { return patient{fs} }

type patient struct{ vfs.FS }

func awaitDescriptor[T any](open func() (T, error)) (T, error) {
	deadline := time.Now().Add(descriptorWait)
	for {
		opened, err := open()
		if !shortage.OfDescriptors(err) || time.Now().After(deadline) {
			return opened, err
		}
		time.Sleep(descriptorPoll)
	}
}

func (p patient) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return awaitDescriptor(func() (vfs.File, error) { return p.FS.Create(name, category) })
}

func (p patient) Open(name string, options ...vfs.OpenOption) (vfs.File, error) {
	return awaitDescriptor(func() (vfs.File, error) { return p.FS.Open(name, options...) })
}

func (p patient) OpenReadWrite(
	name string, category vfs.DiskWriteCategory, options ...vfs.OpenOption,
) (vfs.File, error) {
	return awaitDescriptor(func() (vfs.File, error) { return p.FS.OpenReadWrite(name, category, options...) })
}

func (p patient) OpenDir(name string) (vfs.File, error) {
	return awaitDescriptor(func() (vfs.File, error) { return p.FS.OpenDir(name) })
}

func (p patient) List(dir string) ([]string, error) {
	return awaitDescriptor(func() ([]string, error) { return p.FS.List(dir) })
}

// ReuseForWrite renames the file and then opens it, so only the second step is repeated.
func (p patient) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := p.FS.ReuseForWrite(from, to, category)
	if shortage.OfDescriptors(err) {
		return p.OpenReadWrite(to, category)
	}
	return file, err
}

func (p patient) Unwrap() vfs.FS { return p.FS }
