package realbrowser

import (
	"strings"
	"testing"
)

const (
	tabKey     = "\uE004"
	controlKey = "\uE009" // held until the end of the text
	upKey      = "\uE013"
)

// press presses keys one after the other, wherever the focus is.
func (b *browser) press(keys string) {
	b.t.Helper()
	var actions []map[string]string
	for _, k := range keys {
		actions = append(actions, map[string]string{"type": "keyDown", "value": string(k)}, map[string]string{"type": "keyUp", "value": string(k)})
	}
	b.call("POST", "/actions", map[string]any{"actions": []any{map[string]any{"type": "key", "id": "keyboard", "actions": actions}}}, nil)
}

// focused returns the role and the name that a screen reader says for the element with the focus.
func (b *browser) focused() string {
	b.t.Helper()
	var e map[string]string
	b.call("GET", "/element/active", nil, &e)
	var role, label string
	b.call("GET", "/element/"+e[elementKey]+"/computedrole", nil, &role)
	b.call("GET", "/element/"+e[elementKey]+"/computedlabel", nil, &label)
	return role + " " + label
}

// tab presses the tabulator until an element has the focus.
func (b *browser) tab(to string) {
	b.t.Helper()
	var seen []string
	for range 60 {
		b.press(tabKey)
		got := b.focused()
		if got == to {
			return
		}
		seen = append(seen, got)
	}
	b.t.Fatalf("the tabulator leads to\n%s\nand not to %s", strings.Join(seen, "\n"), to)
}

// The page can be used with the keyboard alone, and at 400 % zoom, where a screen of 1280 by 1024 pixels is as small as 320 by 256.
func TestKeyboard(t *testing.T) {
	t.Parallel()
	p := start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	b := open(t, p.driver, p.page(1), "en")
	b.find(signIn)
	b.tab("button Alice")
	b.press(enterKey)
	b.find(lobby)
	b.tab("link Lobby")
	b.press(enterKey)
	b.find(`//h1[.="Lobby"]`)
	b.wait("the focus in the box", func() bool { return b.focused() == "textbox Message" })
	b.press("with keys" + enterKey)
	b.find(article("with keys"))
	b.tab("button Create room")
	b.press(enterKey)
	b.find(`//dialog//h1`)
	b.press("Keys") // the first field has the focus
	b.tab("button Create")
	b.press(enterKey)
	b.find(`//h1[.="Keys"]`)
	b.tab("button Settings")
	b.press(enterKey)
	b.find(`//dialog//h1`)
	b.press(escapeKey)
	b.wait("the end of the form", func() bool { return b.focused() == "button Settings" })

	b.call("POST", "/goog/cdp/execute", map[string]any{"cmd": "Emulation.setDeviceMetricsOverride",
		"params": map[string]any{"width": 320, "height": 256, "deviceScaleFactor": 4, "mobile": false}}, nil)
	fits := func(what string) {
		t.Helper()
		var wide []string
		b.run(&wide, `return [...document.querySelectorAll("html, nav, dialog, [aria-label=Messages]")].filter((e) => e.scrollWidth > e.clientWidth).map((e) => e.tagName)`)
		if len(wide) > 0 {
			t.Errorf("%s does not fit a narrow page: %q", what, wide)
		}
	}
	fits("a room")
	b.click(`//button[@aria-label="Settings"]`)
	b.find(`//dialog//h1`)
	fits("the settings")
	b.press(escapeKey)
	b.click(`//button[@aria-label="Back to the rooms"]`)
	fits("the list of rooms")
	b.account("Notifications")
	b.find(`//dialog//textarea`) // the form is loaded on demand
	fits("notices")
	b.press(escapeKey)
	b.account("Sign out")
	b.find(signIn)
	fits("the sign-in")
}
