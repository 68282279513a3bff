package realclient

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/webdriver"
)

// Parts of the web client, by the names that screen readers say.
const (
	messageBox = `//textarea[@aria-label="Message"]`
	dialog     = `(//dialog[@open][form])[last()]`
)

// Keys of WebDriver.
const (
	enterKey     = "\uE007"
	controlKey   = "\uE009"
	selectAllKey = controlKey + "a" + controlKey
)

// page is the web client in a Chromium of its own.
type page struct {
	t       *testing.T
	session string // URL
	current string // the id of the room that is open
}

// openPage starts a browser and signs a user in.
func openPage(t *testing.T, driver, url, user string) *page {
	t.Helper()
	p := &page{t: t, session: driver + "/session"}
	var opened struct{ SessionID string }
	check(t, p.try("", webdriver.Chromium("en-GB"), &opened))
	p.session += "/" + opened.SessionID
	t.Cleanup(func() {
		if t.Failed() {
			var text string
			err := p.try("/execute/sync", script("return document.body.innerText"), &text)
			t.Logf("the page of %s says (%v):\n%s", user, err, text)
		}
		check(t, webdriver.Send(t.Context(), "DELETE", p.session, "", nil, nil))
	})
	check(t, p.try("/url", map[string]string{"url": url}, nil))
	p.enter(field("Address"), user)
	p.enter(field("Password"), secret+enterKey)
	p.find(`//nav[@aria-label="Rooms"]`)
	return p
}

// field is the XPath of the input field with a label.
func field(label string) string { return `//input[@id=//label[.="` + label + `"]/@for]` }

// sent is the XPath of a message that the server has.
func sent(text string) string {
	return `//*[@aria-label="Messages"]//article[p[.="` + text + `"]][not(@aria-busy="true")]`
}

func (p *page) try(command string, body, out any) error {
	return webdriver.Send(p.t.Context(), "POST", p.session, command, body, out)
}

func script(body string, args ...any) map[string]any {
	return map[string]any{"script": body, "args": append([]any{}, args...)}
}

// run runs the body of a function in the page.
func (p *page) run(out any, body string, args ...any) {
	p.t.Helper()
	check(p.t, p.try("/execute/sync", script(body, args...), out))
}

// use waits for the element with an XPath, and acts on it. The page may draw it again meanwhile.
func (p *page) use(xpath string, act func(element map[string]string) error) {
	p.t.Helper()
	for deadline := time.Now().Add(waitTime); ; time.Sleep(20 * time.Millisecond) {
		var element map[string]string
		err := p.try("/element", map[string]string{"using": "xpath", "value": xpath}, &element)
		if err == nil {
			err = act(element)
		}
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			p.t.Fatalf("%s: %v", xpath, err)
		}
	}
}

func (p *page) find(xpath string) {
	p.t.Helper()
	p.use(xpath, func(map[string]string) error { return nil })
}

func (p *page) click(xpath string) {
	p.t.Helper()
	p.use(xpath, func(e map[string]string) error {
		return p.try("/element/"+e[webdriver.ElementKey]+"/click", nil, nil)
	})
}

// enter types into a field, as the keyboard does.
func (p *page) enter(xpath, keys string) {
	p.t.Helper()
	p.use(xpath, func(e map[string]string) error {
		return p.try("/element/"+e[webdriver.ElementKey]+"/value", map[string]string{"text": keys}, nil)
	})
}

// press presses a button in the bar of a message, which appears with the focus.
func (p *page) press(text, button string) {
	p.t.Helper()
	p.use(sent(text), func(e map[string]string) error {
		return p.try("/execute/sync", script("arguments[0].focus()", e), nil)
	})
	p.enter(sent(text)+`/*[@class="actions"]//button[@aria-label="`+button+`"]`, enterKey)
}

// choose chooses from the menu that is open.
func (p *page) choose(item string) {
	p.t.Helper()
	p.click(`//*[@role="menu"]/button[.="` + item + `"]`)
}

// paste puts a text into the box at once, because typing a long one takes seconds.
func (p *page) paste(text string) {
	p.t.Helper()
	p.use(messageBox, func(e map[string]string) error {
		const insert = `arguments[0].focus(); document.execCommand("insertText", false, arguments[1])`
		return p.try("/execute/sync", script(insert, e, text), nil)
	})
}

// open opens a room from the list of rooms.
func (p *page) open(room string) {
	p.t.Helper()
	if p.current == room {
		return
	}
	link := fmt.Sprintf(`//nav//a[@href="#%s"]`, room)
	p.click(link)
	p.find(link + `[@aria-current]`)
	p.current = room
}

// beginConversation asks for the direct conversation with some users.
func (p *page) beginConversation(users ...string) {
	p.t.Helper()
	p.click(`//button[@aria-label="New message"]`)
	for _, user := range users {
		p.enter(`//input[@aria-label="Add people"]`, user+"@contoso.test"+enterKey)
	}
	p.click(dialog + `//button[.="Open conversation"]`)
}

// article is a message as the page shows it.
type article struct {
	ID           int
	Author, Text string // the parts of the text are separated by bars
}

// articles returns the messages of the room that is open. The label Bot counts as a part of the author's name. Only
// the first message of a group shows it, so it is taken from what a screen reader is told.
func (p *page) articles() (all []article) {
	p.t.Helper()
	p.run(&all, `const parts = ":scope > header > .badge, :scope > :not(header, .actions, [aria-hidden], [hidden])";
		return [...document.querySelectorAll("[aria-label=Messages] > article")].map((a) => ({
			id: Number(a.id.slice(1)),
			author: a.querySelector("header > :first-child").textContent + (/, Bot\b/.test(a.ariaLabel) ? " Bot" : ""),
			text: [...a.querySelectorAll(parts)].map((e) => e.innerText).filter((text) => text !== "Bot").join(" | "),
		}))`)
	for i := range all {
		all[i].Text = strings.Join(strings.Fields(all[i].Text), " ")
	}
	return all
}

// listed returns what the list of rooms says about a room, such as "Invited".
func (p *page) listed(name string) (description string) {
	p.t.Helper()
	p.run(&description, `const links = [...document.querySelectorAll("nav a")];
		return links.find((a) => a.ariaLabel === arguments[0])?.getAttribute("aria-description") ?? ""`, name)
	return description
}
