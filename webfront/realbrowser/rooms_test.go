package realbrowser

import (
	"os/exec"
	"testing"
)

// Rooms come and go while the page is open. What could not be sent to a room that is gone stays until the user has decided what to do
// with it.
func TestRooms(t *testing.T) {
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	tool := func(args ...string) {
		t.Helper()
		if out, err := exec.Command(p.parley, append(args, "--dir", p.dir)...).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	alice := open(t, p.driver, p.page(1), "en")
	alice.click(`//button[.="Alice"]`)
	alice.find(lobby)
	const harbour = `//nav[@aria-label="Rooms"]//a[@aria-label="Harbour"]`
	gone := func(what, selector string) {
		t.Helper()
		alice.wait("the end of "+what, func() bool {
			var there bool
			alice.run(&there, `return document.evaluate(arguments[0], document, null, XPathResult.BOOLEAN_TYPE).booleanValue`, selector)
			return !there
		})
	}

	inside := func(room string) { // the heading is drawn before she has joined
		t.Helper()
		alice.find(`//h1[.="` + room + `"]`)
		alice.enter(box, "in "+room+enterKey)
		p.posted(t, "in "+room).AwaitExactly(1)
	}

	tool("room", "new", "Harbour", "--category", "General", "--privacy", "open", "--members-set", "*")
	alice.find(harbour)
	tool("room", "rm", "Harbour", "--force")
	gone("a removed room", harbour)

	tool("room", "new", "Harbour", "--category", "General", "--privacy", "open", "--members-set", "*")
	alice.click(harbour)
	inside("Harbour")
	alice.enter(box, "too late")
	tool("room", "rm", "Harbour", "--force")
	alice.find(`//*[@role="alert"][contains(., "no longer in this room")]`)
	alice.quiet = true // the browser reports the refusal as an error
	alice.enter(box, enterKey)
	const failed = harbour + `[contains(@aria-description, "not sent")]`
	alice.find(failed)
	alice.click(lobby)
	alice.call("POST", "/refresh", nil, nil)
	alice.click(failed)
	alice.click(`//article[p[.="too late"]][contains(., "There is no such room.")]//button[.="Edit"]`)
	alice.enter(box, "\uE009a\uE009\uE003") // Control+A, Backspace
	alice.click(lobby)
	gone("a room without a text that was not sent", harbour)

	// Who reads a second message soon after the first one has read it on the other devices too.
	bob := p.writer(t, "bob")
	for _, text := range []string{"first", "second"} {
		bob(text)
		alice.find(article(text))
	}
	alice.wait("two marks of what was read", func() bool { // webfront/page/test/marks.test.js checks their interval
		var marks int
		alice.run(&marks, `return performance.getEntriesByType("resource")
			.filter((e) => e.name.endsWith("/read")).length`)
		return marks > 1
	})

	// Messages count as read on all devices as soon as a user has seen them, not only when others follow.
	carol := open(t, p.driver, p.page(2), "en")
	carol.click(`//button[.="Carol"]`)
	carol.click(lobby)
	carol.wait("a mark of what was read", func() (told bool) {
		carol.run(&told, `return performance.getEntriesByType("resource").some((e) => e.name.endsWith("/read"))`)
		return told
	})

	alice.click(`//h1[.="Lobby"]`)
	alice.find(`//aside[contains(., "Carol")]`)
	alice.press(escapeKey)
	gone("the panel", `//aside[not(@hidden)]`)

	alice.click(`//button[.="Create room"]`)
	alice.enter(`//input[@id=//label[.="Name"]/@for]`, "Long name"+escapeKey)
	alice.click(`//dialog[@aria-label="Discard what you have entered?"]//button[.="Cancel"]`)
	gone("the question", `//dialog[2]`)
	alice.press(escapeKey)
	alice.click(`//dialog//button[.="Discard"]`)
	gone("the form", "//dialog")

	// The reason for a refusal stands beside the button that the user has clicked.
	refused := func(button, reason string) {
		t.Helper()
		alice.click(`//dialog//button[.="` + button + `"]`)
		said := alice.find(`//dialog//*[@role="alert"][contains(., "` + reason + `")]`)
		var seen bool
		alice.run(&seen, `const at = arguments[0].getBoundingClientRect(); return at.height > 0 && at.top >= 0 && at.bottom <= innerHeight`, map[string]string{elementKey: said})
		if !seen {
			t.Errorf("%s: the reason is out of sight", button)
		}
	}
	alice.device(1280, 657, false)
	alice.click(`//button[.="Create room"]`)
	alice.enter(`//input[@id=//label[.="Name"]/@for]`, "Lobby")
	refused("Create", "This name is taken")
	alice.enter(`//input[@id=//label[.="Name"]/@for]`, " two")
	alice.click(`//dialog//button[.="Create"]`)
	alice.find(`//h1[.="Lobby two"]`)
	alice.click(`//button[@aria-label="Settings"]`)
	alice.enter(`//input[@id=//label[.="Name"]/@for]`, "\uE009a\uE009Lobby")
	refused("Save", "This name is taken")
	alice.enter(`//input[@id=//label[.="Name"]/@for]`, " two")
	alice.enter(`//input[@aria-label="Add to members"]`, "Zorro")
	refused("Save", "Nobody is called Zorro")
	alice.click(`//dialog//button[.="Cancel"]`)
	alice.device(1280, 800, false)

	// Other reasons are said in words for people who chat, too.
	alice.search(".")
	alice.find(`//*[@aria-label="Search results"]//*[contains(., "Search for one or a few words")]`)
	alice.run(nil, `const real = fetch
		window.fetch = (url, o) => String(url).includes("text=zeppelin") ? Promise.resolve(Response.json({hits: [], incomplete: "index_behind"})) : real(url, o)`)
	alice.search("zeppelin")
	alice.find(`//*[@aria-label="Search results"]//*[@role="status"][contains(., "Newer messages may be missing")]`)
	alice.click(lobby)
	alice.find(box)
	alice.run(nil, `const box = document.querySelector("textarea"); box.value = "ä".repeat(4001); box.dispatchEvent(new InputEvent("input"))`)
	alice.enter(box, enterKey)
	const long = `//*[@role="alert"][contains(., "Characters over the limit: 1.")]`
	alice.find(long)
	alice.enter(box, backspaceKey)
	gone("the reason", long)
	alice.enter(box, "\uE009a\uE009\uE003") // Control+A, Backspace
	tool("room", "new", "Inner", "--category", "General", "--members-set", "alice@contoso.test")
	alice.click(`//nav[@aria-label="Rooms"]//a[@aria-label="Inner"]`)
	inside("Inner")
	const said = `//article[p[.="in Inner"]]`
	putOut := func(writes bool) {
		t.Helper()
		alice.find(said + `[not(contains(@class, "unsent"))]`)
		tool("room", "set", "Inner", "--members-remove", "alice@contoso.test")
		alice.find(`//*[@role="alert"][contains(., "no longer in this room")]`)
		gone("the messages", said)
		var shown bool
		if alice.run(&shown, `return document.querySelector("textarea").checkVisibility()`); shown != writes {
			t.Errorf("she is out, and the box is shown: %t", shown)
		}
	}
	putOut(false)
	tool("room", "set", "Inner", "--members-add", "alice@contoso.test")
	alice.find(said)
	alice.enter(box, "anybody?")
	putOut(true) // her own text is not lost
	alice.enter(box, enterKey)
	alice.find(`//article[contains(@class, "failed")][contains(., "Not sent. You are no longer in this room.")]`)

	// Who is let in again hears the room again. On no side of a wall, she is told why nobody writes.
	tool("room", "set", "Inner", "--members-set", "alice@contoso.test,dave@contoso.test,erin@contoso.test")
	gone("the notice", `//*[@role="alert"][.="You are no longer in this room."]`)
	tool("wall", "new", "deals", "--between", "dave", "--and", "erin", "--force")
	const frozen = `//textarea[@disabled][starts-with(@placeholder, "Frozen by an information barrier")]`
	alice.find(frozen)
	tool("wall", "rm", "deals", "--force")
	gone("the freeze", frozen)

	// A manager who is not a member gets to know what to do.
	tool("room", "new", "Vault", "--category", "General", "--managers-set", "alice@contoso.test")
	alice.click(`//nav[@aria-label="Rooms"]//a[@aria-label="Vault"]`)
	alice.find(`//*[@role="alert"][contains(., "add yourself")]`)

	// One's own message from another device is not new.
	p.writer(t, "alice")("from my phone")
	bob("to alice")
	alice.find(lobby + `[contains(@aria-description, "1 unread")]`)

	alice.click(lobby)
	const topic = `//*[contains(@class, "about")][.="High tide"]`
	tool("room", "set", "Lobby", "--topic", "High tide")
	alice.find(topic)
	tool("room", "set", "Lobby", "--topic", "")
	gone("the topic", topic)
	alice.find(`//*[contains(@class, "about")][.!=""]`)
	alice.run(nil, `location.hash = "00000000-0000-4000-8000-000000000000"`)
	alice.find(`//*[@role="alert"][.="There is no such room."]`)
	gone("the description of the lobby", `//*[contains(@class, "about")][.!=""]`)
}
