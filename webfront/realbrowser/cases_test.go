package realbrowser

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

const provenDownload = `//*[h3[starts-with(., "What the recipient of ")]]//p[starts-with(., "Proven")]`

// An officer exports a case in the console, and its receiver reads and checks it without the pool.
func TestCase(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	verifier, downloads := p.verifier(), t.TempDir()

	const text, content = "<script>document.title = 'ran'</script> שלום", "the figures"
	shared := filepath.Join(t.TempDir(), "Prüfung #1.txt")
	if err := os.WriteFile(shared, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	b := open(t, p.driver, p.page(1), "en")
	b.click(`//button[.="Alice"]`)
	b.click(lobby)
	b.find(box)
	b.enter(`//input[@type="file"]`, shared)
	b.enter(box, text+enterKey)
	p.posted(t, "<script>").AwaitExactly(1)

	b.quiet = true // the browser reports each refusal as an error
	b.call("POST", "/url", map[string]string{"url": "about:blank"}, nil)
	b.call("POST", "/goog/cdp/execute", map[string]any{"cmd": "Network.clearBrowserCookies", "params": struct{}{}}, nil)
	b.call("POST", "/url", map[string]string{"url": p.page(2) + "admin#/cases?user=alice&since=2020-01-01"}, nil)
	b.click(`//button[.="Audrey"]`)
	field := func(label string) string { return `//*[@id=//label[.="` + label + `"]/@for]` }
	texts := func(selector string) (all []string) {
		b.run(&all, `return [...document.querySelectorAll(arguments[0])].map((e) => e.textContent)`, selector)
		return all
	}
	verb := func(args ...string) string {
		out, err := exec.Command(p.parley, append(args, "--dir", p.dir)...).Output()
		if err != nil {
			t.Fatalf("%q: %v", args, err)
		}
		return string(out)
	}
	b.call("POST", "/goog/cdp/execute", map[string]any{"cmd": "Browser.setDownloadBehavior", "params": map[string]string{"behavior": "allow", "downloadPath": downloads}}, nil)
	download := func(link, pattern string) (name string) {
		b.click(`//a[.="` + link + `"]`)
		b.wait(pattern, func() bool {
			if names, _ := filepath.Glob(filepath.Join(downloads, pattern)); len(names) == 1 {
				name = names[0]
			}
			return name != ""
		})
		return name
	}
	const count = `//button[.="Count"]`
	b.find(`//nav[@aria-label="Administration"]//a[.="eDiscovery exports"]`)
	b.click(count)
	b.find(field("Purpose") + `[@aria-invalid="true"]`)
	b.enter(field("Purpose"), "Request 114")
	b.enter(field("Rooms"), "Nowhere"+enterKey)
	b.click(count)
	b.find(field("Rooms") + `[@aria-invalid="true"]`)
	b.click(`//button[@aria-label="Remove Nowhere"]`)
	b.click(count)
	b.find(`//a[.="Download"][contains(@href, "selected_only=true")][not(contains(@href, "=false"))]`)
	b.click(field("Tell nothing of other people and rooms"))
	b.click(field("With policy matches"))
	b.click(count)
	b.find(`//a[.="Download"][contains(@href, "selected_only=false")][contains(@href, "policy_matches=false")]`)
	b.click(field("With policy matches"))
	b.click(field("Tell nothing of other people and rooms"))
	b.enter(field("Withhold rooms"), "Lobby"+enterKey)
	b.click(field("Format of the records") + `/option[@value="rsmf"]`)
	b.click(count)
	b.find(`//p[starts-with(., "Withheld: ") and not(starts-with(., "Withheld: 0"))]`)
	b.find(`//a[.="Download"][contains(@href, "format=rsmf") and contains(@href, "withhold_room=Lobby")]`)
	b.click(`//button[@aria-label="Remove Lobby"]`)
	b.click(field("Format of the records") + `/option[@value="csv"]`)
	switches := func(want string) {
		t.Helper()
		b.wait("the switches "+want, func() bool {
			var got string
			b.run(&got, `return [...document.querySelectorAll("[name^=with_]")].map((e) => e.checked).join()`)
			return got == want
		})
	}
	switches("true,true")
	b.click(field("With what they received"))
	switches("false,false")
	b.click(`//button[@aria-label="Remove alice"]`)
	switches("true,true") // an export of everybody has all that anybody received
	b.enter(field("People"), "alice"+enterKey)
	switches("false,false")
	b.click(count)
	b.find(`//a[.="Download"][contains(@href, "with_rooms=false")]`)
	b.run(nil, `document.querySelector("[name=until]").focus()`)
	b.press("1")
	b.wait("half a date to remove the count", func() bool { return len(texts(".figure")) == 0 })
	b.run(nil, `document.querySelector("[name=until]").value = ""`)
	b.click(count)
	b.find(`//a[.="Download"]`)
	b.enter(field("Rooms"), "Lobby"+enterKey)
	if counted := texts(".figure"); len(counted) > 0 {
		t.Errorf("the choice is another, and the page still says %q", counted)
	}
	b.click(count)
	exported, key := download("Download", "case-*.zip"), download("Download the key", "pool.vkey")
	b.find(provenDownload)
	counted := texts(".figure")
	p.audited(t, "admin_read", "/case/zip", "audrey", "Request 114").Await(1)

	z, err := zip.OpenReader(exported)
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	folder := t.TempDir()
	if err := os.CopyFS(folder, z); err != nil {
		t.Fatal(err)
	}
	b.offline(true)
	b.call("POST", "/url", map[string]string{"url": "file://" + filepath.Join(folder, "index.html")}, nil)
	if figures := texts(".figures li"); len(figures) != 4 || !slices.Equal(counted, figures[:1]) || figures[3] != "1 file" {
		t.Errorf("the console has counted %q, and the case has %q", counted, figures)
	}
	b.click(`//a[.="Lobby"]`)
	b.find(`//h1[.="Lobby"]`)
	var styled string
	if b.run(&styled, `return getComputedStyle(document.querySelector(".text")).whiteSpace`); styled != "pre-wrap" || !slices.Contains(texts(".text"), text) {
		t.Errorf("the page has the texts %q, and shows them as %s", texts(".text"), styled)
	}
	b.click(`//p[@class="file"]/a[.="Prüfung #1.txt"]`)
	b.find(`//pre[.="` + content + `"]`)

	byVerb := filepath.Join(t.TempDir(), "case.ZIP")
	var written struct{ Dir string }
	if out := verb("case", "export", "--user", "alice", "--room", "Lobby", "--out", byVerb, "--json"); json.Unmarshal([]byte(out), &written) != nil || written.Dir != byVerb {
		t.Errorf("the command says %s", out)
	}
	n, _, _ := strings.Cut(counted[0], " ")
	for _, form := range []string{exported, folder, byVerb} {
		out, err := exec.Command(verifier, "--complete", "--key", key, form).CombinedOutput()
		if err != nil || !bytes.HasPrefix(out, []byte("proven: ")) || !bytes.Contains(out, fmt.Appendf(nil, "\nrooms: 1 with %s messages\n", n)) {
			t.Errorf("%s: %v\n%s", form, err, out)
		}
	}
}
