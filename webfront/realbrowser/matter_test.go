package realbrowser

import (
	"archive/zip"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

// maxFalconClicks is what an officer may need from the console's first page to the downloaded export.
const maxFalconClicks = 12

// postFalcon fills the lobby. Each message that the export must not have has the word "quince".
func postFalcon(t *testing.T, p *place) {
	alice, bob, carol := p.writer(t, "alice"), p.writer(t, "bob"), p.writer(t, "carol")
	smallTalk := func(word string, messages int) {
		for i := range messages {
			carol(fmt.Sprintf("Lunch %d is %s", i, word))
		}
	}
	smallTalk("quince", 3)
	smallTalk("soup", 10)
	alice("Project Falcon closes on Friday")
	bob("Counsel's advice on Falcon: settle for a quince")
	alice("=Peregrine is the buyer")
	bob("Counsel again: the Falcon memo is a quince")
	smallTalk("soup", 10)
	smallTalk("quince", 3)
}

// An officer holds five custodians, saves terms, withholds two privileged messages, and exports. Every button is
// clicked; the keyboard only types, and moves between the fields of a form.
func TestFalcon(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	postFalcon(t, p)
	b, downloads := openConsole(t, p, "Olivia"), t.TempDir()
	b.device(1280, 800, false)
	b.call("POST", "/goog/cdp/execute", map[string]any{"cmd": "Browser.setDownloadBehavior",
		"params": map[string]string{"behavior": "allow", "downloadPath": downloads}}, nil)
	download := func(link, pattern string) (name string) {
		b.click(link)
		b.wait(pattern, func() bool {
			names, _ := filepath.Glob(filepath.Join(downloads, pattern))
			name = strings.Join(names, "")
			return name != ""
		})
		return name
	}
	typeInto := func(field, keys string) {
		b.waitUntilTrue(`return document.activeElement.labels?.[0]?.textContent === arguments[0]`, field)
		b.press(keys)
	}
	hit := func(text string) string {
		return `//ol[@aria-label="Messages that were found"]/li[contains(., "` + text + `")]`
	}
	const export, marked = `//section[@aria-label="Export for eDiscovery"]`, `//table[@aria-label="Marks"]`
	b.run(nil, `window.clicks = 0; addEventListener("pointerdown", () => window.clicks++, true)`)

	b.click(`//nav[@aria-label="Administration"]//a[.="Legal holds"]`)
	b.click(`//a[.="New hold"]`)
	typeInto("Name", "Falcon"+consoleTab+"Falcon v. Us"+consoleTab)
	typeInto("Custodians", "alice; bob; carol; dave; erin"+enterKey)
	b.click(`//button[.="Show what it keeps"]`)
	b.answer("Set the hold")
	typeInto("Terms", "falcon OR peregrine")
	b.click(`//main//button[.="Search"]`)
	b.find(`//*[@role="status"][.="Found 4 messages, oldest first."]`)
	b.click(`//button[.="Save as the hold’s terms"]`)
	b.find(export + `//q[.="falcon OR peregrine"]`)
	for i, text := range []string{"advice", "memo"} {
		b.click(hit(text) + `//button[.="Withhold…"]`)
		if i == 0 { // the second dialog offers the same reason
			typeInto("Reason", "Attorney-client privilege")
			b.inspect("matter-withhold")
		}
		b.answer("Withhold")
		b.find(hit(text) + `[.//q="Attorney-client privilege"]`)
	}
	b.inspect("matter-marked")
	b.click(export + `//button[.="Count"]`)
	b.find(export + `[.//p="22 messages produced"]//dt[.="Withheld"]/following-sibling::dd[1][starts-with(., "2,")]`)
	b.inspect("matter-counted")
	exported := download(export+`//a[.="Download"]`, "case-*.zip")
	b.find(provenDownload)
	var clicks int
	b.run(&clicks, `return window.clicks`)
	if clicks == 0 || clicks > maxFalconClicks {
		t.Errorf("the officer has clicked %d times", clicks)
	}
	b.find(`//table[@aria-label="Exports"]//tr[contains(., "Falcon v. Us")][.//q="falcon OR peregrine"]`)
	b.inspect("matter-exported")
	checkFalconExport(t, p, exported)

	table, err := os.ReadFile(download(`//a[.="Download as CSV"]`, "hits.csv"))
	if err != nil || !strings.Contains(string(table), "closes on Friday") || strings.Contains(string(table), "soup") {
		t.Errorf("the hits are %s: %v", table, err)
	}

	// A message without a hit is marked in its conversation. A changed mark takes the count away.
	b.click(hit("Friday") + `//a[.="Show in the conversation"]`)
	b.answer("Open")
	const talk = `//ol[@aria-label="Conversation"]/li`
	b.find(talk + `[contains(., "memo")][contains(., "Withheld")]`)
	b.click(talk + `[contains(., "Lunch 0 is quince")]//button[.="Always produce"]`)
	b.find(talk + `[contains(., "Lunch 0 is quince")][contains(., "Always produced")]`)
	b.inspect("matter-conversation")
	b.click(`//a[.="Back to the hold"]`)
	b.find(hit("Friday"))
	b.click(export + `//button[.="Count"]`)
	b.find(export + `//p[@class="figure"][. != "22 messages produced"]`)
	b.click(marked + `//tr[contains(., "Always produced")]//button[.="Unmark"]`)
	b.find(`//main[not(.//p[@class="figure"])]` + marked + `[count(tbody/tr) = 2]`)

	// A quotation of a withheld message is marked too. An export without the hold withholds both, and names the hold.
	p.writer(t, "dave")("> Counsel's advice on Falcon: settle for a quince")
	b.call("POST", "/refresh", nil, nil)
	b.find(hit("> Counsel") + `[contains(., "repeats a withheld message")][not(.//button[.="Withhold…"])]`)
	b.visit("#/cases?room=Lobby&purpose=Request")
	b.click(`//button[.="Count"]`)
	const toWithhold = `//table[@aria-label="Messages to withhold"]`
	b.find(toWithhold + `[count(.//a[.="Falcon"]) = 2]`)
	b.find(toWithhold + `//tr[contains(., "It repeats")]//a[contains(., "Lobby, message")]`)
	b.inspect("export-with-marks")
	b.click(labelled("//main", "Withhold what legal holds mark"))
	b.click(`//button[.="Count"]`)
	b.find(`//main[contains(., "It produces messages")]//a[.="Download"][contains(@href, "withhold_marked=false")]`)

	// Without a hold, the words of a search become the terms of an export.
	b.visit("#/search?filter=peregrine")
	b.find(hit("buyer"))
	b.inspect("search")
	b.waitUntilTrue(`const box = (selector) => document.querySelector("main form " + selector).getBoundingClientRect();
		return box("[name=purpose]").right <= box("[type=submit]").left`)
	b.click(`//a[.="Export for eDiscovery"]`)
	b.enter(labelled("//main", "Purpose"), "Request 114")
	b.click(`//button[.="Count"]`)
	b.find(`//a[.="Download"][contains(@href, "filter=peregrine")]`)
	b.inspect("export-by-terms")
}

func checkFalconExport(t *testing.T, p *place, file string) {
	t.Helper()
	out, err := exec.Command(p.verifier(), "--key", filepath.Join(p.dir, "pool.vkey"), file).CombinedOutput()
	if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	archive, err := zip.OpenReader(file)
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	var all, privilegeLog string
	for _, f := range archive.File {
		if f.FileInfo().IsDir() {
			continue
		}
		content, err := fs.ReadFile(archive, f.Name)
		if err != nil {
			t.Fatal(err)
		}
		all += string(content)
		if strings.HasSuffix(f.Name, "privilege-log.csv") {
			privilegeLog = string(content)
		}
	}
	if strings.Contains(all, "quince") || !strings.Contains(all, "closes on Friday") {
		t.Error("the export has a withheld or listed text, or lacks a hit")
	}
	if strings.Count(privilegeLog, "Attorney-client privilege") != 2 {
		t.Errorf("the privilege log is\n%s", privilegeLog)
	}
}
