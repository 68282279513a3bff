package realbrowser

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

// Bob reports a message, and Carol acts on it. Then an examiner asks her for the quarter's violations and actions.
func TestExaminersQuestion(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	if now := time.Now().UTC(); now.Month()%3 == 0 && now.AddDate(0, 0, 1).Day() == 1 {
		waitUntilDayHas(5 * time.Minute) // the quarter must not end during the test
	}
	p := start(t)
	p.sandbox(t)
	p.setContentPolicy(t, "Returns", "flag", "riskless", warningNotice)
	alice := p.author(t, "alice")
	for _, text := range []string{"It is riskless", "Nothing is riskless", "You are useless"} {
		alice.post(map[string]any{"text": text})
	}
	b := reportBeforeAnyOfficer(t, p)
	decideAndAct(b)

	downloads := t.TempDir()
	b.devTools("Browser.setDownloadBehavior", map[string]any{"behavior": "allow", "downloadPath": downloads}, nil)
	b.visit("#/compliance")
	b.run(nil, `window.clicks = 0; addEventListener("click", () => window.clicks++, true)`)
	b.click(`//nav//a[.="Review"]`)
	b.click(`//button[.="Violations"]`)
	b.click(`//*[@role="menu"]/button[.="This quarter"]`)
	b.find(`//tbody[count(tr)=2]/tr[contains(., "Warned in writing")]` +
		`//ul[@aria-label="Actions"][contains(., "Hidden")][contains(., "Held")][contains(., "Carol")]`)
	b.click(`//a[.="Download as CSV"]`)
	var file string
	b.wait("the file", func() bool {
		content, err := os.ReadFile(filepath.Join(downloads, "review-items.csv"))
		file = string(content)
		return err == nil && strings.Count(file, ",violation,") == 2
	})
	var clicks int
	b.run(&clicks, `return window.clicks`)
	if clicks == 0 || clicks > 5 {
		t.Errorf("the answer took %d clicks", clicks)
	}
	if !strings.Contains(file, "hidden by carol@") || !strings.Contains(file, "'=2+2") ||
		strings.Contains(file, "Bob") {
		t.Errorf("the file has %s", file)
	}
	b.inspect("review-violations")

	b.enter(labelled("//main", "Content policy"), "Nonesuch"+enterKey)
	b.enter(labelled("//main", "Content policy")+`[@aria-invalid="true"]`, consoleAll+"Returns"+enterKey)
	b.find(`//tbody[count(tr)=1]//q[.="=2+2 <b>corrected</b>"]`)
	b.click(`//a[.="Go through these items"]`)
	b.find(underReview + `[.//bdi="It is riskless"]`)
	b.click(`//a[.="Filter and export"]`)
	b.click(`//button[.="Last quarter"]`)
	b.find(`//*[.="There are no such items for you."]`)
	b.find(labelled("//main", "Content policy") + `[@value="Returns"]`)
}

// reportBeforeAnyOfficer returns the console of Carol, who becomes an officer after the report.
func reportBeforeAnyOfficer(t *testing.T, p *place) *browser {
	p.verb(t, "admin", "set", "connie@contoso.test", "--roles-set", "auditor")
	b := open(t, p.driver, p.page(1), "en")
	b.click(`//button[.="Bob"]`)
	b.click(lobby)
	b.useBar(article("You are useless"), "More actions")
	b.click(`//*[@role="menu"]/button[.="Report"]`)
	b.click(`//dialog//label[contains(., "Harassment")]`)
	b.answer("Report")
	b.find(`//body[count(dialog)=1]/dialog[contains(., "Nobody can receive your report yet")]`)
	b.inspect("report-nobody")
	b.answer("Close")

	p.verb(t, "admin", "set", "carol@contoso.test", "--roles-add", "compliance-officer")
	b.account("Sign out")
	b.click(`//button[.="Carol"]`)
	b.wait("the notice", func() bool { // it passes, so a busy machine may need another attempt
		b.find(lobby) // the event that brings the rooms shows the notice first
		var notice string
		b.run(&notice, `return new Promise(requestAnimationFrame)
			.then(() => document.querySelector(".toast")?.textContent ?? "")`)
		if notice == "" {
			b.call("POST", "/refresh", map[string]any{}, nil)
		}
		return notice == "Reported messages wait for your review in the console."
	})
	return openConsole(t, p, "Carol")
}

func decideAndAct(b *browser) {
	const idle = `//*[@class="reviewdesk"][not(@aria-busy)]`
	b.click(`//a[.="1 report waits"]`)
	b.click(idle + `//button[@aria-keyshortcuts="O"]`) // the newest item comes first, because it is a report
	for _, action := range [][2]string{{"Hide", "Hidden"}, {"Hold", "Held"}} {
		b.click(idle + `//button[.="` + action[0] + `…"][not(@hidden)]`)
		b.find(`//dialog[contains(., "can reveal the reporter")]`)
		b.inspect("review-" + action[0])
		b.answer(action[0] + " anyway")
		b.find(underReview + `/ul[@aria-label="Actions"][contains(., "` + action[1] + `")]`)
	}
	b.inspect("review-actions")
	b.decide("v")
	b.press("Warned in writing, and thanked Bob" + enterKey)
	b.find(`//*[@class="waits"][not(a)]`)
	b.find(underReview + `[.//bdi="It is riskless"]`)
	b.decide("v")
	b.press("=2+2 <b>corrected</b>" + enterKey)
	b.find(underReview + `[.//bdi="Nothing is riskless"]`)
	b.decide("f")
	b.find(endOfQueue)
}
