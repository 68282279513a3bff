// Package released contains what released versions of parley have stored, so that tests can open it with
// the current program.
//
// The directory for version 0.1.0 comes from node n1 in a sandbox with three nodes. The users alice and bob have posted
// in the rooms Lobby and Operations. Operations is under a legal hold, two messages of Lobby were removed and replaced,
// and the feed lyncxml has written files. Then n2 and n3 left the pool, so n1 alone is a majority. UnpackAll has
// one of everything for each release, as store.sh wrote it. Never change the data of a release: each one adds its
// own.
package released

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"embed"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/klauspost/compress/zstd"
)

//go:embed testdata
var testdata embed.FS

// Versions are the releases, for UnpackAll.
var Versions = []string{"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0"}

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
	unpack(t, "0.1.0", dir)
	return filepath.Join(dir, Node, "data")
}

// UnpackAll extracts what store.sh wrote with a version into a new directory, and returns its path.
func UnpackAll(t testing.TB, version string) string {
	t.Helper()
	dir := t.TempDir()
	unpack(t, "all-"+version, dir)
	return dir
}

// open returns the content of a compressed file in testdata. name lacks the extension .zst or .gz.
func open(t testing.TB, name string) io.Reader {
	t.Helper()
	if packed, err := testdata.ReadFile("testdata/" + name + ".gz"); err == nil {
		content, err := gzip.NewReader(bytes.NewReader(packed))
		if err != nil {
			t.Fatal(err)
		}
		return content
	}
	packed, err := testdata.ReadFile("testdata/" + name + ".zst")
	if err != nil {
		t.Fatal(err)
	}
	content, err := zstd.NewReader(bytes.NewReader(packed), zstd.WithDecoderConcurrency(1)) // so it needs no Close
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func unpack(t testing.TB, name, dir string) {
	t.Helper()
	for files := tar.NewReader(open(t, name+".tar")); ; {
		h, err := files.Next()
		if errors.Is(err, io.EOF) {
			return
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
