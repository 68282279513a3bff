package ediscovery

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"time"

	"parley/projections/chat"
)

// spool keeps files whose pieces alternate, in one file of the disk. That has no name, so no text outlasts a crash in it.
//
// As a file system it opens these files, and its root seems empty: a proof asks for the files that it needs.
type spool struct {
	*os.File
	size, most int64
	files      map[string][]extent
}

type extent struct{ at, length int64 }

// newSpool returns a spool in a directory that has some bytes free. It takes at most half of them.
func newSpool(dir string, free uint64) (*spool, error) {
	f, err := os.CreateTemp(dir, "parley-case-*")
	if err != nil {
		return nil, fmt.Errorf("keep the case while its page is drawn: %w", err)
	}
	if err := os.Remove(f.Name()); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return &spool{File: f, most: int64(free / 2), files: map[string][]extent{}}, nil
}

// add appends a piece to a file.
func (s *spool) add(name string, piece []byte) error {
	n := int64(len(piece))
	if s.size+n > s.most {
		return chat.Refuse(chat.CodeTooLarge, "the case needs more than %d MiB, half of what is free on the disk of this node: choose less, or make room", s.most>>20)
	}
	if _, err := s.Write(piece); err != nil {
		return fmt.Errorf("keep the case while its page is drawn: %w", err)
	}
	if all := s.files[name]; len(all) > 0 && all[len(all)-1].at+all[len(all)-1].length == s.size {
		all[len(all)-1].length += n
	} else {
		s.files[name] = append(all, extent{s.size, n})
	}
	s.size += n
	return nil
}

func (s *spool) reader(name string) *spooled {
	f, parts := &spooled{name: name}, []io.Reader{}
	for _, x := range s.files[name] {
		parts, f.size = append(parts, io.NewSectionReader(s.File, x.at, x.length)), f.size+x.length
	}
	f.Reader = io.MultiReader(parts...)
	return f
}

// Open implements fs.FS.
func (s *spool) Open(name string) (fs.File, error) {
	if s.files[name] == nil && name != "." {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	}
	return s.reader(name), nil
}

// spooled is a file of a spool, or its root. It is its own fs.FileInfo.
type spooled struct {
	io.Reader
	name string
	size int64
}

func (f *spooled) Stat() (fs.FileInfo, error)         { return f, nil }
func (f *spooled) Close() error                       { return nil }
func (f *spooled) ReadDir(int) ([]fs.DirEntry, error) { return nil, nil }
func (f *spooled) Name() string                       { return path.Base(f.name) }
func (f *spooled) Size() int64                        { return f.size }
func (f *spooled) Mode() fs.FileMode                  { return 0 }
func (f *spooled) ModTime() time.Time                 { return time.Time{} }
func (f *spooled) IsDir() bool                        { return f.name == "." }
func (f *spooled) Sys() any                           { return nil }
