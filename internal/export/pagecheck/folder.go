package pagecheck

import (
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"
	"time"
)

// folder is a file system made from a list of files, which is all that a browser tells of a folder.
type folder struct {
	nodes map[string]*node
	cache *sliceCache
}

func newFolder(files []File, cache *sliceCache) *folder {
	f := &folder{nodes: map[string]*node{".": {name: "."}}, cache: cache}
	for i := range files {
		f.add(files[i].Path).file = &files[i]
	}
	return f
}

// add returns the node of a path, which it makes with its parents if necessary.
func (f *folder) add(name string) *node {
	if f.nodes[name] == nil {
		f.nodes[name] = &node{name: path.Base(name)}
		parent := f.add(path.Dir(name))
		parent.children = append(parent.children, fs.FileInfoToDirEntry(f.nodes[name]))
	}
	return f.nodes[name]
}

// Open implements fs.FS.
func (f *folder) Open(name string) (fs.File, error) {
	switch n := f.nodes[name]; {
	case !fs.ValidPath(name):
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrInvalid}
	case n == nil:
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	case n.IsDir():
		return &openDirectory{n, n.children}, nil
	default:
		return openFile{n, f.cache.open(n.file)}, nil
	}
}

// node is a file or a directory, and its own fs.FileInfo.
type node struct {
	name     string
	file     *File // nil: a directory
	children []fs.DirEntry
}

func (n *node) Name() string               { return n.name }
func (n *node) IsDir() bool                { return n.file == nil }
func (n *node) ModTime() time.Time         { return time.Time{} }
func (n *node) Sys() any                   { return nil }
func (n *node) Stat() (fs.FileInfo, error) { return n, nil }
func (n *node) Close() error               { return nil }

func (n *node) Size() int64 {
	if n.IsDir() {
		return 0
	}
	return n.file.Size
}

func (n *node) Mode() fs.FileMode {
	if n.IsDir() {
		return fs.ModeDir | 0o555
	}
	return 0o444
}

type openFile struct {
	*node
	*io.SectionReader
}

type openDirectory struct {
	*node
	unread []fs.DirEntry
}

func (d *openDirectory) Read([]byte) (int, error) {
	return 0, &fs.PathError{Op: "read", Path: d.name, Err: errIsDirectory}
}

var errIsDirectory = errors.New("is a directory")

func (d *openDirectory) ReadDir(count int) ([]fs.DirEntry, error) {
	if count > 0 && len(d.unread) == 0 {
		return nil, io.EOF
	}
	if count <= 0 || count > len(d.unread) {
		count = len(d.unread)
	}
	entries := slices.Clone(d.unread[:count])
	d.unread = d.unread[count:]
	return entries, nil
}
