package ediscovery

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"parley/compliance"
	"parley/internal/storage/destination"
	"parley/log/event"
)

// A forged file beside the real ones is told. Those of other ranges and feeds are not meant.
func TestForeign(t *testing.T) {
	dir := t.TempDir()
	const real, forged, later = "arc-00000000000000000001-00000000000000000009.csv", "arc-00000000000000000002-00000000000000000003.csv", "arc-00000000000000000010-00000000000000000012.csv"
	for _, name := range []string{real, forged, later, "arc-2" + forged[3:], "notes.txt"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got := Written{Feed: "arc", Dir: t.TempDir(), First: 1, Last: 9}
	for _, dir := range []string{dir, filepath.Join(dir, "no file yet")} {
		err := got.noteAdded(t.Context(), dir, map[string]bool{real: true}, map[uint64]event.Offset{0: 9})
		if err != nil {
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
	names, forged := map[string]bool{write(1, 3, 0): true, write(4, 9, own): true}, write(4, 6, unknown)
	write(4, 7, 0)
	write(4, 8, lost)
	got := Written{Feed: "arc", Dir: t.TempDir(), First: 1, Last: 9}
	err := errors.Join(place.Mark(t.Context(), 0o700),
		place.Record(t.Context(), destination.Position{Pool: "pool", Timeline: lost}, "test"),
		got.noteAdded(t.Context(), place.Dir, names, map[uint64]event.Offset{0: 3, own: 9}))
	if err != nil || !slices.Equal(got.Foreign, []string{forged}) || got.OtherTimelines != 2 {
		t.Errorf("%+v, %v", got, err)
	}
}

// A feed whose directory was changed has its earlier files in the earlier one.
func TestPlace(t *testing.T) {
	present, earlier := t.TempDir(), t.TempDir()
	file := filepath.Join(earlier, "arc-1.csv")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	proof := Written{Dir: t.TempDir()}
	for name, want := range map[string]bool{"arc-1.csv": true, "arc-2.csv": false} {
		if placed, err := proof.place([]string{present, earlier}, name, false); placed != want || err != nil {
			t.Errorf("%s: placed %t, %v", name, placed, err)
		}
	}
}
