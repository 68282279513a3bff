// Package released contains data directories written by released versions of parley, so that tests can open them with
// the current program.
//
// The directory for version 0.1.0 comes from node n1 in a sandbox with three nodes. The users alice and bob have posted
// in the rooms Lobby and Operations. Operations is under a legal hold, two messages of Lobby were removed and replaced,
// and the feed lyncxml has written files. Then n2 and n3 left the pool, so n1 alone is a majority. Never change the
// data of a release: each release adds its own data directory.
package released

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	_ "embed" // the archive
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
)

//go:embed testdata/0.1.0.tar.gz
var first []byte

// The content of the archive of 0.1.0.
const (
	Node   = "n1"
	Events = 61
	Chain  = "d75a9bc332dde0d7989a6886d79b0bbc770b1277b77d4d3fca498edef82364d8"
	Posts  = 24
)

// Unpack extracts the directories n1/data and compliance into dir, and returns the path of the first.
func Unpack(t testing.TB, dir string) (data string) {
	t.Helper()
	z, err := gzip.NewReader(bytes.NewReader(first))
	if err != nil {
		t.Fatal(err)
	}
	for files := tar.NewReader(z); ; {
		h, err := files.Next()
		if errors.Is(err, io.EOF) {
			return filepath.Join(dir, Node, "data")
		}
		if err != nil {
			t.Fatal(err)
		}
		name := filepath.Join(dir, filepath.FromSlash(h.Name))
		if h.FileInfo().IsDir() {
			if err := os.MkdirAll(name, 0o700); err != nil {
				t.Fatal(err)
			}
			continue
		}
		b, err := io.ReadAll(files)
		if err == nil {
			err = os.WriteFile(name, b, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}
