package realbrowser

import (
	"fmt"
	"os/exec"
	"slices"
	"testing"

	"parley/internal/testutil/suite"
)

// A user corrects and deletes messages with the keyboard, with the mouse and on a phone, also while the network is away. Others see the
// newest version in the place of the first one, and no new message.
func TestCorrections(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	alice, bob := open(t, p.driver, p.page(1), "en"), open(t, p.driver, p.page(2), "en")
	alice.click(`//button[.="Alice"]`)
	bob.click(`//button[.="Bob"]`)
	alice.click(lobby)
	bob.click(lobby)
	const edited = `[small[starts-with(., "edited ")]]`
	for _, text := range []string{"x see yuo", "x at nine", "x never mind"} {
		alice.enter(box, text+enterKey)
		bob.find(article(text))
	}
	bob.enter(box, "x fine"+enterKey)
	alice.find(article("x fine"))
	bob.click(`//nav[@aria-label="Rooms"]//a[@aria-label="Operations"]`) // the lobby is read
	bob.find(`//h1[.="Operations"]`)

	// Arrow up edits the last own message. Escape brings the draft of the room back, and a button too.
	value := func() (text string) {
		alice.run(&text, `return document.querySelector("textarea").value`)
		return text
	}
	alice.enter(box, upKey)
	if got := value(); got != "x never mind" {
		t.Errorf("arrow up edits %q", got)
	}

	// A correction that was begun stays, like a draft, and takes no files.
	alice.enter(box, "?")
	alice.click(article("x at nine"))
	alice.click(article("x at nine") + `//button[@aria-label="Edit"]`)
	alice.answer("Cancel")
	alice.call("POST", "/refresh", nil, nil)
	alice.find(article("x never mind"))
	alice.wait("the correction after a reload", func() bool { return value() == "x never mind?" })
	alice.account("Sign out")
	alice.answer("Cancel")
	var files int
	alice.run(&files, `const data = new DataTransfer();
		data.items.add(new File(["x"], "image.png", { type: "image/png" }));
		document.querySelector("textarea").dispatchEvent(new ClipboardEvent("paste", { clipboardData: data, bubbles: true, cancelable: true }));
		return document.querySelectorAll(".attachments li").length`)
	if files != 0 {
		t.Error("a file can be added to a correction")
	}

	alice.enter(box, "!"+escapeKey+"a draft")
	alice.click(article("x never mind"))
	alice.click(article("x never mind") + `//button[@aria-label="Edit"]`)
	if got := value(); got != "x never mind" {
		t.Errorf("the button edits %q", got)
	}
	alice.enter(box, "!"+enterKey)
	alice.find(article("x never mind!") + edited)
	if got := value(); got != "a draft" {
		t.Errorf("after the correction, the box has %q", got)
	}
	alice.find(`//*[@aria-live="polite"][.="Your message is changed."]`)

	// Without a connection, and on a phone.
	alice.offline(true)
	alice.click(article("x see yuo"))
	alice.click(article("x see yuo") + `//button[@aria-label="Edit"]`)
	alice.enter(box, "\uE009a\uE009x see you"+enterKey)
	alice.find(messages + `//article[@aria-busy="true"][p[.="x see you"]]`)
	alice.offline(false)
	alice.find(article("x see you") + edited)
	alice.device(390, 844, true)
	const first = `document.querySelector("article.own [aria-label=Delete]")`
	alice.tap(`document.querySelector("article.own > p")`) // the first tap only shows the buttons
	alice.wait("the buttons", func() (visible bool) {
		alice.run(&visible, `return getComputedStyle(`+first+`.parentElement).opacity === "1"`)
		return visible
	})
	alice.tap(first)
	alice.find(`//dialog[contains(., "archive")]`)
	alice.answer("Cancel")
	alice.click(article("x at nine"))
	alice.offline(true)
	alice.click(article("x at nine") + `//button[@aria-label="Delete"]`)
	alice.answer("Delete")
	alice.find(messages + `//article[@aria-busy="true"][contains(., "Deleting")]`)
	var days []string
	alice.run(&days, `return [...document.querySelectorAll("h2.day")].map((h) => h.textContent)`)
	if len(days) == 0 || len(slices.Compact(slices.Clone(days))) != len(days) {
		t.Errorf("the headings of the days are %q", days)
	}
	alice.offline(false)
	const deleted = "This message was deleted by its author."
	alice.find(article(deleted))
	alice.device(1280, 800, false)

	want := []string{"x see you", deleted, "x never mind!", "x fine"}
	all := func(b *browser) []string { return shown(b, "")[max(0, len(shown(b, ""))-len(want)):] }
	alice.wait("the newest versions", func() bool { return slices.Equal(all(alice), want) })
	var unread string
	bob.run(&unread, `return document.querySelector("nav a[aria-label=Lobby]").getAttribute("aria-description") ?? ""`)
	if unread != "" {
		t.Errorf("bob has read the lobby, and it is %q", unread)
	}
	bob.click(lobby)
	bob.wait("the newest versions", func() bool { return slices.Equal(all(bob), want) })
	alice.call("POST", "/refresh", nil, nil)
	alice.wait("the newest versions after a reload", func() bool { return slices.Equal(all(alice), want) })

	// What a user reads stays where it is when a message above it grows.
	carol := p.writer(t, "carol")
	for i := range 60 {
		carol(fmt.Sprintf("line %d", i))
	}
	top := func() (y int) {
		bob.run(&y, `return Math.round([...document.querySelectorAll("article > p")].find((p) => p.textContent === "line 5").getBoundingClientRect().top)`)
		return y
	}
	bob.find(article("line 59"))
	bob.run(nil, `[...document.querySelectorAll("article")].find((a) => a.textContent.endsWith("line 5")).scrollIntoView({ block: "center" })`)
	before := top()
	alice.click(article("x see you"))
	alice.click(article("x see you") + `//button[@aria-label="Edit"]`)
	alice.enter(box, " \uE008"+enterKey+enterKey+enterKey+"\uE008soon"+enterKey)
	bob.find(messages + `//article[contains(., "soon")]`)
	if y := top(); y != before {
		t.Errorf("the text moves from %d to %d", before, y)
	}
	alice.click(messages + `//article[contains(., "soon")]//button[@aria-label="Edit"]`)
	alice.enter(box, "\uE009a\uE009x see you"+enterKey)
	bob.find(article("x see you"))

	// A mention that is new in a correction counts, and the room opens at the message.
	bob.end()
	bob.inView("line 59")
	bob.click(`//nav[@aria-label="Rooms"]//a[@aria-label="Operations"]`)
	bob.find(`//h1[.="Operations"]`)
	alice.click(article("x see you") + `//button[@aria-label="Edit"]`)
	alice.enter(box, ", @bob"+enterKey)
	bob.click(`//nav//a[@aria-label="Lobby"][contains(@aria-description, "mentions you")]`)
	bob.inView("x see you, @bob")

	// A message that was changed on another device meanwhile: both texts are shown, and the user chooses.
	alice.click(messages + `//article[contains(., "x see you, @bob")]//button[@aria-label="Edit"]`)
	alice.run(nil, `const id = [...document.querySelectorAll("article")].find((a) => a.textContent.includes("x see you, @bob")).id.slice(1);
		return fetch("/chat/v1/rooms/" + location.hash.slice(1).split("/")[0] + "/posts/" + id,
			{ method: "PUT", headers: { "Content-Type": "application/json" }, body: '{"key":"phone","text":"x from the phone"}' }).then(() => null)`)
	alice.enter(box, "\uE009a\uE009x from the laptop"+enterKey)
	alice.find(article("x from the phone"))
	alice.click(messages + `//article[contains(., "on another device")][p[.="x from the laptop"]]//button[.="Save"]`)
	alice.find(article("x from the laptop") + edited)

	// What was found and what notices show changes too.
	bob.run(nil, `window.Notification = class extends EventTarget {
			static permission = "granted";
			static requestPermission = () => Promise.resolve("granted");
			constructor(title, { body }) { super(); this.title = title; window.notice = body; }
			close() { window.notice = ""; }
		}`)
	bob.account("Notifications")
	bob.click(showNotifications)
	bob.enter(`//textarea[@id=//label[.="My words"]/@for]`, "tug"+enterKey)
	bob.lacks(`//dialog`)
	bob.click(`//nav[@aria-label="Rooms"]//a[@aria-label="Operations"]`)
	alice.enter(box, "\uE009a\uE009x a tug"+enterKey)
	notice := func(want string) {
		t.Helper()
		bob.wait("the notice "+want, func() bool {
			var got string
			bob.run(&got, `return window.notice ?? ""`)
			return got == want
		})
	}
	notice("Alice: x a tug")
	bob.search("x a tug")
	bob.find(`//*[@aria-label="Search results"]//span[.="x a tug"]`)
	alice.enter(box, upKey+" boat"+enterKey) // it still matches, so it stays urgent
	notice("Alice: x a tug boat")
	bob.find(`//*[@aria-label="Search results"]//span[.="x a tug boat"]`)
	alice.click(article("x a tug boat"))
	notice("Alice: x a tug boat")
	alice.click(article("x a tug boat") + `//button[@aria-label="Delete"]`)
	alice.answer("Delete")
	notice("")
	bob.find(`//*[@aria-label="Search results"][not(contains(., "tug boat"))]`)
	bob.click(lobby)

	// An administrator replaces a message while a page has no connection.
	bob.find(article("x from the laptop"))
	bob.offline(true)
	bob.find(`//*[@role="status"][contains(., "connection is lost")]`)
	if out, err := exec.Command(p.parley, "message", "rm", "Lobby", "--filter", "laptop", "--replace-message", "x from the office", "--force", "--dir", p.dir).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	bob.offline(false)
	bob.find(article("x from the office"))

	// Words that were replaced are not found.
	bob.search("see yuo")
	bob.find(`//*[@role="status"][.="No messages found."]`)
	bob.enter(`//input[@aria-label="Words"]`, "\uE009a\uE009x never mind"+enterKey)
	bob.click(`//*[@aria-label="Search results"]//a[contains(., "x never mind!")]`)
	bob.find(article("x never mind!") + `[contains(@class, "target")]`)

	// The category of the room forbids corrections. The page offers none from then on, and a correction that was begun is refused.
	corrections := func(allowed string) {
		t.Helper()
		if out, err := exec.Command(p.parley, "category", "set", "General", "--corrections="+allowed, "--dir", p.dir).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	offered := func() (n int) {
		alice.run(&n, `return [...document.querySelectorAll(".messages button")].filter((b) => ["Edit", "Delete"].includes(b.ariaLabel ?? b.textContent)).length`)
		return n
	}
	if offered() == 0 {
		t.Fatal("nothing can be edited")
	}
	alice.enter(box, "\uE009a\uE009\uE003"+upKey) // without the draft
	if got := value(); got != "x never mind!" {
		t.Errorf("arrow up edits %q", got)
	}
	corrections("false")
	alice.wait("no Edit and Delete", func() bool { return offered() == 0 })
	alice.enter(box, "!"+enterKey)
	alice.find(messages + `//article[contains(@class, "failed")][contains(., "no longer be edited")][p[.="x never mind!!"]]`)
	if n := offered(); n != 0 {
		t.Errorf("%d buttons to edit or delete after the refusal", n)
	}
	alice.click(messages + `//button[.="Cancel"]`)
	alice.enter(box, upKey)
	if got := value(); got != "" {
		t.Errorf("arrow up edits %q", got)
	}
	corrections("true")
	alice.wait("Edit and Delete again", func() bool { return offered() > 0 })

	// Arrow up does not edit an older message while the last one is being sent.
	alice.offline(true)
	alice.enter(box, "x late"+enterKey+upKey)
	if got := value(); got != "" {
		t.Errorf("while a message is being sent, arrow up edits %q", got)
	}
	alice.offline(false)
	alice.find(article("x late"))

	// The message is deleted on another device while it is edited.
	alice.enter(box, upKey+"r")
	alice.run(nil, `const room = document.querySelector("nav a[aria-label=Lobby]").hash.slice(1), id = [...document.querySelectorAll("article")].at(-1).id.slice(1);
		return fetch("/chat/v1/rooms/" + room + "/posts/" + id + "?key=away", { method: "DELETE" }).then(() => null)`)
	alice.enter(box, enterKey)
	alice.click(`//button[.="Send as a new message"]`)
	alice.find(article("x later"))
}
