package compliance

import (
	"io"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"

	"parley/internal/storage/spool"
)

// Memory is an FS for files that are passed on after they are written, as in replays. One goroutine uses it.
type Memory struct {
	spool *spool.Spool
	files map[string]*spool.File
}

// Spool returns a directory for temporary data, and how many bytes are free there.
type Spool = func() (dir string, free uint64)

// NewMemory returns an empty Memory that keeps everything in memory.
func NewMemory() *Memory { return NewSpooled(nil) }

// NewSpooled returns an empty Memory that keeps all but a few megabytes on a disk, unless disk is nil. It must be
// closed.
func NewSpooled(disk Spool) *Memory {
	return &Memory{spool: spool.New(disk), files: map[string]*spool.File{}}
}

// Close frees the disk space.
func (m *Memory) Close() error { return m.spool.Close() }

// Contents returns readers for the files, by base name.
func (m *Memory) Contents() map[string]*io.SectionReader {
	out := make(map[string]*io.SectionReader, len(m.files))
	for name, file := range m.files {
		out[filepath.Base(name)] = file.Reader()
	}
	return out
}

// Files returns the files of a Memory without a disk, by base name.
func (m *Memory) Files() map[string][]byte {
	out := make(map[string][]byte, len(m.files))
	for n, b := range m.files {
		out[filepath.Base(n)] = b.Bytes()
	}
	return out
}

// MkdirAll implements FS.
func (m *Memory) MkdirAll(string) error { return nil }

// Create implements FS.
func (m *Memory) Create(name string) (File, error) {
	if m.files[name] != nil {
		return nil, fs.ErrExist
	}
	b := m.spool.Create()
	m.files[name] = b
	return memoryFile{b}, nil
}

// Open implements FS.
func (m *Memory) Open(name string) (io.ReadCloser, error) {
	b := m.files[name]
	if b == nil {
		return nil, fs.ErrNotExist
	}
	return io.NopCloser(b.Reader()), nil
}

// Link implements FS.
func (m *Memory) Link(old, name string) error {
	b := m.files[old]
	switch {
	case b == nil:
		return fs.ErrNotExist
	case m.files[name] != nil:
		return fs.ErrExist
	}
	m.files[name] = b
	return nil
}

// Rename implements FS.
func (m *Memory) Rename(old, name string) error {
	b := m.files[old]
	if b == nil {
		return fs.ErrNotExist
	}
	delete(m.files, old)
	m.files[name] = b
	return nil
}

// Remove implements FS.
func (m *Memory) Remove(name string) error {
	if m.files[name] == nil {
		return fs.ErrNotExist
	}
	delete(m.files, name)
	return nil
}

// SyncFile implements FS.
func (m *Memory) SyncFile(string) error { return nil }

// SyncDir implements FS.
func (m *Memory) SyncDir(string) error { return nil }

// Names implements FS.
func (m *Memory) Names(string) ([]string, error) {
	var out []string
	for _, n := range slices.Sorted(maps.Keys(m.files)) {
		out = append(out, filepath.Base(n))
	}
	return out, nil
}

type memoryFile struct{ *spool.File }

func (memoryFile) Sync() error  { return nil }
func (memoryFile) Close() error { return nil }
