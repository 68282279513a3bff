package realbrowser

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

// signedInSandbox starts a sandbox, and returns Alice's browser in the room Operations, and the command line.
func signedInSandbox(t *testing.T) (p *place, alice *browser, command func(...string)) {
	suite.Long(t)
	p = start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	alice = open(t, p.driver, p.page(1), "en")
	alice.call("POST", "/window/rect", map[string]int{"width": 1366, "height": 768}, nil)
	alice.enter(address, "alice")
	alice.enter(password, "parley"+enterKey)
	alice.click(operations)
	alice.find(`//main//h1[.="Operations"]`)
	return p, alice, func(args ...string) {
		t.Helper()
		if out, err := exec.Command(p.parley, append(args, "--dir", p.dir)...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
	}
}

// inAddIn takes steps in the frame of the add-in.
func (b *browser) inAddIn(steps func()) {
	b.t.Helper()
	b.find(`//aside//iframe`)
	b.call("POST", "/frame", map[string]int{"id": 0}, nil)
	steps()
	b.call("POST", "/frame/parent", struct{}{}, nil)
}

const draftIs = `return document.querySelector("main textarea").value === arguments[0]`

func TestAddInKnowsItsRoom(t *testing.T) {
	p, alice, command := signedInSandbox(t)
	alice.click(`//main//button[@aria-label="Settings"]`)
	alice.click(`//select[@id="room-addin"]/option[.="Handover"]`)
	alice.answer("Save")
	alice.inAddIn(func() { alice.find(`//p[.="Alice in Operations"]`) })
	alice.find(`//body[not(.//dialog)]`)
	alice.enter(box, "typed")
	alice.waitUntilTrue(draftIs, "typed")
	command("room", "set", "Operations", "--name", "<b>Desk :smile:")
	client(t, p.page(1), "alice").ask("PATCH", "/me/preferences", "application/json", []byte(`{"theme":"dark"}`), nil)
	alice.inAddIn(func() {
		alice.find(`/html[contains(@style, "dark")]//p[.="Alice in <b>Desk :smile:"]`)
		alice.enter(`//button`, enterKey)
	})
	const draft = "typed\nHandover of <b>Desk :smile:: nothing is open."
	alice.waitUntilTrue(draftIs, draft)
	alice.waitUntilTrue(`return document.activeElement.localName === "iframe"`)

	elsewhere := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `<!doctype html><title>Elsewhere</title><script>
			onload = () => parent.postMessage({ type: "parley.draft", text: "foreign" }, "*");</script>`)
	}))
	defer elsewhere.Close()
	alice.quiet = true // the browser reports the context that it has not delivered
	alice.run(nil, `addEventListener("message", (e) => (window.heard = e.data.text))`)
	alice.inAddIn(func() { alice.run(nil, `setTimeout(() => (location = arguments[0]))`, elsewhere.URL) })
	alice.waitUntilTrue(draftIs+` && window.heard === "foreign"`, draft)

	alice.run(nil, `window.heard = ""`)
	command("addin", "set", "Handover", "--url", elsewhere.URL) // that ends the trust
	alice.waitUntilTrue(draftIs+` && window.heard === "foreign"`, draft)
	alice.find(messages + `[not(.//article)]`)
	alice.enter(box, enterKey)
	alice.find(messages + `//article[contains(., "<b>Desk :smile:")]`)
}

func TestDailyHabits(t *testing.T) {
	p, alice, command := signedInSandbox(t)
	alice.enter(box, "/remind me"+enterKey)
	alice.answer("Edit")
	alice.find(`//body[not(.//dialog)][not(.//article)]`)
	alice.enter(box, " later"+enterKey)
	alice.answer("Send anyway")
	alice.find(messages + `//article[contains(., "/remind me later")]`)
	alice.enter(box, "/etc/hosts, @all"+enterKey)
	alice.find(messages + `//article[p/bdi="@all"]`)

	command("room", "set", "Operations", "--members-add", "*")
	alice.find(`//main//button[@data-count="Everybody"]`)

	var unlisted struct{ ID string }
	carol := client(t, p.page(1), "carol")
	carol.ask("POST", "/direct", "application/json", []byte(`{"with":["alice"]}`), &unlisted)
	alice.enter(box, "only for Operations")
	alice.run(nil, `location.hash = arguments[0]`, unlisted.ID) // the tab does not know that room yet
	alice.find(`//main//h1[.="Carol"]`)
	alice.waitUntilTrue(draftIs, "")
	alice.click(operations)
	alice.find(`//nav[not(.//a[@aria-label="Carol"])]`)
	carol.ask("POST", "/rooms/"+unlisted.ID+"/posts", "application/json", []byte(`{"key":"k","text":"Hello"}`), nil)
	alice.find(`//nav//a[@aria-label="Carol"]`)

	command("user", "set", "bob", "--display-name", "Robert Ode")
	bob := client(t, p.page(1), "bob")
	var direct struct{ ID string }
	bob.ask("POST", "/direct", "application/json", []byte(`{"with":["alice"]}`), &direct)
	bob.ask("POST", "/rooms/"+direct.ID+"/posts", "application/json", []byte(`{"key":"k","text":"Hello"}`), nil)
	alice.find(`//nav//a[@aria-label="Robert Ode"]`)
	alice.enter(`//input[@aria-controls="switcher"]`, "bob"+enterKey)
	alice.find(`//main//h1[.="Robert Ode"]`)
	alice.click(`//main//button[@aria-label="People"]`)
	change := `{"status":"On holiday","status_until":"` + time.Now().Add(time.Hour).Format(time.RFC3339) + `"}`
	bob.ask("PATCH", "/me/profile", "application/json", []byte(change), nil)
	alice.enter(box, "@bo")
	for _, place := range []string{`//main/header`, `//aside`, `//*[@role="option"]`} {
		alice.find(place + `//bdi[.="On holiday"]`)
	}
	alice.run(nil, `const now = Date.now; Date.now = () => now() + 3_600_000`)
	alice.find(`//body[not(.//bdi[.="On holiday"])]`)

	command("room", "set", "Announcements", "--read-only")
	const archived = `.//a[.="Announcements"]`
	alice.click(`//nav//a[@href="#/browse"]`)
	alice.find(`//div[@class="browse"][.//a[.="Lobby"]][not(` + archived + `)]`)
	alice.enter(`//div[@class="browse"]//input`, "announ")
	alice.find(`//div[@class="browse"][` + archived + `]`)
}

func TestLanguageIsReportedAfterTheFirstMessages(t *testing.T) {
	_, alice, _ := signedInSandbox(t)
	alice.waitUntilTrue(`const [messages, report] = ["/history", "/me/preferences"].map((path) =>
			performance.getEntriesByType("resource").find((request) => request.name.includes(path)));
		return report?.startTime >= messages?.responseEnd`)
}

func TestCreateRoomOpensTheOwnPage(t *testing.T) {
	_, alice, command := signedInSandbox(t)
	var opened atomic.Bool
	ownPage := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { opened.Store(true) }))
	defer ownPage.Close()
	command("config", "set", "--room-management-url", ownPage.URL)
	alice.wait("the organisation's page", func() bool { // until the tab is told, it opens its own form
		alice.run(nil, `document.querySelector("dialog")?.close();
			[...document.querySelectorAll("nav button")]
				.find((button) => (button.ariaLabel ?? button.textContent) === "Create room").click()`)
		return opened.Load()
	})
}
