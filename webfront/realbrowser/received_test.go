package realbrowser

import (
	"testing"

	"parley/internal/testutil/suite"
)

// The console's search has what a person received unless the officer turns that off.
func TestSearchForWhatSomebodyReceived(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	p := start(t)
	p.sandbox(t)
	b := open(t, p.driver, p.page(1), "en")
	b.click(`//button[.="Alice"]`)
	b.click(lobby)
	b.enter(box, "@bob about the zeppelin"+enterKey)
	p.posted(t, "@bob about").AwaitExactly(1)

	b.quiet = true // the browser reports each refusal as an error
	b.call("POST", "/url", map[string]string{"url": "about:blank"}, nil)
	b.call("POST", "/goog/cdp/execute", map[string]any{"cmd": "Network.clearBrowserCookies", "params": struct{}{}}, nil)
	b.call("POST", "/url", map[string]string{"url": p.page(1) + "admin#/search"}, nil)
	b.click(`//button[.="Audrey"]`)
	field := func(label string) string { return labelled("//main", label) }
	b.enter(field("Purpose"), "Inquiry 7")
	b.enter(field("People"), "bob"+enterKey)
	b.enter(field("Words"), "zeppelin"+enterKey)
	b.find(`//*[@role="status"][.="Found 1 message, newest first."]`)
	b.find(`//a[.="Export for eDiscovery"][contains(@href, "with_rooms=true")]`)

	b.click(field("With what they received"))
	b.click(`//main//button[.="Search"]`)
	b.find(`//main[contains(., "Nothing was found")]`)
}
