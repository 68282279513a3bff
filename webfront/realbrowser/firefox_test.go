package realbrowser

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"parley/internal/testutil/webdriver"
)

var firefox = flag.String("firefox", "", "program of Firefox")

// openFirefox starts Firefox, until the test ends, and opens a page.
func openFirefox(t *testing.T, page string) *browser {
	t.Helper()
	b := &browser{t: t, send: webdriver.StartFirefox(t, *firefox).Send}
	b.call("POST", "/url", map[string]string{"url": page}, nil)
	return b
}

// A user of Firefox and one of Chromium chat, share a file, and see coloured code.
func TestFirefox(t *testing.T) {
	if *firefox == "" {
		t.Skip("only with -firefox: make peers")
	}
	p := start(t)
	p.sandbox(t)
	alice, bob := openFirefox(t, p.page(1)), open(t, p.driver, p.page(2), "en")
	alice.click(`//button[.="Alice"]`)
	bob.click(`//button[.="Bob"]`)
	alice.click(lobby)
	bob.click(lobby)
	plan := filepath.Join(t.TempDir(), "plan.txt")
	if err := os.WriteFile(plan, []byte("1. swim\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, b := range map[string]*browser{"Alice": alice, "Bob": bob} {
		text := "the plan of " + name
		b.enter(`//input[@type="file"]`, plan)
		b.enter(box, text+enterKey)
		for _, reader := range []*browser{alice, bob} {
			reader.find(article(text) + `//a[.="plan.txt"]`)
			var got string
			reader.run(&got, `const r = new XMLHttpRequest(); r.open("GET", [...document.querySelectorAll("a[download$=txt]")].at(-1).href, false); r.send(); return r.responseText`)
			if got != "1. swim\n" {
				t.Errorf("downloaded %q", got)
			}
		}
	}
	p.writer(t, "bob")("```go\nreturn 1\n```")
	alice.find(messages + `//pre`)
	alice.run(nil, `document.querySelector("main pre").scrollIntoView()`)
	alice.find(messages + `//code/span[@class="token-keyword"]`) // the highlighter is a module in a worker
}
