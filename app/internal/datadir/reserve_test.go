package datadir

import (
	"os"
	"path/filepath"
	"testing"

	"parley/app/internal/datadir/disk"
)

func TestReserve(t *testing.T) {
	const mb = 1 << 20
	dir := t.TempDir()
	name := filepath.Join(dir, Reserve)
	if err := growReserve(dir, disk.Room{Free: 900 * mb, Total: 1000 * mb}); err == nil {
		t.Error("a directory that no node has claimed got a reserve")
	}
	if _, err := Claim(dir, Owner{Node: "n1", Authorities: []string{"x"}}); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		what string
		do   func(string, disk.Room) error
		free uint64
		want int64
	}{
		{"it does not take the last space", growReserve, 140, 0},
		{"it is created", growReserve, 500, 128},
		{"a start with room leaves it", releaseReserve, 500, 128},
		{"a start on a full disk frees half", releaseReserve, 0, 64},
		{"the freed space is not taken back", growReserve, 64, 64},
		{"the next start leaves the rest to the operator", releaseReserve, 0, 64},
		{"it is restored when there is room", growReserve, 100, 128},
	} {
		if err := step.do(dir, disk.Room{Free: step.free * mb, Total: 1000 * mb}); err != nil {
			t.Fatalf("%s: %v", step.what, err)
		}
		var got int64
		if info, err := os.Stat(name); err == nil {
			got = info.Size()
		}
		if got != step.want*mb {
			t.Errorf("%s: %d MB, want %d", step.what, got/mb, step.want)
		}
	}
}
