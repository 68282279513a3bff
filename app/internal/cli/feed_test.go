package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"parley/internal/admin/adminapi"
)

// feeds creates feeds on a real pool. They deliver, every node reports them, and any node can replay what they wrote,
// byte for byte.
func feeds(t *testing.T, dir string) {
	t.Helper()
	archive := filepath.Join(t.TempDir(), "archive")
	for name, adapter := range map[string]string{"lines": "jsonl", "mail": "eml"} {
		parley(t, 1, "--dir", dir, "feed", "set", name, "--adapter", adapter, "--option", "dir="+archive, "--option", "colour=red")
		parley(t, 0, "--dir", dir, "feed", "set", name, "--adapter", adapter, "--option", "dir="+archive, "--every", "1s")
	}
	page := filepath.Join("..", "..", "..", "compliance", "lyncxml", "testdata", "templates", "page.html.tmpl")
	bad := filepath.Join(t.TempDir(), "bad")
	if err := os.WriteFile(bad, []byte("{{.Nothing}}"), 0o600); err != nil {
		t.Fatal(err)
	}
	pages := []string{"--dir", dir, "feed", "set", "pages", "--adapter", "lyncxml", "--option", "dir=" + archive, "--option", "extension=html", "--option", "one_room_per_file=true", "--every", "1s"}
	parley(t, 1, append(pages, "--template", bad)...)
	parley(t, 1, "--dir", dir, "feed", "set", "lines", "--template", page) // jsonl has no templates
	parley(t, 0, append(pages, "--template", page)...)
	parley(t, 1, "--dir", dir, "feed", "set", "lyncxml", "--adapter", "jsonl", "--option", "dir="+archive) // the feed is in the configuration files
	for _, name := range []string{"lines", "mail", "lyncxml", "pages"} {
		for _, node := range []string{"n1", "n2", "n3"} {
			until(t, "feed "+name+" has nothing left, says "+node, func() bool {
				var f adminapi.Feed
				if err := json.Unmarshal([]byte(parley(t, 0, "--dir", dir, "--server", node, "feed", "status", name, "--json")), &f); err != nil {
					t.Fatal(err)
				}
				return f.Offset > 0 && f.Backlog == 0 && f.State == "waiting" && f.LastError == "" && f.Owner != ""
			})
		}
		out := filepath.Join(t.TempDir(), "replay")
		parley(t, 0, "--dir", dir, "--server", "n3", "feed", "replay", name, "--out", out)
		again, err := os.ReadDir(out)
		if err != nil || len(again) == 0 {
			t.Fatalf("replay of %s: %d files, %v", name, len(again), err)
		}
		wrote := archive
		if name == "lyncxml" {
			wrote = filepath.Join(dir, "compliance")
		}
		for _, f := range again {
			got, err1 := os.ReadFile(filepath.Join(out, f.Name()))
			want, err2 := os.ReadFile(filepath.Join(wrote, f.Name()))
			if err1 != nil || err2 != nil || string(got) != string(want) {
				t.Errorf("%s was replayed with other bytes: %d and %d, %v %v", f.Name(), len(got), len(want), err1, err2)
			}
		}
	}
	if made, err := filepath.Glob(filepath.Join(archive, "pages-*-*-*.html")); err != nil || len(made) == 0 {
		t.Errorf("no pages were written: %v", err)
	}
	parley(t, 0, "--dir", dir, "feed", "rm", "pages", "--force")
	parley(t, 0, "--dir", dir, "feed", "rm", "mail", "--force")
	parley(t, 0, "--dir", dir, "feed", "rm", "lines", "--force")
}
