package cli

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof"
	"parley/internal/admin/adminapi"
	"parley/log/event"
)

// proveAfterRetirement: a proof needs no retired file, and shows the retirement even if it ends before that event.
func proveAfterRetirement(t *testing.T, dir string, key note.Verifier) {
	t.Helper()
	archive, out := t.TempDir(), filepath.Join(t.TempDir(), "proof")
	feed := func(code int, args ...string) string {
		t.Helper()
		return parley(t, code, append([]string{"--dir", dir, "feed"}, args...)...)
	}
	awaitDelivery := func(after event.Offset) (status adminapi.Feed) {
		t.Helper()
		until(t, "a delivery", func() bool {
			return json.Unmarshal([]byte(feed(0, "status", "old", "--json")), &status) == nil && status.Offset > after
		})
		return status
	}
	feed(0, "set", "old", "--adapter", "jsonl", "--option", "dir="+archive, "--every", "0s")
	first := awaitDelivery(0)
	for first.LastFile == "" { // a delivery with nothing to write has no file
		first = awaitDelivery(first.Offset)
	}
	date := time.Now().UTC().Format(time.RFC3339Nano)
	feed(0, "set", "old", "--every", "1s")
	awaitDelivery(awaitDelivery(0).Revision - 1)
	feed(0, "pause", "old")
	feed(1, "retire", "old", "--until", "2200-01-01", "--force")
	var retired adminapi.FeedRetirement
	err := json.Unmarshal([]byte(feed(0, "retire", "old", "--until", date, "--force", "--json")), &retired)
	if err := errors.Join(err, os.Remove(filepath.Join(archive, first.LastFile))); err != nil {
		t.Fatal(err)
	}
	feed(1, "prove", "--feed", "old", "--from", "1", "--out", out)
	feed(0, "prove", "--feed", "old", "--out", out)
	report, err := proof.Verify(os.DirFS(out), nil, key)
	if err != nil || len(report.Findings) > 0 || report.First != retired.Last+1 || report.Retired.Last != retired.Last {
		t.Errorf("%+v, %v", report, err)
	}
	if written := feed(0, "replay", "old", "--out", t.TempDir()); strings.Contains(written, first.LastFile) {
		t.Errorf("the replay has a retired file: %s", written)
	}
	feed(0, "rm", "old", "--force")
}
