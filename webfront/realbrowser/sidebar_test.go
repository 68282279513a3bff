package realbrowser

import (
	"fmt"
	"testing"

	"parley/internal/testutil/suite"
)

const unreadAboveButton = `//main//button[starts-with(., "Unread above")][not(@hidden)]`

// A visible window follows its room, unless the user has scrolled up.
func TestWatchedWindow(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	d := newTradingDesk(t, p, 1)
	b := d.watch(t, p)

	t.Log("without the focus, and after more was missed than the page holds")
	b.run(nil, `document.hasFocus = () => false`)
	b.inView(d.quote(t, 40))
	b.offline(true)
	b.find(`//*[@role="status"][contains(., "connection is lost")]`)
	last := d.quote(t, 700)
	b.offline(false)
	b.inView(last)

	t.Log("the user returns, and finds the first unread message")
	b.leaveUntouched()
	b.run(nil, `delete document.hasFocus`)
	b.press(shiftKey)
	b.click(unreadAboveButton + `[starts-with(., "Unread above: 7")]`)
	b.find(newLine + `[starts-with(., "742 new")]`)
	b.end()
	b.inView(last)

	t.Log("a hidden window waits, and moves on when it is visible again")
	b.wait("the room to be read", func() bool { return d.readMarker(0) == 743 })
	b.leaveUntouched()
	b.run(nil, `Object.defineProperty(document, "hidden", { value: true, configurable: true })`)
	d.write(t, 0, "while hidden")
	last = d.quote(t, 40)
	b.find(article(last))
	b.inView("while hidden")
	b.run(nil, `delete document.hidden; document.dispatchEvent(new Event("visibilitychange"))`)
	b.inView(last)

	t.Log("somebody who has scrolled up stays there")
	b.run(nil, `arguments[0].scrollIntoView()`, map[string]string{elementKey: b.find(article("while hidden"))})
	b.find(article(d.quote(t, 40)))
	b.inView("while hidden")

	t.Log("a burst before the user's eyes")
	b.press(shiftKey)
	b.end()
	b.run(nil, `const now = Date.now(); Date.now = () => now`) // so it is a burst on a slow machine too
	b.inView(d.quote(t, 80))

	t.Log("an open thread")
	b.activate(numbered(743) + openThreadButton)
	b.find(threadPanel + `//article`)
	b.leaveUntouched()
	bob := p.apiClient(t, "bob")
	for i := range 40 {
		text := fmt.Sprint("reply ", i)
		reply := map[string]any{"key": text, "text": text, "reply_to": 743, "thread_only": true}
		bob("POST", "/rooms/"+d.rooms[0]+"/posts", reply, &struct{}{})
	}
	b.find(threadPanel + `//article[p="reply 39"]`)
	b.wait("the newest reply", func() bool { return b.countInView(".thread > .messages", "article:last-of-type") == 1 })
}

// A user arranges the side bar.
func TestSideBarSections(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	d := newTradingDesk(t, p, 4)
	b := d.watch(t, p)
	const nameField = `//input[@id="section-name"]`
	heading := func(name string) string { return `//nav//h2/button[.="` + name + `"]` }
	pick := func(item string) { b.click(`//dialog[@open]//*[@role="menu"]/button[.="` + item + `"]`) }
	change := func(section, item string) {
		b.enter(heading(section)+`/../../button`, enterKey)
		pick(item)
	}

	b.click(`//nav//button[.="New section"]`)
	b.enter(nameField, "<b>Desk")
	b.click(`//dialog//label[bdi="Credit 02"]`)
	b.click(`//dialog//label[bdi="Credit 03"]`)
	b.inspectAsItIs("section-form")
	b.answer("Create")
	b.find(listed("<b>Desk", "Credit 03"))
	b.lacks(`//dialog`)
	b.click(`//main/header//button[@aria-label="More"]`)
	pick("Move to section")
	pick("New section")
	b.enter(nameField, "<b>desk"+enterKey)
	b.find(`//dialog//*[@role="alert"][contains(., "no other section")]`)
	b.enter(nameField, "s"+enterKey)
	b.find(listed("<b>desks", "Credit 01"))
	b.lacks(`//dialog`)
	change("<b>desks", "Rename or choose rooms")
	b.find(nameField)
	b.press("First" + enterKey)
	b.lacks(`//dialog`)
	change("First", "Move up")
	b.find(heading("First") + `[following::button[.="<b>Desk"]]`)
	if got := b.focused(); got != "button Options of the section" {
		t.Errorf("after a section has moved, the focus is on the %s", got)
	}

	t.Log("a line keeps the focus while it counts, and a collapsed section counts for its rooms")
	b.run(nil, `arguments[0].focus()`, map[string]string{elementKey: b.find(d.link(2))})
	d.write(t, 3, "in a favourite")
	d.write(t, 2, "one")
	d.write(t, 2, "@alice two")
	b.find(d.link(2) + `[@aria-description="2 unread, mentions you"][count(*[@data-count])=1]/*[@data-count="1"]`)
	if got := b.focused(); got != "link Credit 03" {
		t.Errorf("after new messages, the focus is on the %s", got)
	}
	b.click(heading("<b>Desk"))
	b.lacks(d.link(2))
	b.call("POST", "/refresh", nil, nil)
	b.find(heading("<b>Desk") + `[@aria-expanded="false"][@aria-description="2 unread, mentions you"]`)
	b.inView("Good morning")
	b.inspectAsItIs("sections")
	const alt = "\uE00A"
	b.chord(alt + shiftKey + downKey)
	b.find(listed("<b>Desk", "Credit 03") + `[@aria-current]`)
	b.lacks(d.link(1))
	change("<b>Desk", "Delete section")
	b.answer("Delete")
	b.find(listed("Favourites", "Credit 02"))

	t.Log("a room is dragged to a section")
	b.run(nil, `const how = { dataTransfer: new DataTransfer(), bubbles: true };
		arguments[0].dispatchEvent(new DragEvent("dragstart", how));
		arguments[1].dispatchEvent(new DragEvent("drop", how))`,
		map[string]string{elementKey: b.find(d.link(3))}, map[string]string{elementKey: b.find(heading("First"))})
	b.find(listed("First", "Credit 04"))

	t.Log("an archived room leaves once it is read, is found, and returns")
	p.verb(t, "room", "set", "Credit 04", "--read-only")
	p.verb(t, "room", "set", "Credit 02", "--read-only")
	b.lacks(d.link(1))
	b.click(d.link(3))
	b.wait("the archived room to be read", func() bool { return d.readMarker(3) == 1 })
	b.click(d.link(0))
	b.lacks(d.link(3))
	b.enter(`//input[@type="search"]`, "Credit 02")
	b.click(d.link(1))
	b.find(`//h1[.="Credit 02"]`)
	p.verb(t, "room", "set", "Credit 04", "--read-only=false")
	b.find(listed("First", "Credit 04"))

	b.account("Compact")
	b.find(`/html[@class="compact"]`)
}
