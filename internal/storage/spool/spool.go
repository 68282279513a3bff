// Package spool keeps files between writing them and passing them on. The first few megabytes are in memory. The rest
// is in one temporary file without a name, so no text outlasts a crash there.
package spool

import (
	"errors"
	"fmt"
	"io"
	"os"
	"sort"
)

// inMemory is how many bytes a Spool keeps before it uses the disk.
const inMemory = 4 << 20

// Disk returns a directory for temporary data, and how many bytes are free there.
type Disk func() (dir string, free uint64)

// ErrFull says that a Spool would take more than half of what is free on its disk.
var ErrFull = errors.New("the temporary files need more than half of the free disk space; choose less, or make room")

// Spool has the contents of files. One goroutine writes them; afterwards any number may read them.
type Spool struct {
	disk   Disk
	memory int64 // bytes
	file   *os.File
	size   int64 // of file
	limit  int64
}

// New returns an empty Spool. If disk is nil, everything stays in memory.
func New(disk Disk) *Spool { return &Spool{disk: disk} }

// Close frees the disk space. The files cannot be read afterwards.
func (s *Spool) Close() error {
	if s.file == nil {
		return nil
	}
	return s.file.Close()
}

// Create returns an empty file.
func (s *Spool) Create() *File { return &File{spool: s} }

// store appends to the temporary file, and returns where p begins there.
func (s *Spool) store(p []byte) (at int64, err error) {
	if s.file == nil {
		dir, free := s.disk()
		file, err := os.CreateTemp(dir, ".parley-spool-*")
		if err != nil {
			return 0, err
		}
		if err := os.Remove(file.Name()); err != nil {
			return 0, errors.Join(err, file.Close())
		}
		s.file, s.limit = file, int64(free/2)
	}
	if s.size+int64(len(p)) > s.limit {
		return 0, ErrFull
	}
	if _, err := s.file.WriteAt(p, s.size); err != nil {
		return 0, err
	}
	at = s.size
	s.size += int64(len(p))
	return at, nil
}

// File is a file of a Spool.
type File struct {
	spool   *Spool
	head    []byte   // its start, in memory
	extents []extent // the rest
	size    int64
}

// extent is a part of a File on the disk.
type extent struct {
	start  int64 // in the File
	at     int64 // in the temporary file
	length int64
}

// Write implements io.Writer.
func (f *File) Write(p []byte) (int, error) {
	s, length := f.spool, int64(len(p))
	if s.disk == nil || len(f.extents) == 0 && s.memory+length <= inMemory {
		f.head = append(f.head, p...)
		s.memory += length
		f.size += length
		return len(p), nil
	}
	at, err := s.store(p)
	if err != nil {
		return 0, fmt.Errorf("cannot keep a temporary file: %w", err)
	}
	if last := len(f.extents) - 1; last >= 0 && f.extents[last].at+f.extents[last].length == at {
		f.extents[last].length += length
	} else {
		f.extents = append(f.extents, extent{f.size, at, length})
	}
	f.size += length
	return len(p), nil
}

// ReadAt implements io.ReaderAt.
func (f *File) ReadAt(p []byte, offset int64) (n int, err error) {
	if offset < int64(len(f.head)) {
		n = copy(p, f.head[offset:])
	}
	for n < len(p) {
		next := offset + int64(n)
		i := sort.Search(len(f.extents), func(i int) bool { return f.extents[i].start+f.extents[i].length > next })
		if i == len(f.extents) {
			return n, io.EOF
		}
		x := f.extents[i]
		length := min(int64(len(p)-n), x.start+x.length-next)
		read, err := f.spool.file.ReadAt(p[n:n+int(length)], x.at+next-x.start)
		n += read
		if err != nil {
			return n, err
		}
	}
	return n, nil
}

// Reader returns a reader for what has been written.
func (f *File) Reader() *io.SectionReader { return io.NewSectionReader(f, 0, f.size) }

// Bytes returns the content of a file of a Spool without a disk.
func (f *File) Bytes() []byte { return f.head }
