package realbrowser

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"parley/internal/testutil/suite"
)

// forTerminal finds what only a user of the command line or the API can use.
var forTerminal = regexp.MustCompile("`|[ (“]--[a-z]|\\b(?:[Oo]ffset|[Rr]evision|events \\d|force=|sip:|admin:)")

// expectReadable checks the uppermost dialog, or else the page: it is not written for a terminal, and fits a phone.
func (b *browser) expectReadable(name string) {
	b.t.Helper()
	const part = `const part = [...document.querySelectorAll("main, dialog[open]")].at(-1);`
	b.photograph(name)
	var text string
	b.run(&text, part+`return part.innerText`)
	if word := forTerminal.FindString(text); word != "" {
		b.t.Errorf("%s contains %q:\n%s", name, word, text)
	}
	b.device(390, 844, true)
	var tooWide []string
	b.run(&tooWide, part+`return [...part.querySelectorAll("td, dd, p, button")]
		.filter((e) => e.getBoundingClientRect().right > innerWidth).map((e) => e.textContent)`)
	if len(tooWide) > 0 {
		b.t.Errorf("on a phone, %s cuts off %q", name, tooWide)
	}
	b.device(1280, 800, false)
}

// Losses, refusals, requests for approval and faults of feeds are sentences and tables.
func TestConsoleSpeaksToItsReader(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	p.verb(t, "group", "new", "Research", "--members-add", "alice,bob")
	p.verb(t, "category", "new", "Scratch", "--allowed-members-add", "*", "--retention", "7")
	for _, name := range []string{"alice", "bob"} {
		p.writer(t, name)("Project Falcon closes on Friday")
	}
	p.verb(t, "hold", "set", "Falcon", "--user", "alice,bob", "--reason", "Falcon v. Us")
	p.verb(t, "supervision", "set", "Analysts", "--user", "group:Research")
	b := openConsole(t, p, "Olivia")
	b.device(1280, 800, false)

	readLosses(b)
	readRefusals(b)
	readFaultsOfFeeds(t, p, b)
	readRequests(t, p, b)
}

func readLosses(b *browser) {
	b.visit("#/rooms/Lobby")
	b.enter(labelled("//main", "Category"), consoleAll+"Scratch")
	b.click(settingsCard + `//button[.="Save"]`)
	b.find(`//dialog[contains(., "Scratch")]//button[.="Save anyway"]`)
	b.expectReadable("loss-of-messages")
	b.answer("Cancel")

	// This loss arises after a preview without it, so the server refuses the change.
	b.visit("#/groups/Research")
	b.run(nil, `const { fetch } = window;
		window.fetch = (url, options) => {
			window.fetch = url.includes("what_if") ? fetch : window.fetch;
			return url.includes("what_if") ? Promise.resolve(Response.json({})) : fetch(url, options);
		}`)
	b.click(`//main//button[@aria-label="Remove Bob"]`)
	b.click(settingsCard + `//button[.="Save"]`)
	b.find(`//dialog[contains(., "Analysts")]//button[.="Accept the loss"]`)
	b.expectReadable("loss-refused")
	b.answer("Accept the loss")
	b.find(`//*[@role="status"][.="Saved."]`)
}

func readRefusals(b *browser) {
	b.visit("#/users/bob")
	b.click(`//main//header//button[.="Remove"]`)
	b.find(`//dialog//*[@role="alert"][contains(., "legal hold")]`)
	b.expectReadable("refusal")
	b.answer("Close")

	b.visit("#/policies")
	b.click(`//button[.="New policy"]`)
	b.enter(labelled("//dialog", "Name"), "site:London"+enterKey)
	b.find(`//dialog//*[@role="alert"][contains(., "would have no effect")]`)
	b.expectReadable("refusal-in-a-form")
	b.answer("Cancel")
}

func readFaultsOfFeeds(t *testing.T, p *place, b *browser) {
	blocked, damaged := filepath.Join(t.TempDir(), "journal"), t.TempDir()
	for name, dir := range map[string]string{"journal": blocked, "vault": damaged} {
		p.verb(t, "feed", "set", name, "--adapter", "jsonl", "--every", "0s", "--option", "dir="+dir)
	}
	var files []string
	carol := p.writer(t, "carol")
	b.wait("deliveries", func() bool {
		carol("for the archives")
		inBlocked, _ := filepath.Glob(filepath.Join(blocked, "journal-*"))
		files, _ = filepath.Glob(filepath.Join(damaged, "vault-*"))
		return len(inBlocked) > 0 && len(files) > 1
	})
	if err := os.Rename(blocked, blocked+"-moved"); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{blocked, files[0]} {
		if err := os.WriteFile(name, []byte("discount\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	carol("after the fault")
	b.devTools("Browser.setDownloadBehavior", map[string]any{"behavior": "allow", "downloadPath": t.TempDir()}, nil)
	b.visit("#/feeds")
	b.click(`//section[@aria-label="Feed vault"]//button[.="Prove…"]`)
	b.click(`//dialog//button[.="Download"]`)
	b.find(`//dialog//p[starts-with(., "Not proven")]`)
	b.answer("Close")
	b.wait("both faults", func() bool {
		b.visit("#/feeds")
		b.find(`//section[@aria-label="Feed vault"]`)
		return len(b.texts("main .card:has(.banner.warn)")) == 2
	})
	b.expectReadable("failing-feeds")
	b.visit("#/overview")
	b.run(nil, `document.querySelector("[aria-label='To do']").scrollIntoView()`)
	b.expectReadable("failing-feeds-in-the-overview")
	b.visit("#/compliance")
	b.expectReadable("failing-feeds-for-officers")
}

func readRequests(t *testing.T, p *place, olivia *browser) {
	p.verb(t, "admin", "set", "audrey@contoso.test", "--roles-add", "administrator")
	p.verb(t, "approval", "on")
	olivia.renewSignIn("olivia")
	olivia.visit("#/holds/hold/Falcon")
	olivia.click(`//main//button[.="Release…"]`)
	olivia.enter(labelled("//dialog", "Reason"), "Settled")
	olivia.expectReadable("approval-asking")
	olivia.answer("Ask for approval")
	olivia.find(`//dialog[.//h1="Your request waits"]`)
	olivia.expectReadable("approval-asked")

	audrey := openConsole(t, p, "Audrey")
	audrey.visit("#/approvals")
	audrey.find(`//section[contains(., "Falcon")]//table`)
	audrey.expectReadable("approval")
	audrey.click(`//button[.="Approve"]`)
	audrey.click(`//dialog//summary`)
	audrey.expectReadable("approval-confirming")
}
