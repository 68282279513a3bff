package archives

import (
	"strings"
	"testing"

	"parley/internal/storage/destination"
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

func TestOnlyAnOutdatedCopyIsReported(t *testing.T) {
	for mark, want := range map[destination.Provenance]bool{
		{Copy: true, Offset: 19}: true, {Copy: true, Offset: 20}: false, {Offset: 19}: false, {}: false,
	} {
		if err := staleCopyError(directoryEvidence{dir: "/share", mark: mark, receipt: 20}); (err != nil) != want {
			t.Errorf("%+v: %v", mark, err)
		}
	}
}
