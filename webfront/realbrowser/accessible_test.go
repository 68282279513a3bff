package realbrowser

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"image"
	"image/png"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var axe = flag.String("axe", "", "file axe.min.js of the npm package axe-core")

// checkAccessible runs axe on the page as it is.
func (b *browser) checkAccessible(what string) {
	b.t.Helper()
	program, err := os.ReadFile(*axe)
	if err != nil {
		b.t.Fatal(err)
	}
	var found []string
	b.run(&found, string(program)+`;
		const describe = (v) => v.id + ": " + v.help + " " + v.nodes.map((n) => n.html).join(" ");
		return axe.run(document, { resultTypes: ["violations"] }).then((r) => r.violations.map(describe));`)
	if len(found) > 0 {
		b.t.Errorf("%s:\n%s", what, strings.Join(found, "\n"))
	}
}

// inspect takes screenshots of the page, and runs axe on it in both themes, as far as the flags ask for that.
func (b *browser) inspect(name string) {
	b.t.Helper()
	b.photograph(name)
	if *axe == "" {
		return
	}
	for _, theme := range []string{"dark", "light"} {
		b.run(nil, `document.documentElement.dataset.theme = arguments[0]`, theme)
		b.checkAccessible(name + ", " + theme)
	}
}

// axe finds nothing that people with disabilities would stumble over, in the states of the page that users see most.
func TestAccessible(t *testing.T) {
	if *axe == "" {
		t.Skip("only with -axe: make accessible")
	}
	p := start(t)
	p.sandbox(t)
	check := (*browser).checkAccessible
	b := open(t, p.driver, p.page(1), "en")
	b.find(signIn)
	check(b, "sign-in")
	b.click(`//button[.="Alice"]`)
	b.click(lobby)
	b.enter(box, "hello @bob, see https://contoso.test/"+enterKey)
	b.find(article("hello @bob, see https://contoso.test/"))
	check(b, "a room")
	b.activate(lastMessage + openThreadButton)
	b.enter(threadBox, "a reply"+enterKey)
	b.find(threadPanel + `//p[.="1 reply"]`)
	check(b, "a thread")
	b.click(threadsLink)
	b.find(`//ul[@class="threads"]`)
	check(b, "the list of threads")
	b.click(`//nav//a[.="Directory"]`)
	b.find(`//main//button[.="Bob"]`)
	check(b, "the directory")
	b.click(lobby)
	b.enter(box, upKey)
	check(b, "a message that is edited")
	b.enter(box, escapeKey)
	picture := filepath.Join(t.TempDir(), "sea.png")
	var sea bytes.Buffer
	if err := errors.Join(png.Encode(&sea, image.NewGray(image.Rect(0, 0, 600, 400))), os.WriteFile(picture, sea.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	b.enter(`//input[@type="file"]`, picture)
	b.find(`//ul[@class="attachments"]//img`)
	b.click(`//main//button[@aria-label="Add to the message"]`)
	check(b, "the menu of the box")
	b.click(`//*[@role="menu"]/button[.="High importance"]`)
	b.pasteClipboard("a\tb\n1\t2", "")
	b.find(pasteNote)
	check(b, "an important message with a picture and pasted cells")
	b.chord(controlKey + "z")
	b.click(`//main//button[@aria-label="High importance"]`)
	b.enter(box, "the sea"+enterKey)
	b.click(article("the sea") + `//img`)
	b.find(`//dialog//button[@aria-label="Close"]`)
	check(b, "a picture")
	b.click(`//dialog//button[@aria-label="Close"]`)
	b.click(`//main/header//button[@aria-label="Files"]`)
	b.find(`//aside//a[.="sea.png"]`)
	b.run(nil, `document.documentElement.dataset.theme = "dark"`)
	check(b, "the files of a room, dark")
	b.search("sea")
	b.find(results + `//mark`)
	check(b, "results of a search, dark")
	b.run(nil, `delete document.documentElement.dataset.theme`)
	b.click(`//button[@aria-label="Account"]`)
	check(b, "a menu")
	b.press(escapeKey)
	for _, form := range []string{"Profile", "Notifications", "Theme and language", "Change password", "Sign-ins"} {
		b.account(form)
		b.find(`//dialog//*[self::input or self::li]`)
		check(b, form)
		b.press(escapeKey)
	}
	lateMessage := accessibleViews(b, check)
	b.click(`//button[.="Create room"]`)
	b.find(`//dialog//h1`)
	b.enter(`//input[@aria-label="Add to members"]`, "b")
	b.find(`//*[@role="option"]`)
	check(b, "settings of a room")
	b.answer("Cancel")
	b.click(browseRooms)
	b.enter(`//input[@type="search"]`, "o")
	b.find(`//main//button[.="Leave"]`)
	check(b, "all rooms, and the search for one")

	phone := open(t, p.driver, "about:blank", "en")
	phone.call("POST", "/window/rect", map[string]int{"width": 500, "height": 800}, nil)
	phone.call("POST", "/url", map[string]string{"url": p.page(2)}, nil)
	phone.click(`//button[.="Bob"]`)
	phone.find(lobby + `[contains(@aria-description, "mentions you")]`)
	check(phone, "the list on a phone")
	phone.inRoom("Lobby", "PUT", "/mark", map[string]any{"unread_from": 1}) // Bob joins
	phone.find(lobby + `[contains(@aria-description, "unread")]`)
	phone.click(lobby)
	phone.find(article("hello @bob, see https://contoso.test/"))
	check(phone, "a room on a phone")
	phone.run(nil, `location.hash = new URL(arguments[0]).hash`, lateMessage)
	phone.find(`//main//button[starts-with(., "Unread above")][not(ancestor-or-self::*[@hidden])]`)
	check(phone, "a room with unread messages above the view")

	accessibleConsole(t, p, check) // last, so that its pages have messages and readers to show
}

// accessibleViews checks the views and dialogs for finding things, and for what is unread. It fills the Lobby, and
// returns the address of a message near its end.
func accessibleViews(b *browser, check func(*browser, string)) (link string) {
	b.t.Helper()
	dialog := func(what string) {
		b.t.Helper()
		b.find(`//dialog[@open]`)
		check(b, what)
		b.press(escapeKey)
		b.lacks(`//dialog[@open]`)
	}
	for _, item := range []string{"Keyboard shortcuts", "Do not disturb"} {
		b.account(item)
		dialog(item)
	}
	b.click(lobby)
	b.choose(`//main/header//button[@aria-label="More"]`, "Jump to a date")
	dialog("the jump to a date")

	for i := range 20 {
		b.inRoom("Lobby", "POST", "/posts", map[string]any{"key": fmt.Sprint(i), "text": "one\ntwo\nthree"})
	}
	room, first := b.inRoom("Lobby", "POST", "/posts", map[string]any{"key": "table", "text": accessibleMarkup})
	b.run(&link, `return location.origin + "/#" + arguments[0] + "/" + arguments[1]`, room, first)
	b.inRoom("Lobby", "POST", "/posts", map[string]any{"key": "link", "text": "see " + link})
	b.inRoom("Lobby", "PUT", fmt.Sprintf("/posts/%v/reactions/%%F0%%9F%%91%%8D", first), map[string]any{})
	b.find(lastMessage + `//*[contains(., "planned")]`)
	b.choose(lastMessage+`//button[@aria-label="More actions"]`, "Save for later")
	b.find(lastMessage + `/*[@class="saved"]`)
	check(b, "a table, code, a reaction, a preview and a saved message")
	b.click(`//nav//a[.="Saved messages"]`)
	b.find(`//main//li[@data-saved]//a`)
	check(b, "saved messages")

	b.inRoom("Lobby", "PUT", "/mark", map[string]any{"unread_from": 1})
	b.click(`//nav//a[.="All unread"]`)
	b.find(`//main//li[@data-room]/a`)
	check(b, "all unread messages")

	b.click(`//nav//button[@aria-label="New message"]`)
	b.enter(`//input[@aria-label="Add people"]`, "Bob"+enterKey)
	b.answer("Open conversation")
	b.find(`//main//h1[.="Bob"]`)
	check(b, "a direct conversation")
	b.chord(controlKey + "k")
	b.find(`//ul[@id="switcher"]/li`)
	check(b, "recent rooms")
	b.press(escapeKey)
	return link
}

const accessibleMarkup = "| month | planned |\n|---|---|\n| May | 250k |\n" +
	"```go\nfunc main() { print(\"x\") } // done\n```"
