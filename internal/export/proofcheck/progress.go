package proofcheck

import (
	"io"
	"io/fs"
	"path"
	"strings"

	"parley/compliance/proof"
)

// progressStep is the number of bytes between two reports.
const progressStep = 1 << 20

// metered is a folder that reports how much of it was read.
type metered struct {
	fs.FS
	report                func(read, total int64)
	read, reported, total int64
}

func newMetered(folder fs.FS, files []file, report func(read, total int64)) *metered {
	m := &metered{FS: folder, report: report, total: 1}
	for _, f := range files {
		m.total += f.size * passes(f.name)
	}
	report(0, m.total)
	return m
}

// passes estimates how often the check reads a file.
func passes(name string) int64 {
	switch {
	case strings.HasPrefix(name, proof.SharedDir+"/") || path.Ext(name) == ".html":
		return 1
	case path.Base(name) == proof.FileEntries:
		return 3
	}
	return 2
}

func (m *metered) count(n int) {
	m.read += int64(n)
	if m.read-m.reported >= progressStep {
		m.reported = m.read
		m.report(min(m.read, m.total-1), m.total)
	}
}

// Open implements fs.FS.
func (m *metered) Open(name string) (fs.File, error) {
	f, err := m.FS.Open(name)
	if err != nil {
		return nil, err
	}
	if random, ok := f.(io.ReaderAt); ok { // without it, the proofs in a copy of a bucket are read into memory
		return struct {
			meteredFile
			io.ReaderAt
		}{meteredFile{f, m}, random}, nil
	}
	return meteredFile{f, m}, nil
}

// ReadDir implements fs.ReadDirFS.
func (m *metered) ReadDir(name string) ([]fs.DirEntry, error) { return fs.ReadDir(m.FS, name) }

// ReadFile implements fs.ReadFileFS, so that the limit of a zip file stays in force.
func (m *metered) ReadFile(name string) ([]byte, error) {
	content, err := fs.ReadFile(m.FS, name)
	m.count(len(content))
	return content, err
}

type meteredFile struct {
	fs.File
	folder *metered
}

func (f meteredFile) Read(p []byte) (int, error) {
	n, err := f.File.Read(p)
	f.folder.count(n)
	return n, err
}
