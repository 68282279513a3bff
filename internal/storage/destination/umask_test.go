package destination

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// A mark that the service cannot read would reveal neither a rollback nor another pool.
func TestMarkIsReadableDespiteTheUmask(t *testing.T) {
	place := Place{Dir: t.TempDir()}
	usual := syscall.Umask(0o077)
	err := place.Mark(t.Context(), 0o700)
	syscall.Umask(usual)
	if err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(filepath.Join(place.Dir, MarkName))
	if err != nil {
		t.Fatal(err)
	}
	if info.Mode().Perm() != markMode {
		t.Errorf("the mark has the mode %v", info.Mode())
	}
}
