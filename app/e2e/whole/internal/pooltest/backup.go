package pooltest

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// A History is what `backup verify` and `backup restore` print with --json, as far as two restores must agree.
type History struct {
	Last          uint64
	Chain, State  string
	SharedFiles   int `json:"shared_files"`
	SharedMissing int `json:"shared_missing"`
}

// RestoredHistory returns the history of a pool that Restore has made with the option --json.
func (p *Pool) RestoredHistory() History {
	p.t.Helper()
	lines := DecodeLines[History](p.t, p.Created)
	return lines[len(lines)-1]
}

// Fingerprints describes everything below a directory by its path, so that any write shows.
func Fingerprints(t testing.TB, dir string) map[string]string {
	t.Helper()
	all := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		var content []byte
		if info.Mode().IsRegular() {
			content, err = os.ReadFile(path)
		}
		all[path] = fmt.Sprintf("%v, changed %v, SHA-256 %x", info.Mode(), info.ModTime(), sha256.Sum256(content))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}
