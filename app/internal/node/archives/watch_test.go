package archives

import (
	"strings"
	"testing"
)

// A file of events that the log does not have may be their only record, so nobody is told to move it away.
func TestForeignFileAfterTheEndOfTheLog(t *testing.T) {
	const name = "my-feed-00000000000000000090-00000000000000000101.csv"
	if got := foreign("my-feed", name, 100); !strings.Contains(got, "may have been put back") || !strings.Contains(got, "keep this file") || strings.Contains(got, "move it away") {
		t.Error(got)
	}
	for _, other := range []string{name, "files/0aa0a000-0000-4000-8000-0000000000ff.png"} {
		if got := foreign("my-feed", other, 101); !strings.Contains(got, "the feed never delivered it; move it away, but keep it if") {
			t.Errorf("%s: %s", other, got)
		}
	}
}
