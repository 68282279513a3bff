package convert

import "testing"

// SmallRuns makes the sorter spill after a few messages.
func SmallRuns(t *testing.T) {
	was := runBytes
	runBytes = 1 << 10
	t.Cleanup(func() { runBytes = was })
}
