package realbrowser

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/internal/testutil/suite"
)

func (b *browser) devTools(command string, params map[string]any, out any) {
	b.t.Helper()
	b.call("POST", "/goog/cdp/execute", map[string]any{"cmd": command, "params": params}, out)
}

const showNotifications = `//dialog//label[contains(., "Show notifications in this browser")]`

// told waits until the service worker shows just these notifications, which are sorted.
func (b *browser) told(want ...string) {
	b.t.Helper()
	b.wait(fmt.Sprintf("the notifications %q", want), func() bool {
		var got []string
		b.run(&got, `return navigator.serviceWorker.ready.then((r) => r.getNotifications()).then((all) => all.map((n) => n.title + "/" + n.body))`)
		return slices.Equal(slices.Sorted(slices.Values(got)), want)
	})
}

// inRoom sends a request about a room of the list, and returns the room and the id in the answer.
func (b *browser) inRoom(name, method, path string, body map[string]any) (room string, id any) {
	b.t.Helper()
	b.find(`//nav//a[@aria-label="` + name + `"]`)
	var out []any
	b.run(&out, `const [name, method, path, body] = arguments, room = document.querySelector("nav a[aria-label=" + name + "]").hash.slice(1).split("/")[0];
		return fetch("/chat/v1/rooms/" + room + path, { method, headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) })
			.then((r) => r.text()).then((text) => [room, JSON.parse(text || "{}").id])`, name, method, path, body)
	return out[0].(string), out[1]
}

func TestToldAndAccount(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	alice, bob := open(t, p.driver, p.page(1), "en"), open(t, p.driver, p.page(2), "en")
	alice.click(`//button[.="Alice"]`)
	bob.click(`//button[.="Bob"]`)
	bob.click(lobby)
	post := func(text string) (string, any) {
		return alice.inRoom("Operations", "POST", "/posts", map[string]any{"key": strings.Fields(text)[0], "text": text})
	}
	origin := strings.TrimSuffix(p.page(2), "/")

	// As on Android, only the worker can show notifications. They come from a room that this browser has not opened.
	bob.find(`//nav//button[.="Turn on notifications"]`)
	bob.devTools("Browser.grantPermissions", map[string]any{"origin": origin, "permissions": []string{"notifications"}}, nil)
	bob.run(nil, `window.Notification = new Proxy(Notification, { construct() { throw new TypeError("Illegal constructor"); } })`)
	bob.account("Notifications")
	bob.click(showNotifications)
	bob.tab("textbox My words")
	bob.press("outage" + enterKey)
	bob.lacks(`//dialog`)
	bob.lacks(`//button[.="Turn on notifications"]`)
	post("We have an **outage**")
	bob.told("Operations/Alice: We have an outage")
	_, id := post("Look, @bob: the disk is full")
	bob.told("Operations/Alice: Look, @Bob: the disk is full", "Operations/Alice: We have an outage")
	bob.find(`//nav//a[@aria-label="Operations"][contains(@aria-description, "mentions you")]`)
	bob.find(`//link[@rel="icon"][contains(@href, "urgent")]`)
	bob.inRoom("Operations", "PUT", "/read", map[string]any{"id": id})
	bob.told()

	// One notification tells of what has arrived while the page was disconnected.
	bob.offline(true)
	bob.find(`//*[@role="status"][contains(., "The connection is lost")]`)
	post("Meanwhile, @bob")
	post("Lunch is here")
	_, id = post("Another outage")
	bob.offline(false)
	bob.told("Operations/New messages for you: 2")
	bob.inRoom("Operations", "PUT", "/read", map[string]any{"id": id})
	bob.told()

	// A push names a message, and the worker reads it.
	room, id := post("Nothing that he has asked for")
	bob.find(`//nav//a[@aria-label="Operations"][contains(@aria-description, "1 unread")]`) // his node has it
	bob.devTools("ServiceWorker.enable", map[string]any{}, nil)
	bob.wait("the push", func() (shown bool) { // the browser does not say whether it has delivered one
		bob.devTools("ServiceWorker.deliverPushMessage", map[string]any{"origin": origin, "registrationId": "0", "data": fmt.Sprintf(`{"room":%q,"message":%v}`, room, id)}, nil)
		bob.run(&shown, `return new Promise((done) => setTimeout(done, 500)).then(() => navigator.serviceWorker.ready).then((r) => r.getNotifications()).then((all) => all.length > 0)`)
		return shown
	})
	bob.told("Operations/Alice: Nothing that he has asked for")
	bob.choose(`//main/header//button[@aria-label="More"]`, "Notifications")
	bob.click(`//dialog//label[.=" Every message"]`)
	bob.answer("Save")
	bob.lacks(`//dialog`)
	bob.click(`//nav//a[@aria-label="Operations"]`)
	bob.told()
	alice.inRoom("Lobby", "POST", "/posts", map[string]any{"key": "all", "text": "Lunch?"})
	bob.told("Lobby/Alice: Lunch?")

	var install struct{ InstallabilityErrors []any }
	if bob.devTools("Page.getInstallabilityErrors", map[string]any{}, &install); len(install.InstallabilityErrors) > 0 {
		t.Errorf("the page cannot be installed: %v", install)
	}

	// Bob has a second device, whose sign-in he ends.
	second := alice
	second.quiet, bob.quiet = true, true // browsers report refusals
	second.account("Sign out")
	second.click(`//button[.="Bob"]`)
	second.find(lobby)
	bob.account("Sign-ins")
	bob.find(`//dialog//li[span="This browser"][contains(., "Chrome, Linux")]`)
	bob.answer("End all others")
	second.find(signIn)
	bob.answer("Close")

	bob.account("Change password")
	bob.find(`//dialog//input[@type="password"]`) // the form is loaded on demand
	bob.press("wrong" + tabKey + "a new one" + tabKey + "a new one" + enterKey)
	bob.find(`//dialog//*[@role="alert"][.="The current password is wrong."]`)
	bob.press("parley" + enterKey)
	bob.lacks(`//dialog`)
	second.enter(address, "bob")
	second.enter(password, "a new one"+enterKey)
	second.click(`//nav//a[@aria-label="Operations"]`)
	second.enter(box, "with the new password"+enterKey)
	bob.find(article("with the new password"))

	bob.account("Theme and language")
	bob.click(`//dialog//label[.=" Dark"]`)
	bob.click(`//dialog//label[@lang="ar"]`)
	bob.answer("Save")
	bob.find(`/html[@data-theme="dark"][@dir="rtl"]//nav//small[.="تُؤرشَف المحادثات."]`)
	second.find(`/html[@data-theme="dark"]`)
	second.call("POST", "/refresh", nil, nil)
	second.find(`/html[@lang="ar"]//nav`)
}
