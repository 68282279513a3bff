package access

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A narrowed export replays only a part of the log, which must show who is a guest.
func TestEachKindOfExportListsItsGuestsOrWarns(t *testing.T) {
	t.Parallel()
	g := newGuestTest(t)
	g.host.Must(`POST /rooms/%s/posts {"key":"1","text":"an offer"}`, g.deal)
	g.guest.Must(`POST /rooms/%s/posts {"key":"2","text":"a reply"}`, g.deal)
	g.host.Must(`POST /rooms/%s/posts {"key":"3","text":"among staff"}`, g.lobby)
	for options, want := range map[string]string{
		"--user host":                      "list",
		"--user host --selected-only":      "list",
		"--user " + guestAddress:           "list",
		"--user host --with-rooms":         "list",
		"--room Deal --format rsmf":        "list",
		"--room Deal --format eml":         "list",
		"--filter offer":                   "list",
		"--filter staff":                   "",
		"--room hannah":                    "",
		"--room Deal --for-verifier 0.6":   "warning",
		"--room hannah --for-verifier 0.6": "",
	} {
		dir := filepath.Join(t.TempDir(), "case")
		result := g.pool.Run(append([]string{"case", "export", "--out", dir}, strings.Fields(options)...)...)
		list, _ := fs.ReadFile(os.DirFS(dir), "guests.csv") // most rows expect one
		got := ""
		if strings.Contains(string(list), guestAddress) {
			got += "list"
		}
		if strings.Contains(result.String(), "does not list them") {
			got += "warning"
		}
		if verdict := g.pool.Verify(dir); !result.OK() || !verdict.OK() || got != want {
			t.Errorf("%s: got %q, want %q\n%v\n%v", options, got, want, result, verdict)
		}
	}
}
