package realbrowser

import (
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"parley/internal/testutil/suite"
)

const (
	topDialog = `(//dialog[@open])[last()]`
	codeField = `//input[@autocomplete="one-time-code"]`
)

// byName returns the page of a node under a host name, which passkeys need.
func (p *place) byName(node int) string {
	return strings.Replace(p.page(node), "127.0.0.1", "localhost", 1)
}

// plugInKey gives the browser a virtual security key, and returns the function that loses it.
func (b *browser) plugInKey() (lose func()) {
	var id string
	b.call("POST", "/webauthn/authenticator", map[string]any{"protocol": "ctap2", "transport": "usb"}, &id)
	return func() { b.call("DELETE", "/webauthn/authenticator/"+id, nil, nil) }
}

func (b *browser) saveRecoveryCodes() []string {
	b.t.Helper()
	b.find(`//dialog[.//h1="Recovery codes"]`)
	codes := strings.Fields(b.texts(`dialog[aria-label="Recovery codes"] pre`)[0])
	b.answer("I have saved them")
	return codes
}

// addApp enrols an authenticator app in the open dialog, and returns its next code.
func (b *browser) addApp() (nextCode string) {
	b.t.Helper()
	b.click(`//button[.="Add an authenticator app"]`)
	b.find(`//dialog//canvas[@aria-label="QR code"]`)
	key := strings.ReplaceAll(b.texts(`dialog[aria-label="Authenticator app"] pre`)[0], " ", "")
	now := time.Now()
	codeAt := func(at time.Time) string {
		code, err := totp.GenerateCode(key, at)
		if err != nil {
			b.t.Fatal(err)
		}
		return code
	}
	b.enter(codeField, codeAt(now)+enterKey)
	return codeAt(now.Add(30 * time.Second))
}

// refuseOnce lets the page's next change be refused as that of an old sign-in is. A test cannot wait for that.
const refuseOnce = `const { fetch } = window;
	window.fetch = async (url, options) => {
		if (options.method === "GET" || url.includes("what_if")) {
			return fetch(url, options);
		}
		window.fetch = fetch;
		return Response.json({ status: 403, code: "forbidden", rule: "I8", detail: "too old" }, { status: 403 });
	}`

func TestSecondFactor(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	b := open(t, p.driver, p.byName(1), "en")
	b.quiet = true // the browser reports each refusal as an error
	t.Cleanup(func() { consoleClean(b) })
	visit := func(url string) { b.call("POST", "/url", map[string]string{"url": url}, nil) }
	signOutAndBegin := func() {
		b.account("Sign out")
		b.click(`//button[.="Olivia"]`)
		b.find(codeField)
	}

	// Olivia enrols a passkey, and signs in with it. She begins on one node and finishes on the other.
	lose := b.plugInKey()
	b.click(`//button[.="Olivia"]`)
	b.account("Second factor")
	b.click(`//button[.="Add a passkey"]`)
	b.enter(labelled("//dialog", "Name of the device (optional)"), "Blue key"+enterKey)
	recovery := b.saveRecoveryCodes()
	b.find(`//dialog//li[contains(., "Blue key")]`)
	b.answer("Close")
	signOutAndBegin()
	visit(p.byName(2))
	b.click(`//button[.="Use a passkey"]`)
	b.find(lobby)

	// She loses the key, recovers with a code, and moves to an app.
	lose()
	signOutAndBegin()
	b.enter(codeField, recovery[0]+enterKey)
	b.account("Second factor")
	b.find(`//dialog//p[.="Unused recovery codes: 9"]`)
	code := b.addApp()
	b.find(`//dialog//li[contains(., "Authenticator app")]`)
	b.click(`//button[@aria-label="Remove: Blue key"]`)
	b.answer("Remove")
	b.find(`//body[not(contains(., "Blue key"))]`)
	b.answer("Close")
	signOutAndBegin()
	b.enter(codeField, recovery[0]+enterKey)
	b.find(`//*[@role="alert"][contains(., "used before")]`)
	b.enter(codeField, consoleAll+code+enterKey)
	b.find(lobby)

	// She loses that too. After a reset, the console lets her do nothing but enrol.
	if out := p.verb(t, "second-factor", "require"); !strings.Contains(out, "olivia@") {
		t.Errorf("the requirement is %s", out)
	}
	p.verb(t, "second-factor", "reset", "olivia")
	b.find(`//button[.="Olivia"]`)
	visit(p.byName(1) + "admin")
	b.click(`//button[.="Olivia"]`)
	b.find(`//body[not(.//nav)]//dialog[contains(., "Your role needs a second factor.")]`)
	b.addApp()
	recovery = b.saveRecoveryCodes()
	b.find(`//dialog//li`)
	b.answer("Close")
	b.find(`//*[@class="console"]//h1`)

	// A change that needs a fresh sign-in is made after it, with what was typed.
	b.visit("#/rooms/Lobby")
	b.enter(labelled("//main", "Description"), consoleAll+"typed before")
	b.run(nil, refuseOnce)
	b.click(`//main//button[.="Save"]`)
	b.find(topDialog + `[.//h1="Sign in again"]`)
	b.answer("Sign in") // the sandbox needs no password
	b.enter(codeField, recovery[0]+enterKey)
	b.find(`//*[@role="status"][.="Saved."]`)
	if room := p.verb(t, "room", "get", "Lobby", "--json"); !strings.Contains(room, "typed before") {
		t.Errorf("the room is %s", room)
	}
	if all := p.verb(t, "user", "sign-ins", "olivia", "--json"); strings.Count(all, `"door":"page"`) != 1 {
		t.Errorf("the new sign-in has not replaced the old one: %s", all)
	}

	// The console has the requirement and the reset too.
	b.visit("#/roles")
	b.click(`//main//button[.="Stop requiring…"]`)
	b.answer("Stop requiring")
	b.find(`//main//p[.="Roles need no second factor."]`)
	b.visit("#/users/olivia")
	b.click(`//section[h2="Second factor"]//button[.="Reset…"]`)
	b.answer("Reset")
	b.click(`//button[.="Olivia"]`)
	b.find(`//section[h2="Second factor"]/p[.="None is enrolled."]`)
}

func TestSecondFactorOfEverybody(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	b := open(t, p.driver, p.page(1), "en")
	b.quiet = true // the browser reports each refusal as an error
	b.click(`//button[.="Olivia"]`)
	b.find(lobby)
	p.verb(t, "second-factor", "require", "--everybody")
	b.find(`//body[not(.//nav)]//dialog[contains(., "Your organisation requires a second factor.")]`)
	b.answer("Close")
	b.click(`//main//button[.="Sign out"]`)
	b.find(`//button[.="Olivia"]`)

	// The link outlasts the sign-in.
	_, secret, _ := strings.Cut(strings.TrimSpace(p.verb(t, "second-factor", "link", "alice")), "#")
	b.call("POST", "/url", map[string]string{"url": p.page(2) + "#" + secret}, nil)
	b.click(`//button[.="Olivia"]`)
	b.click(`//button[.="Add an authenticator app"]`)
	b.find(`//*[@role="alert"][.="This link is for another account."]`)
	_, secret, _ = strings.Cut(strings.TrimSpace(p.verb(t, "second-factor", "link", "olivia")), "#")
	b.call("POST", "/url", map[string]string{"url": p.page(1) + "#" + secret}, nil)
	b.addApp()
	b.saveRecoveryCodes()
	b.find(`//dialog//li`)
	b.answer("Close")
	b.find(lobby)
}
