package realbrowser

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"parley/internal/testutil/suite"
)

// A browser has six connections to a host that speaks HTTP/1.1. More tabs than that can show the page, and those in the background
// hear what happens.
func TestManyTabs(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	alice := open(t, p.driver, p.page(1), "en")
	alice.click(`//button[.="Alice"]`)
	alice.click(lobby)
	alice.find(`//*[@class="begin"]`)
	var first string
	alice.call("GET", "/window", nil, &first)
	for range 6 {
		var tab struct{ Handle string }
		alice.call("POST", "/window/new", map[string]string{"type": "tab"}, &tab)
		alice.call("POST", "/window", map[string]string{"handle": tab.Handle}, nil)
		alice.call("POST", "/url", map[string]string{"url": p.page(1)}, nil)
		alice.click(lobby)
		alice.find(`//*[@class="begin"]`)
	}
	// The page of the last tab collects what the others would hear.
	alice.run(nil, `window.heard = []; new BroadcastChannel("parley alice@contoso.test").addEventListener("message", (e) => e.data.told && heard.push(e.data.told.type))`)
	p.writer(t, "bob")("hello, tabs")
	alice.find(article("hello, tabs"))
	alice.wait("the message for the other tabs", func() (told bool) {
		alice.run(&told, `return heard.includes("message")`)
		return told
	})

	// The tabs have one draft, with its files. What one of them has sent is gone in the others.
	var last string
	alice.call("GET", "/window", nil, &last)
	to := func(tab string) { alice.call("POST", "/window", map[string]string{"handle": tab}, nil) }
	holds := func(text string, files int) {
		t.Helper()
		alice.wait(fmt.Sprintf("the text %q and %d files", text, files), func() (same bool) {
			alice.run(&same, `return document.querySelector("textarea").value === arguments[0] && document.querySelectorAll(".attachments li:not(.failed)").length === arguments[1]`, text, files)
			return same
		})
	}
	plan := filepath.Join(t.TempDir(), "plan.txt")
	if err := os.WriteFile(plan, []byte("1. swim"), 0o600); err != nil {
		t.Fatal(err)
	}
	alice.enter(box, "the pl")
	alice.enter(`//input[@type="file"]`, plan)
	to(first)
	holds("the pl", 1)
	alice.enter(box, "an"+enterKey)
	alice.find(article("the plan") + `//a[.="plan.txt"]`)
	to(last)
	holds("", 0)

	// What a tab could not send before it was closed, another one sends.
	alice.offline(true)
	alice.enter(box, "the tab is closed"+enterKey)
	alice.find(messages + `//article[@aria-busy="true"][p[.="the tab is closed"]]`)
	alice.call("DELETE", "/window", nil, nil)
	to(first)
	alice.offline(false)
	alice.run(nil, `dispatchEvent(new Event("focus"))`) // a browser without a screen has none
	alice.find(article("the tab is closed"))
	var tabs []string
	alice.call("GET", "/window/handles", nil, &tabs)
	to(tabs[len(tabs)-1])

	// After a sign-out in one tab, the others show the form too.
	alice.quiet = true // the browser reports the refusal as an error
	alice.account("Sign out")
	alice.find(signIn)
	to(first)
	alice.find(signIn)

	// If somebody else signs in in one tab, the tab of Alice ends: what she has written goes out in no other name.
	alice.click(`//button[.="Alice"]`)
	alice.click(lobby)
	alice.run(nil, `const { setTimeout, clearTimeout } = window;
		window.timers = new Set(); // each request and each pause before another try has one
		window.setTimeout = (f, ms) => { const id = setTimeout(() => timers.delete(id) && f(), ms); timers.add(id); return id; };
		window.clearTimeout = (id) => { timers.delete(id); clearTimeout(id); }`)
	alice.offline(true)
	alice.enter(box, "only Alice writes this"+enterKey)
	alice.find(messages + `//article[@aria-busy="true"][p[.="only Alice writes this"]]`)
	alice.enter(box, "nor this")
	to(tabs[len(tabs)-1])
	alice.offline(false)
	alice.click(`//button[.="Carol"]`)
	alice.click(lobby)
	to(first)
	alice.offline(false)
	alice.find(signIn)
	alice.wait("the last try of the tab", func() (over bool) {
		alice.run(&over, `return timers.size === 0`)
		return over
	})
	alice.click(`//button[.="Alice"]`)
	alice.click(lobby)
	holds("nor this", 0)
	alice.find(article("only Alice writes this"))
	alice.find(messages + `//article[@aria-label="Alice"][p[.="only Alice writes this"]]`)
	to(tabs[len(tabs)-1])
	alice.find(signIn)
}
