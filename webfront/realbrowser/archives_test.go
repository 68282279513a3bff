package realbrowser

import (
	"os"
	"path/filepath"
	"testing"
)

// An officer proves a feed whose directory somebody has tampered with.
func TestDamagedArchiveInTheConsole(t *testing.T) {
	t.Parallel()
	p, archive := start(t), t.TempDir()
	p.sandbox(t)
	p.verb(t, "feed", "set", "archive", "--adapter", "jsonl", "--every", "0s", "--option", "dir="+archive)
	b := openConsole(t, p, "Olivia")
	p.verb(t, "group", "new", "Auditors") // for another delivery
	downloads := map[string]any{"behavior": "allow", "downloadPath": t.TempDir()}
	b.call("POST", "/goog/cdp/execute", map[string]any{"cmd": "Browser.setDownloadBehavior", "params": downloads}, nil)
	var files []string
	b.wait("a second delivery, so that the first has its receipt", func() bool {
		files, _ = filepath.Glob(filepath.Join(archive, "archive-*"))
		return len(files) > 1
	})
	for _, name := range []string{files[0], filepath.Join(archive, "added.txt")} {
		if err := os.WriteFile(name, []byte("discount\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const card = `//section[@aria-label="Feed archive"]`
	b.visit("#/feeds")
	b.click(card + `//button[.="Prove…"]`)
	b.click(`//dialog//button[.="Download"]`)
	b.find(`//dialog//p[starts-with(., "Not proven")]`)
	b.find(`//dialog//li[contains(., "` + filepath.Base(files[0]) + `")]`)
	b.find(`//dialog//li[contains(., "added.txt")]`)
	b.click(`//dialog//button[.="Close"]`)
	b.find(card + `//*[.="Archive damaged"]`)
}
