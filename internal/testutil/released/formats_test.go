package released_test

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"parley/internal/export/exportformat"
	"parley/internal/testutil/released"
)

// The formats of backup files are numbered from 1. Each release has a fixture, which has its highest one.
func TestStoredBackupsHaveEveryFormat(t *testing.T) {
	stored := numbersInHeaders(t, "*/*.backup", "parley_backup")
	for format := 1; format <= slices.Max(stored); format++ {
		if !slices.Contains(stored, format) {
			t.Errorf("no fixture has a backup file of format %d; they have %v", format, stored)
		}
	}
}

func TestStoredExportsHaveEveryVersion(t *testing.T) {
	stored := numbersInHeaders(t, "export*.jsonl", "version")
	for version := 1; version <= exportformat.Version; version++ {
		if !slices.Contains(stored, version) {
			t.Errorf("no fixture has an export of version %d; they have %v", version, stored)
		}
	}
}

// numbersInHeaders returns the values of a field in the first lines of the fixtures' files that match a pattern.
func numbersInHeaders(t *testing.T, pattern, field string) []int {
	t.Helper()
	numbers := map[int]bool{}
	for _, fixture := range released.Fixtures() {
		names, err := filepath.Glob(filepath.Join(fixture.Unpack(t), pattern))
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range names {
			number, isNumber := header(t, name)[field].(float64)
			if !isNumber {
				t.Fatalf("the first line of %s has no number %s", name, field)
			}
			numbers[int(number)] = true
		}
	}
	if len(numbers) == 0 {
		t.Fatalf("no fixture has %s", pattern)
	}
	return slices.Sorted(maps.Keys(numbers))
}

func header(t *testing.T, name string) (fields map[string]any) {
	t.Helper()
	file, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if err := json.NewDecoder(file).Decode(&fields); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return fields
}
