package realbrowser

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

// An officer puts up a wall and looks after it, without a terminal. The command line sets the scene, and plays the second administrator.
func TestWallsInConsole(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	const markup = "<b>Deal & Co"
	p.verb(t, "group", "new", "Banking", "--members-add", "alice")
	p.verb(t, "group", "new", "Research", "--members-add", "bob,audrey")
	p.verb(t, "room", "new", markup, "--category", "General", "--members-add", "alice,bob")
	b, downloads := openConsole(t, p, "Olivia"), t.TempDir()
	b.call("POST", "/goog/cdp/execute", map[string]any{"cmd": "Browser.setDownloadBehavior", "params": map[string]any{"behavior": "allow", "downloadPath": downloads}}, nil)
	field := func(label string) string { return labelled("//main", label) }
	day := func(path string, days int) {
		b.find(path)
		b.run(nil, `document.evaluate(arguments[0], document).iterateNext().value = arguments[1]`, path, time.Now().AddDate(0, 0, days).Format(time.DateOnly))
	}
	saved := func(control, pattern string) (content string) {
		b.click(control)
		b.wait(pattern, func() bool {
			names, _ := filepath.Glob(filepath.Join(downloads, pattern))
			for _, name := range names {
				all, _ := os.ReadFile(name)
				content = string(all)
			}
			return content != ""
		})
		return content
	}
	step := func(name string, do func()) {
		defer func() { b.t = t }()
		if !t.Run(name, func(t *testing.T) { b.t = t; do() }) {
			t.FailNow()
		}
	}
	const crossing = `//table[@aria-label="Wall crossings"]//tr`

	step("trial", func() {
		b.click(`//nav[@aria-label="Administration"]//a[.="Information barriers"]`)
		b.click(`//main//a[.="New barrier"]`)
		b.enter(field("Name"), "deals")
		b.enter(field("Between"), "Banking")
		b.enter(field("And"), "Reserch"+enterKey)
		b.find(`//div[label="And"]/p[@role="alert"][contains(., "Reserch")]`)
		b.enter(field("Exempt rooms"), "Announcements"+enterKey)
		day(field("Also try it on the past, from"), -30)
		b.enter(field("And"), consoleAll+"Research"+enterKey)
		b.find(`//section[h2="If it is put up now"][contains(., "Audrey of Research (auditor)")]//tr[td="Bob"][contains(., "` + markup + `")]`)
		b.find(`//table[@aria-label="Rooms that have had both sides"]//tr[td="` + markup + `"][td="Both at once"]`)
		b.click(`//button[.="Put up the barrier…"]`)
		b.find(`//dialog[contains(., "stops everybody’s posts")]`)
		b.answer("Put up")
		b.find(`//main[.//h1="deals"]//table[@aria-label="Frozen rooms"]//a[.="Lobby"]`)
		var text string
		b.run(&text, `return document.body.innerText`)
		if strings.Contains(text, "Not saved") {
			b.t.Errorf("the barrier stands, and the page says %q", text)
		}
	})
	step("frozen rooms", func() {
		b.click(`//button[@aria-label="Give to Banking: ` + markup + `"]`)
		b.answer("Give")
		b.find(`//table[@aria-label="Frozen rooms"][not(contains(., "` + markup + `"))]`)
		b.click(`//button[@aria-label="Exempt: Lobby"]`)
		b.answer("Exempt")
		b.find(`//main[not(.//table[@aria-label="Frozen rooms"]//a[.="Lobby"])]//li[.="Lobby"]`)
	})
	step("suggestions for a new room", func() {
		b.visit("#/rooms")
		b.click(`//button[.="New room"]`)
		b.enter(labelled("//dialog", "Managers"), "alice"+enterKey)
		b.enter(labelled("//dialog", "Members"), "b")
		b.find(`//dialog//*[@role="listbox"][contains(., "Banking")][not(contains(., "Bob"))]`)
		b.enter(labelled("//dialog", "Name"), "Pitch")
		b.click(`//dialog//button[.="Cancel"]`)
	})
	step("crossing", func() {
		p.verb(t, "wall", "cross", markup, "--user", "bob", "--reason", "values the target", "--until", time.Now().AddDate(0, 0, 7).Format(time.DateOnly))
		b.visit("#/overview")
		b.click(`//main//*[contains(., "Waiting for a second administrator: 1 wall crossing.")]//a[.="Approvals"]`)
		b.click(`//section[h2="Wall crossings that wait"]//tr[td="Bob"]//button[.="Approve…"]`)
		b.answer("Approve")
		b.find(`//main[.//h1="Approvals"][not(.//section[h2="Wall crossings that wait"])]`)
		b.visit("#/walls/crossings")
		b.click(crossing + `[td="Bob"][contains(., "by olivia@")]//button[.="End…"]`)
		b.answer("End")
		b.find(`//p[starts-with(., "Nobody crosses")]`)
		b.click(`//button[.="Apply for a wall crossing…"]`)
		b.enter(labelled("//dialog", "Person"), "Audrey")
		b.enter(labelled("//dialog", "Room"), markup)
		day(labelled("//dialog", "Until"), 3)
		b.enter(labelled("//dialog", "Reason"), "review"+enterKey)
		b.find(crossing + `[td="Audrey"][.//button="Withdraw…"][not(.//button="Approve…")]`)
	})
	step("insiders", func() {
		b.click(crossing + `//a[.="` + markup + `"]`)
		b.click(`//main//a[.="Insider list"]`)
		b.enter(field("Purpose"), "request 12"+enterKey)
		b.find(`//table[@aria-label="Insiders"]//tr[.//a="Bob"][contains(., "approved by Olivia: values the target")]`)
		if file := saved(`//a[.="Download as CSV"]`, "insiders.csv"); !strings.Contains(file, "Alice,alice@") {
			b.t.Errorf("the file has %q", file)
		}
	})
	step("summary of insiders", func() {
		b.find(`//table[@aria-label="Summary of insiders"][count(.//tr[.//a="Bob"]) = 1]` +
			`//tr[.//a="Bob"][contains(., "In 2 periods")][contains(., "values the target")]`)
		file := saved(`//button[.="Download the summary as CSV"]`, "insiders-summary.csv")
		if strings.Count(file, `"bob@`) != 1 {
			b.t.Errorf("the file has %q", file)
		}
	})
	step("leaving a side", func() {
		b.visit("#/groups/Research")
		b.find(`//main[contains(., "Information barrier deals: is a side")]`)
		b.click(`//main//li[contains(., "Bob")]//button`)
		b.click(`//main//button[.="Save"]`)
		b.find(`//dialog//tr[contains(., "Bob")][td="Research (deals)"][contains(., "` + markup + `")]`)
		b.answer("Save anyway")
		b.find(`//main[not(.//li[contains(., "Bob")])]`)
		b.visit("#/walls/wall/deals")
		b.find(`//table[@aria-label="People who left a side"]//tr[td="Bob"][td="Research"]`)
		p.verb(t, "group", "set", "Research", "--members-add", "bob")
	})
	step("both sides and the proof", func() {
		p.verb(t, "group", "set", "Banking", "--members-add", "bob")
		b.visit("#/walls")
		b.click(`//tr[contains(., "1 person on both sides")][contains(., "1 wall crossing to approve")]//a[.="deals"]`)
		b.find(`//section[h2="People on both sides"]//a[.="Bob"]`)
		b.run(nil, `const { click } = HTMLElement.prototype;
			HTMLAnchorElement.prototype.click = function () { window.asked = this.href; click.call(this); }`)
		if file := saved(`//button[.="Download the proof"]`, "*.zip"); !strings.Contains(file, "report.txt") {
			b.t.Errorf("the proof has %.200q", file)
		}
		var asked string
		if b.run(&asked, `return window.asked`); !strings.Contains(asked, "short=true") {
			b.t.Errorf("a node of release 0.7 would answer %s with all events", asked)
		}
	})
	step("auditor", func() {
		a := openConsole(b.t, p, "Audrey")
		a.visit("#/walls/wall/deals")
		a.find(`//main[.//section[h2="Wall crossings"]//td="Audrey"]` +
			`[count(.//button[not(@hidden)]) = 1]//button[.="Download the proof"]`)
	})
	step("removal", func() {
		b.click(`//button[.="Remove…"]`)
		b.answer("Remove")
		b.find(`//main[contains(., "There are no information barriers")]`)
	})
}
