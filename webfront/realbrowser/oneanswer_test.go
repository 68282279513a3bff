package realbrowser

import (
	"archive/zip"
	"fmt"
	"io/fs"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

// An officer fills in only what the forms need, and gets the same hold, policy, search and export as from the commands.
func TestConsoleAndCommandsGiveOneAnswer(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	p.verb(t, "group", "new", "Research", "--members-add", "alice")
	alice, bob := p.author(t, "alice"), p.author(t, "bob")
	share := func(name, content string) {
		var upload struct{ File any }
		path := fmt.Sprintf("%s/files/%d?name=%s&size=%[2]d", bob.room, len(content), name)
		bob.ask("POST", path, "application/octet-stream", []byte(content), &upload)
		bob.post(map[string]any{"text": "see " + name, "files": []any{upload.File}})
	}
	share("tip.txt", "the zeppelin lands")
	share("locked.bin", "\x00\x01\x02\x03")
	bob.post(map[string]any{"text": "a balloon tip"})
	alice.ask("GET", alice.room+"/history", "", nil, &struct{}{})
	alice.post(map[string]any{"text": "zeppelin agreed"})
	b, downloads := openConsole(t, p, "Olivia"), t.TempDir()
	b.call("POST", "/goog/cdp/execute", map[string]any{"cmd": "Browser.setDownloadBehavior",
		"params": map[string]string{"behavior": "allow", "downloadPath": downloads}}, nil)
	field := func(label string) string { return labelled("//main", label) }
	expectSame := func(noun string, differing ...string) {
		t.Helper()
		var both []map[string]any
		for _, name := range []string{"Console", "Command"} {
			object := jsonLines[map[string]any](t, p, noun, "get", name)[0]
			for _, key := range differing {
				delete(object, key)
			}
			both = append(both, object)
		}
		if !reflect.DeepEqual(both[0], both[1]) {
			t.Errorf("the %s of the console is\n%v\nand that of the command\n%v", noun, both[0], both[1])
		}
	}

	b.visit("#/holds/new")
	b.enter(field("Name"), "Console")
	b.enter(field("Reason"), "Inquiry")
	b.enter(field("Custodians"), "Research"+enterKey+enterKey)
	b.find(`//dialog[contains(., "Research (group)")]`)
	b.answer("Set the hold")
	b.find(`//main[.//h1="Console"]`)
	p.verb(t, "hold", "set", "Command", "--user", "Research", "--reason", "Inquiry")
	expectSame("hold", "hold", "revision", "since", "set_at", "set_by", "unresolved")

	b.visit("#/content-policies/new")
	b.enter(field("Name"), "Console")
	b.enter(field("Terms"), "bribe OR kickback")
	b.find(field("Check files") + `[@checked]`)
	b.click(`//main//button[@type="submit"]`)
	b.find(`//td/a[.="Console"]`)
	p.setContentPolicy(t, "Command", "flag", "bribe OR kickback", "")
	expectSame("content-policy", "name", "revision")

	b.wait("the text of the file", func() bool {
		return strings.Contains(p.verb(t, "message", "search", "lands"), "tip.txt")
	})
	b.visit("#/search")
	b.enter(field("Purpose"), "Inquiry")
	b.enter(field("People"), "Research"+enterKey)
	b.run(nil, `document.querySelector("[name=filter]").value = "zeppelin\nballoon"`) // as by pasting
	b.enter(field("Words"), enterKey)
	b.find(`//*[@role="status"][.="Found 3 messages, newest first."]`)
	found := p.verb(t, "message", "find", "--filter", "zeppelin\nballoon", "--user", "Research", "--json")
	for _, text := range b.texts(".found .content > .written") {
		if !strings.Contains(found, text) || strings.Count(found, `"message_id"`) != 3 {
			t.Errorf("the console finds %q, and the command\n%s", text, found)
		}
	}
	b.click(`//button[.="List the unsearched files"]`)
	b.find(`//dialog//td[contains(., "locked.bin")]`)
	b.answer("Close")

	b.visit("#/cases")
	b.enter(field("People"), "Research"+enterKey)
	b.click(`//button[.="Count"]`)
	b.click(`//a[.="Download"]`)
	b.find(provenDownload)
	var saved []string
	b.wait("the export", func() bool {
		saved, _ = filepath.Glob(filepath.Join(downloads, "case-*.zip"))
		return len(saved) == 1
	})
	written := filepath.Join(t.TempDir(), "export.zip")
	p.verb(t, "case", "export", "--user", "Research", "--out", written)
	byConsole, byCommand := outlineOf(t, saved[0]), outlineOf(t, written)
	if !slices.Equal(byConsole, byCommand) || !slices.Contains(byConsole, "balloon tip") {
		t.Errorf("the export of the console has\n%q\nand that of the command\n%q", byConsole, byCommand)
	}

	b.device(390, 844, true)
	for _, page := range []string{"activity", "holds", "content-policies", "search/readers/Lobby", "compliance"} {
		b.visit("#/" + page)
		b.find(`//main//table`)
		b.inspectAsItIs("phone-" + strings.ReplaceAll(page, "/", "-"))
		b.waitUntilTrue(`return [...document.querySelectorAll("main td")].every(
			(cell) => cell.getBoundingClientRect().right <= innerWidth && cell.scrollWidth <= cell.clientWidth + 1)`)
	}
}

// outlineOf returns the names of an export's files without their numbers, and the texts of the test that it has.
func outlineOf(t *testing.T, file string) (outline []string) {
	t.Helper()
	archive, err := zip.OpenReader(file)
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	digits, texts := regexp.MustCompile(`\d+`), regexp.MustCompile(`balloon tip|zeppelin (agreed|lands)`)
	for _, f := range archive.File {
		content, err := fs.ReadFile(archive, f.Name)
		if err != nil && !f.FileInfo().IsDir() {
			t.Fatal(err)
		}
		outline = append(outline, digits.ReplaceAllString(f.Name, ""))
		outline = append(outline, texts.FindAllString(string(content), -1)...)
	}
	slices.Sort(outline)
	return slices.Compact(outline)
}
