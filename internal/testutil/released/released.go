// Package released contains what released versions of parley have stored, so that tests can open it with
// the current program. Never change the data of a release: each one adds its own.
//
// The programs of the releases have written these fixtures:
//
//   - all-VERSION has one of everything, in a new pool of that release. store.sh makes it.
//   - upgraded-VERSION is one pool that every release up to that one has run. It ends with open deliveries, and from
//     0.3 on with a request that waits for approval. upgrade.sh makes it.
//   - answers has what releases have answered about each of those fixtures. answers.sh records it.
//   - 0.1.0 comes from node n1 in a sandbox with three nodes. The users alice and bob have posted in the rooms Lobby
//     and Operations. Operations is under a legal hold, two messages of Lobby were removed and replaced, and the feed
//     lyncxml has written files. Then n2 and n3 left the pool, so n1 alone is a majority.
package released

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"embed"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
)

//go:embed testdata
var testdata embed.FS

// Versions are the releases, for UnpackAll.
var Versions = []string{"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0"}

// upgradedVersions are the releases after which upgrade.sh has kept its pool.
var upgradedVersions = []string{"0.2.0", "0.4.0", "0.6.0", "0.7.0"}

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
	return Fixture{Version: version}.Unpack(t)
}

// Fixture is a stopped pool of one node, with its keys, archives, backups, exports and proofs.
type Fixture struct {
	Version  string // of the release that ran it last
	Upgraded bool   // upgrade.sh has written it, and not store.sh
}

// Fixtures returns all that store.sh and upgrade.sh have written.
func Fixtures() (all []Fixture) {
	for _, version := range Versions {
		all = append(all, Fixture{Version: version})
	}
	for _, version := range upgradedVersions {
		all = append(all, Fixture{Version: version, Upgraded: true})
	}
	return all
}

// Name returns the name of the fixture's file, without the extensions.
func (f Fixture) Name() string {
	if f.Upgraded {
		return "upgraded-" + f.Version
	}
	return "all-" + f.Version
}

// Unpack extracts the fixture into a new directory, and returns its path.
func (f Fixture) Unpack(t testing.TB) string {
	t.Helper()
	dir := t.TempDir()
	unpack(t, f.Name(), dir)
	return dir
}

// Answer is what a command of a release has printed with --json about a fixture, after finishing the upgrade.
type Answer struct {
	Release string    `json:"release"` // such as 0.4
	At      time.Time `json:"at"`
	Command []string  `json:"command"` // the arguments; --credentials names a file of the fixture
	Lines   []any     `json:"answer"`
}

// Answers returns the recorded answers about the fixture, in the order in which they were given.
func (f Fixture) Answers(t testing.TB) (answers []Answer) {
	t.Helper()
	for lines := json.NewDecoder(open(t, "answers/"+f.Name()+".jsonl")); lines.More(); {
		var answer Answer
		if err := lines.Decode(&answer); err != nil {
			t.Fatal(err)
		}
		answers = append(answers, answer)
	}
	return answers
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
