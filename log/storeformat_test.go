package log

import (
	"slices"
	"strings"
	"testing"
)

// All releases write Pebble's format 24. A newer library must not raise it, because the previous release would then
// refuse the log before the upgrade is finished.
func TestPebbleFormatIsPinned(t *testing.T) {
	names, err := small(t).List("/log")
	isMarker := func(name string) bool { return strings.HasPrefix(name, formatMarker) }
	if i := slices.IndexFunc(names, isMarker); err != nil || i < 0 || !strings.HasSuffix(names[i], ".024") {
		t.Errorf("the store has the files %v (%v), want the marker of format 24", names, err)
	}
}
