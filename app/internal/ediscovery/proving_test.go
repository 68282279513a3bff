package ediscovery

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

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
	got, err := foreign(dir, "arc", 1, 9, []string{real}, map[uint64]event.Offset{0: 9})
	if err != nil || !slices.Equal(got, []string{forged}) {
		t.Errorf("%v %v", got, err)
	}
	if got, err := foreign(filepath.Join(dir, "no file yet"), "arc", 1, 9, nil, nil); err != nil || got != nil {
		t.Errorf("%v %v", got, err)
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
