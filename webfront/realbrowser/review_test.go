package realbrowser

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/suite"
)

const (
	underReview   = `//*[@aria-label="Under review"]`
	readyToDecide = `//button[@aria-keyshortcuts="N"][@aria-disabled="false"]`
	endOfQueue    = `//main[not(.//*[@aria-busy])]//h2[.="You have reached the end"]`
)

// roomAuthor writes in a room without a browser.
type roomAuthor struct {
	*user
	room string // its path
}

func (p *place) author(t *testing.T, name string) roomAuthor {
	t.Helper()
	room := jsonLines[struct{ ID string }](t, p, "room", "get", "Lobby")[0]
	return roomAuthor{user: client(t, p.page(1), name), room: "/rooms/" + room.ID}
}

func (a roomAuthor) write(method, path string, message map[string]any) (id int) {
	a.t.Helper()
	message["key"] = rand.Text()
	body, err := json.Marshal(message)
	if err != nil {
		a.t.Fatal(err)
	}
	var posted struct{ ID int }
	a.ask(method, a.room+path, "application/json", body, &posted)
	return posted.ID
}

func (a roomAuthor) post(message map[string]any) (id int) {
	a.t.Helper()
	return a.write("POST", "/posts", message)
}

// decide presses keys as soon as the displayed item can be decided.
func (b *browser) decide(keys string) {
	b.t.Helper()
	b.find(readyToDecide)
	b.press(keys)
}

// reviewScene is a pool in which Carol is a compliance officer, and Erin reviews what Alice, Bob and Dave write.
type reviewScene struct {
	*place
	t                 *testing.T
	authors           []roomAuthor
	officer, reviewer *browser
}

// A reviewer decides 100 items by keyboard and escalates one. The officer's report passes the offline check only when
// all items are closed.
func TestReviewersHour(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	s := &reviewScene{place: start(t), t: t}
	s.sandbox(t)
	s.verb(t, "admin", "set", "carol@contoso.test", "--roles-add", "compliance-officer")
	s.verb(t, "admin", "set", "erin@contoso.test", "--roles-add", "reviewer")
	s.setContentPolicy(t, "Returns", "flag", "guarantee*", warningNotice)
	s.officer = openConsole(t, s.place, "Carol")
	s.createSupervision()
	s.writeHundredMessages()

	s.reviewer = openConsole(t, s.place, "Erin")
	s.reviewer.find(`//h1[.="Review"]`)
	if links := s.reviewer.texts(`[aria-label="Administration"] a`); !slices.Equal(links, []string{"Review"}) {
		t.Errorf("a reviewer has the links %q", links)
	}
	s.decideFirstFour()
	for range 96 {
		s.reviewer.decide("n")
	}
	s.reviewer.find(endOfQueue)
	s.reviewer.inspect("review-end")
	s.reviewer.press("k")
	s.reviewer.decide("f")
	s.reviewer.find(`//dialog[contains(., "“False positive” replaces “No issue”")]`)
	s.reviewer.press(enterKey)
	s.reviewer.find(`//dialog//*[@role="alert"][.="This is needed."]`)
	s.reviewer.inspect("review-correction")
	s.reviewer.press("It only confirms an order" + enterKey)
	s.reviewer.find(endOfQueue)
	s.wantVerdicts(map[string]int{"no-issue": 97, "false-positive": 2, "violation": 1, "escalated": 1})
	s.wantReport("INCOMPLETE")

	s.closeEscalation()
	s.closeInBulk()
	s.wantVerdicts(map[string]int{"no-issue": 99, "false-positive": 2, "violation": 2, "escalated": 1, "bulk": 49})
	s.wantReport("COMPLETE")
	s.changeAndRemoveSupervision()
}

func (s *reviewScene) createSupervision() {
	b := s.officer
	b.click(`//nav//a[.="Supervisions"]`)
	b.click(`//a[.="New supervision"]`)
	b.enter(labelled("//main", "Name"), "Desk")
	b.enter(labelled("//main", "Supervised people"), "alice;bob;dave"+enterKey)
	b.enter(labelled("//main", "Reviewers"), "erin"+enterKey)
	b.enter(labelled("//main", "Every"), consoleAll+"5s")
	b.enter(labelled("//main", "Due after"), consoleAll+"30s")
	b.enter(labelled("//main", "Sample"), consoleAll+"200 %"+enterKey)
	b.enter(labelled("//main", "Sample")+`[@aria-invalid="true"]`, consoleAll+"100 %"+enterKey)
	b.find(`//h1[.="Desk"]`)
	b.inspect("supervision")
}

func (s *reviewScene) writeHundredMessages() {
	for _, name := range []string{"alice", "bob", "dave"} {
		s.authors = append(s.authors, s.author(s.t, name))
	}
	alice, bob, dave := s.authors[0], s.authors[1], s.authors[2]
	first := alice.post(map[string]any{"text": "Tell Fabrikam that we guarantee <b>eight</b> percent."})
	alice.write("PUT", fmt.Sprint("/posts/", first), map[string]any{"text": "Tell Fabrikam that it is guaranteed."})
	bob.post(map[string]any{"text": "The prospectus gives no guarantee.", "reply_to": first})
	var upload struct{ File any }
	dave.ask("POST", dave.room+"/files/1?name=fees.txt&size=4", "application/octet-stream", []byte("fees"), &upload)
	dave.post(map[string]any{"text": "The fees, guaranteed until May.", "files": []any{upload.File}})
	s.writeOrders(96)
	s.waitForOpenItems(100)
}

func (s *reviewScene) writeOrders(count int) {
	for i := range count {
		s.authors[i%len(s.authors)].post(map[string]any{"text": fmt.Sprintf("Order %d is filled.", 4700+i)})
	}
}

func (s *reviewScene) waitForOpenItems(want int) {
	s.t.Helper()
	s.officer.wait(fmt.Sprint(want, " open items"), func() bool {
		var queue struct{ Open int }
		s.officer.run(&queue, `return fetch("/api/v1/supervisions/Desk").then((r) => r.json())`)
		return queue.Open == want
	})
}

func (s *reviewScene) decideFirstFour() {
	b := s.reviewer
	b.find(underReview + `//bdi[.="Tell Fabrikam that we guarantee <b>eight</b> percent."][mark="guarantee"]`)
	b.find(`//ol[@aria-label="Thread"][li[@aria-current]//ol[@aria-label="Versions"]][contains(., "prospectus")]`)
	b.find(`//ol[@aria-label="Conversation"][contains(., "Order 4700")]`)
	b.inspect("review")
	b.decide("e")
	b.press(enterKey)
	b.find(`//dialog//*[@role="alert"][.="This is needed."]`)
	b.press("A promise to a client" + enterKey)
	b.decide("v")
	b.press("Alice has withdrawn it in writing")

	// The dialog is closed while its verdict is on the way. The next key must not replace that verdict.
	b.run(nil, `const dialog = document.querySelector("dialog[open]");
		dialog.querySelector("form").requestSubmit();
		dialog.close();`)
	b.find(underReview + `[contains(., "The prospectus")]`)

	// The key is pressed again while the verdict is on its way, and again at the moment when the next item is painted.
	b.find(readyToDecide)
	b.run(nil, `const desk = document.querySelector(".reviewdesk");
		const press = () => desk.dispatchEvent(new KeyboardEvent("keydown", { key: "f", bubbles: true }));
		const observer = new MutationObserver(() => {
			press();
			desk.ariaBusy || observer.disconnect();
		});
		observer.observe(desk, { attributeFilter: ["aria-busy"] });`)
	b.press("f")
	b.find(readyToDecide)
	b.devTools("Input.dispatchKeyEvent", map[string]any{"type": "keyDown", "key": "f", "autoRepeat": true}, nil)
	b.find(readyToDecide)
	s.wantVerdicts(map[string]int{"escalated": 1, "violation": 1, "false-positive": 1})
	reads := auditlog.Decode[struct{ Items []any }](s.place.audited(s.t, "messages_shown"))
	shownItems := auditlog.New(s.t, func() (items []any) {
		for _, read := range reads.Now() {
			items = append(items, read.Items...)
		}
		return items
	})
	shownItems.AwaitExactly(4)

	var file string
	b.run(&file, `return fetch(document.querySelector("li[aria-current] a[download]").href).then((r) => r.text())`)
	if file != "fees" {
		s.t.Errorf("the item's file has %q", file)
	}
	b.decide("n")
}

func (s *reviewScene) closeEscalation() {
	b := s.officer
	b.visit("#/compliance")
	b.find(`//section[@aria-label="Items to review"][contains(., "1 overdue")]`)
	b.inspect("compliance-overview")
	b.click(`//a[.="Items to review"]`)
	b.find(`//ul[@aria-label="Earlier verdicts"]/li[contains(., "Erin")][q="A promise to a client"]`)
	b.inspect("review-escalated")
	b.decide("v")
	b.press("The client was corrected" + enterKey)
	b.find(endOfQueue)
}

// closeInBulk closes 49 of 51 items together: one is unticked, and one is beyond the limit.
func (s *reviewScene) closeInBulk() {
	b := s.reviewer
	waitUntilDayHas(2 * time.Minute) // only items of one day are closed together
	s.writeOrders(51)
	s.waitForOpenItems(51)
	b.press(tabKey + enterKey) // Look again
	b.decide("b")
	b.find(underReview + `/strong[contains(., "of 50 items")][not(starts-with(., "50"))][not(starts-with(., "0"))]`)
	b.press(tabKey + " ")
	b.inspect("review-bulk")
	ticked := func() int { return len(b.texts(".context :checked")) }
	for before := ticked(); before != 49; before = ticked() { // on a busy machine, all the steps outlast one wait
		b.wait("another item to be ticked", func() bool {
			b.run(nil, `document.querySelector(".context").scrollBy(0, 100);
				return new Promise((done) => requestAnimationFrame(() => setTimeout(done)))`)
			return ticked() > before
		})
	}
	for range 3 {
		b.decide("n")
	}
	b.find(endOfQueue)
}

// waitUntilDayHas waits for the next day in UTC if less than some time is left of this one.
func waitUntilDayHas(needed time.Duration) {
	const day = 24 * time.Hour
	if left := time.Until(time.Now().Truncate(day).Add(day)); left < needed {
		time.Sleep(left)
	}
}

// wantVerdicts compares the numbers of verdicts in the audit log. Those in bulk count as "bulk".
func (s *reviewScene) wantVerdicts(want map[string]int) {
	s.t.Helper()
	type reviewed struct {
		Verdict string
		Bulk    bool
	}
	total := 0
	for _, n := range want {
		total += n
	}
	got := map[string]int{}
	for _, line := range auditlog.Decode[reviewed](s.place.audited(s.t, "message_reviewed")).Await(total) {
		if line.Bulk {
			line.Verdict = "bulk"
		}
		got[line.Verdict]++
	}
	if !maps.Equal(got, want) {
		s.t.Fatalf("the audit log has the verdicts %v, want %v", got, want)
	}
}

// wantReport downloads the report by keyboard, and compares the result of its offline check.
func (s *reviewScene) wantReport(result string) {
	s.t.Helper()
	b, downloads := s.officer, s.t.TempDir()
	b.devTools("Browser.setDownloadBehavior", map[string]any{"behavior": "allow", "downloadPath": downloads}, nil)
	b.visit("#/supervisions/supervision/Desk")
	b.tabTo("Download the report")
	b.press(enterKey)
	var reports []string
	b.wait("the report", func() bool {
		var err error
		reports, err = filepath.Glob(filepath.Join(downloads, "*.zip"))
		return err == nil && len(reports) == 1
	})
	key := filepath.Join(s.dir, "pool.vkey")
	out, err := exec.CommandContext(s.t.Context(), s.verifier(), "--key", key, reports[0]).CombinedOutput()
	if !strings.HasPrefix(string(out), result+":") || (err == nil) != (result == "COMPLETE") {
		s.t.Errorf("parley-verify does not say %s: %v\n%s", result, err, out)
	}
}

func (s *reviewScene) changeAndRemoveSupervision() {
	b := openConsole(s.t, s.place, "Carol") // these changes need a sign-in of the last five minutes
	b.visit("#/supervisions/supervision/Desk")
	b.enter(labelled("//main", "Sample"), consoleAll+"5%"+enterKey)
	b.answer("Save anyway")
	b.find(labelled("//main", "Sample") + `[@value="5%"]`)
	b.click(`//button[.="Remove…"]`)
	b.answer("Remove")
	b.find(`//button[.="Start again"]`)
	b.click(`//a[.="All supervisions"]`)
	b.find(`//tr[td="Desk"][td="Removed"]`)
	b.inspect("supervisions")
	b.visit("#/activity?about=supervision")
	b.find(`//tr[contains(., "Carol")][contains(., "Removed the supervision")]`)
}
