package aside

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/storage/destination"
)

var noon = time.Date(2027, 1, 5, 12, 0, 0, 0, time.UTC)

// write makes files whose content is their name.
func write(t *testing.T, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func wantContents(t *testing.T, dir string, want ...string) {
	t.Helper()
	if got, err := Contents(dir); err != nil || !slices.Equal(got, want) {
		t.Errorf("%s contains %q (%v), want %q", dir, got, err, want)
	}
}

func TestMoveKeepsEverything(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "log/1.sst", "identity.json", "acme.json", "lost+found/x")
	first, err := Move(dir, noon, "acme.json")
	if err != nil || first != filepath.Join(dir, "set-aside-20270105-120000") {
		t.Fatal(first, err)
	}
	wantContents(t, dir, "acme.json")
	wantContents(t, first, "identity.json", "log")

	second, err := Move(dir, noon)
	if err != nil {
		t.Fatal(err)
	}
	wantContents(t, second, "acme.json")
	if copies, err := Copies(dir); err != nil || !slices.Equal(copies, []string{first, second}) {
		t.Error(copies, err)
	}
	for _, empty := range []string{dir, filepath.Join(dir, "missing")} {
		if path, err := Move(empty, noon); path != "" || err != nil {
			t.Error(empty, path, err)
		}
	}
}

func TestInterruptedMoveIsCompleted(t *testing.T) {
	for _, raft := range []string{"raft/raft.db", unfinished + "/raft/raft.db"} {
		dir := t.TempDir()
		write(t, dir, unfinished+"/log/1.sst", raft)
		if !Interrupted(dir) {
			t.Error("the interruption is not noticed")
		}
		path, err := Move(dir, noon)
		if err != nil || Interrupted(dir) {
			t.Fatal(path, err)
		}
		wantContents(t, path, "log", "raft")
	}
}

func TestMoveReplacesNothing(t *testing.T) {
	dir := t.TempDir()
	moved := unfinished + "/identity.json"
	write(t, dir, moved, "identity.json")
	if _, err := Move(dir, noon); err == nil || !strings.Contains(err.Error(), "rename that directory") {
		t.Error(err)
	}
	if data, err := os.ReadFile(filepath.Join(dir, moved)); string(data) != moved {
		t.Errorf("the moved file contains %q (%v)", data, err)
	}
}

func TestMoveLeavesArchivesInPlace(t *testing.T) {
	dir := t.TempDir()
	marks := []string{"archive/" + destination.MarkName, "feeds/legal/" + destination.MarkName}
	write(t, dir, append(marks, "log/1.sst")...)
	path, err := Move(dir, noon)
	if err != nil {
		t.Fatal(err)
	}
	wantContents(t, path, "log")
	for _, mark := range marks {
		if !exists(filepath.Join(dir, mark)) {
			t.Errorf("%s was moved", mark)
		}
	}
}

func TestMoveFollowsNoLinkOutOfTheDirectory(t *testing.T) {
	dir, outside := t.TempDir(), t.TempDir()
	write(t, dir, "log/1.sst")
	if err := os.Symlink(outside, filepath.Join(dir, unfinished)); err != nil {
		t.Fatal(err)
	}
	if _, err := Move(dir, noon); err == nil {
		t.Error("the link was accepted")
	}
	wantContents(t, dir, "log")
	wantContents(t, outside)
}

func TestPreparationStays(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "log/1.sst", "ahead/"+PreparedFile, "ahead/log/1.sst")
	if err := os.Mkdir(filepath.Join(dir, timerDir), 0o700); err != nil { // before the timer's first run
		t.Fatal(err)
	}
	wantContents(t, dir, "log")
	moved, err := Move(dir, noon)
	if names, _ := list(moved); err != nil || !slices.Equal(names, []string{"log"}) {
		t.Errorf("%q were moved: %v", names, err)
	}
	if unused, err := Unused(dir); err != nil || !slices.Equal(unused, []string{filepath.Join(dir, "ahead"), moved}) {
		t.Error(unused, err)
	}
}
