package projections

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// All releases write Pebble's format 24. A newer library must not raise it, because a node that goes back to the
// previous release would then rebuild all views.
func TestPebbleFormatIsPinned(t *testing.T) {
	s, err := OpenStore("views", Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	if got := dbOf(s).FormatMajorVersion(); got != 24 {
		t.Errorf("the store has format %d, want 24", got)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}
