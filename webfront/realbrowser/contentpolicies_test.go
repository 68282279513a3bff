package realbrowser

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/suite"
)

const (
	warningNotice = "Do not promise <b>returns</b>."
	blockNotice   = "Keep business in this chat."
)

// tempFile writes a file for the test, and returns its path.
func tempFile(t *testing.T, name, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// jsonLines runs a command with --json, and returns its lines.
func jsonLines[T any](t *testing.T, p *place, args ...string) (lines []T) {
	t.Helper()
	for text := range strings.Lines(p.verb(t, append(args, "--json")...)) {
		var line T
		if err := json.Unmarshal([]byte(text), &line); err != nil {
			t.Fatalf("%q prints %q: %v", args, text, err)
		}
		lines = append(lines, line)
	}
	return lines
}

func (p *place) setContentPolicy(t *testing.T, name, action, term, notice string) {
	t.Helper()
	terms := tempFile(t, "terms.txt", term)
	p.verb(t, "content-policy", "set", name, "--action", action, "--terms-file", terms, "--notice", notice)
}

// stopped is the XPath of a message that a content policy has stopped.
func stopped(text, notice string) string {
	return fmt.Sprintf(`//article[p=%q][*[@role="alert"]=%q]`, text, notice)
}

// Alice meets warnings and blocks, Bob reports her message, and Carol, a compliance officer, decides the report.
func TestWarnBlockAndReport(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	p.verb(t, "admin", "set", "carol@contoso.test", "--roles-add", "compliance-officer")
	p.setContentPolicy(t, "Returns", "warn", "riskless", warningNotice)
	p.setContentPolicy(t, "Channels", "block", "telegram", blockNotice)
	b := open(t, p.driver, p.page(1), "en")
	b.quiet = true // the browser reports each refusal as an error
	t.Cleanup(func() { consoleClean(b) })
	b.click(`//button[.="Alice"]`)
	b.click(lobby)

	warnAndBlockPosts(t, p, b)
	warnOfOtherMessages(t, b)
	warnAndBlockForms(b)
	outcomes := map[string]int{}
	for _, match := range auditlog.Decode[struct{ Outcome string }](p.audited(t, "content_matched")).Await(8) {
		outcomes[match.Outcome]++
	}
	if outcomes["overridden"] != 6 || outcomes["blocked"] != 2 {
		t.Errorf("the audit log has %v, want 6 overrides and 2 blocks", outcomes)
	}

	b.account("Sign out")
	b.click(`//button[.="Bob"]`)
	b.click(lobby)
	b.useBar(article("It is riskless"), "More actions")
	b.click(`//*[@role="menu"]/button[.="Report"]`)
	b.enter(labelled("//dialog", "Note (optional)"), "She told a <i>client</i> the same.")
	b.answer("Report")
	b.find(`//dialog//*[@role="alert"][.="Choose a reason."]`)
	b.click(`//dialog//label[contains(., "Misconduct")]`)
	b.inspect("report")
	b.answer("Report")
	b.find(`//*[@role="status"][.="Your report was sent."]`)

	carol := openConsole(t, p, "Carol")
	carol.visit("#/review")
	reachReport(t, p, carol)
	carol.press("o")
	carol.find(underReview + `[contains(., "Bob reported this for misconduct")][.//bdi="It is riskless"]` +
		`[.//q="She told a <i>client</i> the same."]`)
	carol.inspect("review-report")
	carol.decide("v")
	carol.find(`//dialog[contains(., "Only uninvolved compliance officers can read")]`)
	carol.inspect("review-report-note")
	carol.press("Training ordered" + enterKey)
	carol.find(`//nav[@aria-label="Queue"]//button[contains(., "Violation")]`)
}

// reachReport goes through the queue to its report, and checks that the report does not open by itself.
func reachReport(t *testing.T, p *place, b *browser) {
	b.wait("the report", func() bool {
		b.find(`//*[@class="reviewdesk"][not(@aria-busy)]//button[@aria-current]`)
		if len(b.texts(`[aria-keyshortcuts="O"]`)) > 0 {
			return true
		}
		b.press("j")
		return false
	})
	b.inspect("review-report-unopened")
	report := auditlog.Decode[struct{ Offset uint64 }](p.audited(t, "message_reported")).Await(1)
	id := fmt.Sprint("0-", report[len(report)-1].Offset)
	for _, read := range auditlog.Decode[struct{ Filter string }](p.audited(t, "admin_read")).Now() {
		if strings.HasSuffix(read.Filter, id) {
			t.Errorf("the officer has not opened the report, and the audit log has %s", read.Filter)
		}
	}
}

func warnAndBlockPosts(t *testing.T, p *place, b *browser) {
	warned, blocked := stopped("It is riskless", warningNotice), stopped("It is on Telegram", blockNotice)
	b.find(box)
	b.offline(true) // so that an automatic retry meets the warning
	b.enter(box, "It is riskless"+enterKey+"It is on Telegram"+enterKey)
	b.find(messages + `//article[@aria-busy="true"][p="It is on Telegram"]`)
	b.offline(false)
	b.find(blocked)
	b.call("POST", "/se/log", map[string]string{"type": "browser"}, nil) // forgets the errors of the outage

	b.call("POST", "/refresh", nil, nil)
	b.find(warned + `[.//button="Edit"]`)
	b.find(blocked + `[not(.//button="Send anyway")]`)
	b.enter(box, "It is Monday"+enterKey) // the outbox keeps the order, so a retry would come first
	b.find(article("It is Monday"))
	b.inspect("warning-and-block")
	b.click(blocked + `//button[.="Edit"]`)
	b.enter(box, strings.Repeat(backspaceKey, len("Telegram"))+"file"+enterKey)
	b.find(article("It is on file"))
	b.click(warned + `//button[.="Send anyway"]`)
	b.lacks(`//article[contains(@class, "unsent")]`)
	got := p.posted(t, "It is").Await(3)
	if !slices.Equal(got, []string{"It is Monday", "It is on file", "It is riskless"}) {
		t.Errorf("posted: %q", got)
	}
}

// warnOfOtherMessages overrides the warnings about an edit, the name of a file and a reply.
func warnOfOtherMessages(t *testing.T, b *browser) {
	sendAnyway := func(list, text string) {
		t.Helper()
		b.click(list + stopped(text, warningNotice) + `//button[.="Send anyway"]`)
		b.lacks(`//article[contains(@class, "unsent")]`)
		b.find(list + fmt.Sprintf(`//article[p=%q]`, text))
	}
	b.useBar(article("It is Monday"), "Edit")
	b.enter(box, ", and riskless"+enterKey)
	sendAnyway(messages, "It is Monday, and riskless")

	b.enter(`//input[@type="file"]`, tempFile(t, "riskless plan.txt", "plan"))
	b.enter(box, "The plan"+enterKey)
	sendAnyway(messages, "The plan")

	b.useBar(article("It is on file"), "Reply")
	b.find(threadPanel + `//article[p="It is on file"]`)
	b.enter(threadBox, "Quite riskless"+enterKey)
	sendAnyway(threadPanel, "Quite riskless")
}

func warnAndBlockForms(b *browser) {
	const warning = `//dialog[.//h1="Check your text"][.//p="` + warningNotice + `"]`
	b.account("Profile")
	b.enter(labelled("//dialog", "Status"), "Riskless funds"+enterKey)
	b.find(warning)
	b.inspect("warning-in-form")
	b.press(enterKey) // a second Enter goes back to the form
	b.find(`//dialog//*[@role="alert"][.="` + warningNotice + `"]`)
	b.answer("Save")
	b.answer("Send anyway")
	b.lacks(`//dialog`)

	b.click(`//button[.="Create room"]`)
	b.enter(labelled("//dialog", "Name"), "Telegram"+enterKey)
	b.find(`//dialog//*[@role="alert"][.="` + blockNotice + `"]`)
	b.enter(labelled("//dialog", "Name"), consoleAll+"Riskless"+enterKey)
	b.answer("Send anyway")
	b.find(`//h1[.="Riskless"]`)
}

// A compliance officer writes, tries, changes and removes a content policy in the console.
func TestContentPolicyPages(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	p.verb(t, "admin", "set", "carol@contoso.test", "--roles-add", "compliance-officer")
	alice := p.author(t, "alice")
	for _, text := range []string{"We guarantee <b>8%</b>.", "There is no guarantee.", "Guaranteed, off the record."} {
		alice.post(map[string]any{"text": text})
	}
	b := openConsole(t, p, "Carol")
	field := func(label string) string { return labelled("//main", label) }
	wantTerms := func(want ...string) {
		t.Helper()
		got := jsonLines[struct{ Terms []string }](t, p, "content-policy", "get", "Returns")[0].Terms
		if !slices.Equal(got, want) {
			t.Errorf("the policy has the terms %q, want %q", got, want)
		}
	}
	const policyLink, save = `//td/a[.="Returns"]`, `//main//button[@type="submit"]`

	b.click(`//nav//a[.="Content policies"]`)
	b.click(`//a[.="New policy"]`)
	b.enter(field("Name"), "Returns")
	b.enter(field("People"), "alice"+enterKey)
	b.enter(field("Terms"), "guarantee*\n\n/(open/\n!no guarantee\nriskless OR safe")
	b.click(save)
	b.find(`//*[@role="alert"][contains(., "Line 3: ")]`)
	b.inspect("policy-bad-line")
	b.press("off the record") // replaces the bad line, which is selected
	b.click(`//button[.="Try it on the past…"]`)
	b.answer("Try it")
	b.find(`//tr[td[1]="guarantee*"][td[2]="2"][td[3]="1"]//p[.="We guarantee <b>8%</b>."][mark="guarantee"]`)
	b.inspect("policy-trial")
	b.click(save)
	b.find(`//tr[td="Returns"][td="alice@contoso.test"]`)
	b.inspect("policies")
	wantTerms("guarantee*", "off the record", "!no guarantee", "riskless OR safe")
	if !jsonLines[struct{ Operators bool }](t, p, "content-policy", "get", "Returns")[0].Operators {
		t.Error("a new policy has no operators")
	}

	// Excel saves CSV in the code page of Windows.
	b.click(policyLink)
	b.enter(field("Or a file with the terms"), tempFile(t, "terms.csv", "Term\r\nGew\xe4hr\r\n\"safe, really\"\r\n"))
	b.click(save)
	b.find(`//*[@role="alert"][contains(., "code page")]`)
	b.inspect("policy-file")
	b.enter(field("Code page of the file"), "windows-1252"+enterKey)
	b.find(`//dialog[contains(., "Line 1 is taken for the header")]`)
	b.answer("Save anyway")
	b.click(policyLink)
	wantTerms("Gewähr", "safe, really")

	p.verb(t, "admin", "set", "audrey@contoso.test", "--roles-add", "administrator")
	p.verb(t, "approval", "on")
	b.click(`//button[.="Remove…"]`)
	b.enter(labelled("//dialog", "Reason"), "The desk has closed"+enterKey)
	b.find(`//dialog[.//h1="Your request waits"]`)
	wantTerms("Gewähr", "safe, really")
}
