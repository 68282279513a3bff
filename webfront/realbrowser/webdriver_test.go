package realbrowser

import (
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/webdriver"
)

const (
	patience   = 30 * time.Second // until the page shows what it must; a busy machine is slow
	elementKey = webdriver.ElementKey
)

// browser is a browser of its own, with its own cookies.
type browser struct {
	t       *testing.T
	session string                                    // URL
	quiet   bool                                      // errors in its console are expected
	send    func(command string, body, out any) error // instead of the driver; nil: to the driver
}

// open starts a browser of a user with a language, and opens a page.
func open(t *testing.T, driver, page, language string) *browser {
	t.Helper()
	b := &browser{t: t, session: driver + "/session"}
	var s struct{ SessionID string }
	b.call("POST", "", webdriver.Chromium(language), &s)
	b.session += "/" + s.SessionID
	t.Cleanup(func() {
		if !b.quiet {
			b.noErrors()
		}
		b.call("DELETE", "", nil, nil)
	})
	b.call("POST", "/url", map[string]string{"url": page}, nil)
	return b
}

// try sends a command to the driver.
func (b *browser) try(method, command string, body, out any) error {
	if b.send != nil {
		return b.send(command, body, out)
	}
	return webdriver.Send(b.t.Context(), method, b.session, command, body, out)
}

func (b *browser) call(method, command string, body, out any) {
	b.t.Helper()
	if err := b.try(method, command, body, out); err != nil {
		b.t.Fatal(err)
	}
}

// run runs a function body in the page. Its arguments are in the array arguments.
func (b *browser) run(out any, script string, args ...any) {
	b.t.Helper()
	if args == nil {
		args = []any{}
	}
	b.call("POST", "/execute/sync", map[string]any{"script": script, "args": args}, out)
}

// backOff sleeps between two polls, longer as the wait goes on. Each command takes the browser about 20 ms of processor
// time, which the page then lacks.
func backOff(began time.Time) {
	time.Sleep(min(50*time.Millisecond+time.Since(began)/4, 250*time.Millisecond))
}

// find waits for an element. selector is an XPath.
func (b *browser) find(selector string) string {
	b.t.Helper()
	var err error
	for began := time.Now(); time.Since(began) < patience; backOff(began) {
		var e map[string]string
		if err = b.try("POST", "/element", map[string]string{"using": "xpath", "value": selector}, &e); err == nil {
			return e[elementKey]
		}
	}
	var page string
	b.run(&page, "return document.body.innerText")
	b.t.Fatalf("%v\nthe page says:\n%s", err, page)
	return ""
}

func (b *browser) click(selector string) {
	b.t.Helper()
	for scrolled, end := false, time.Now().Add(patience); ; {
		e := b.find(selector)
		err := b.try("POST", "/element/"+e+"/click", nil, nil)
		if err == nil {
			return
		}
		if b.openMenuSectionOf(e) {
			continue
		}
		if !scrolled && strings.Contains(err.Error(), "click intercepted") { // the driver scrolls a message only as far as below the date
			b.run(nil, `arguments[0].scrollIntoView({ block: "center" })`, map[string]string{elementKey: e})
			scrolled = true
		} else if redrawn := strings.Contains(err.Error(), "stale element"); !redrawn || time.Now().After(end) {
			b.t.Fatal(err)
		}
	}
}

// enter types into a field, as the keyboard does.
func (b *browser) enter(selector, text string) {
	b.t.Helper()
	b.call("POST", "/element/"+b.find(selector)+"/value", map[string]string{"text": text}, nil)
}

// wait waits until a condition is met.
func (b *browser) wait(what string, met func() bool) {
	b.t.Helper()
	for began := time.Now(); !met(); backOff(began) {
		if time.Since(began) > patience {
			var page string
			b.run(&page, "return document.body.innerText")
			b.t.Fatalf("waited in vain for %s; the page says:\n%s", what, page)
		}
	}
}

// offline cuts the network of the page, or gives it back.
func (b *browser) offline(yes bool) {
	b.t.Helper()
	b.quiet = true // the browser itself reports each failed request
	b.call("POST", "/chromium/network_conditions", map[string]any{"network_conditions": map[string]any{
		"offline": yes, "latency": 0, "download_throughput": -1, "upload_throughput": -1}}, nil)
	if yes { // a machine with only loopback is offline from the start, so the browser tells of no change
		b.run(nil, `dispatchEvent(new Event("offline"))`)
	}
}

// noErrors fails if the page has caused an error or has violated its own policy.
func (b *browser) noErrors() {
	b.t.Helper()
	var lines []struct{ Level, Message string }
	b.call("POST", "/se/log", map[string]string{"type": "browser"}, &lines)
	for _, l := range lines {
		whileOffline := strings.Contains(l.Message, "net::ERR_INTERNET_DISCONNECTED") // the test has cut the network
		if l.Level == "SEVERE" && !whileOffline && !strings.Contains(l.Message, "/favicon.ico") {
			b.t.Errorf("console: %s", l.Message)
		}
	}
}

// waitUntilTrue waits until a script returns true.
func (b *browser) waitUntilTrue(script string, args ...any) {
	b.t.Helper()
	b.wait(script, func() (met bool) {
		b.run(&met, script, args...)
		return met
	})
}

// openMenuSectionOf opens the section of the console's menu that hides an element, and reports whether there was one.
func (b *browser) openMenuSectionOf(element string) (opened bool) {
	const script = `const summary = arguments[0].closest(".console nav details:not([open])")?.querySelector("summary");
		summary?.click();
		return Boolean(summary)`
	body := map[string]any{"script": script, "args": []any{map[string]string{elementKey: element}}}
	return b.try("POST", "/execute/sync", body, &opened) == nil && opened
}
