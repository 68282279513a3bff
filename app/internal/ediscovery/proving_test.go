package ediscovery

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/compliance"
	"parley/internal/storage/destination"
	"parley/log/event"
)

// If a feed has no files to prove, the error says why and what to do.
func TestNoFiles(t *testing.T) {
	for adapter, want := range map[string][]string{
		"smtp":     {"sends mail", "feed replay f --out DIR", "--files DIR", "Message-ID"},
		"external": {"goes to a program", "from the program's archive", "--files DIR"},
		"other":    {"--files DIR"},
	} {
		got := noFiles("f", adapter).Error()
		for _, w := range want {
			if !strings.Contains(got, w) {
				t.Errorf("%s: %q does not mention %q", adapter, got, w)
			}
		}
	}
}

// A forged file beside the real ones is told. Those of other ranges and feeds are not meant.
func TestForeign(t *testing.T) {
	dir := t.TempDir()
	const real, forged, later = "arc-00000000000000000001-00000000000000000009.csv", "arc-00000000000000000002-00000000000000000003.csv", "arc-00000000000000000010-00000000000000000012.csv"
	for _, name := range []string{real, forged, later, "arc-2" + forged[3:], "notes.txt"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got := Written{Feed: "arc", First: 1, Last: 9}
	for _, dir := range []string{dir, filepath.Join(dir, "no file yet")} {
		if err := got.noteLeftOut(t.Context(), dir, []string{real}, map[uint64]event.Offset{0: 9}); err != nil {
			t.Fatal(err)
		}
	}
	if !slices.Equal(got.Foreign, []string{forged}) || got.OtherTimelines != 0 {
		t.Errorf("%+v", got)
	}
}

// The files of a lost history are counted. A timeline that neither the proof nor the mark knows is no excuse.
func TestFilesOfOtherTimelines(t *testing.T) {
	const own, lost, unknown = 179855004500001, 179855004500002, 179855004500003
	place := destination.Place{Dir: t.TempDir()}
	write := func(first, last event.Offset, timeline uint64) string {
		name := compliance.Cut{Feed: "arc", First: first, Last: last, Timeline: timeline}.FileName("csv")
		if err := os.WriteFile(filepath.Join(place.Dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	names, forged := []string{write(1, 3, 0), write(4, 9, own)}, write(4, 6, unknown)
	write(4, 7, 0)
	write(4, 8, lost)
	got := Written{Feed: "arc", First: 1, Last: 9}
	err := errors.Join(place.Mark(t.Context(), 0o700),
		place.Record(t.Context(), destination.Position{Pool: "pool", Timeline: lost}, "test"),
		got.noteLeftOut(t.Context(), place.Dir, names, map[uint64]event.Offset{0: 3, own: 9}))
	if err != nil || !slices.Equal(got.Foreign, []string{forged}) || got.OtherTimelines != 2 {
		t.Errorf("%+v, %v", got, err)
	}
}

// A feed whose directory was changed has its earlier files in the earlier one.
func TestFind(t *testing.T) {
	present, earlier := t.TempDir(), t.TempDir()
	file := filepath.Join(earlier, "arc-1.csv")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	dirs := []string{present, earlier}
	if got := find(dirs, "arc-1.csv"); got != file {
		t.Errorf("found %s, want %s", got, file)
	}
	if got := find(dirs, "arc-2.csv"); got != filepath.Join(present, "arc-2.csv") {
		t.Errorf("a missing file is named as %s", got)
	}
}
