package realbrowser

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

var firefox = flag.String("firefox", "", "program of Firefox")

// marionette is a connection to Firefox, in the protocol that geckodriver speaks to it. Debian has no geckodriver.
type marionette struct {
	conn net.Conn
	r    *bufio.Reader
	n    int
}

// openFirefox starts Firefox, until the test ends, and opens a page.
func openFirefox(t *testing.T, page string) *browser {
	t.Helper()
	dir := t.TempDir()
	prefs := `user_pref("marionette.port", 0); user_pref("intl.accept_languages", "en");`
	if err := os.WriteFile(filepath.Join(dir, "user.js"), []byte(prefs), 0o600); err != nil {
		t.Fatal(err)
	}
	program := exec.Command(*firefox, "--headless", "--marionette", "--no-remote", "--profile", dir)
	program.Env = append(os.Environ(), "HOME="+dir)
	run(t, program)
	m := &marionette{}
	var err error
	for end := time.Now().Add(patience); m.conn == nil; time.Sleep(100 * time.Millisecond) {
		var port []byte
		if port, err = os.ReadFile(filepath.Join(dir, "MarionetteActivePort")); err == nil {
			m.conn, err = net.Dial("tcp", "127.0.0.1:"+strings.TrimSpace(string(port)))
		}
		if err != nil && time.Now().After(end) {
			t.Fatalf("Firefox does not start: %v", err)
		}
	}
	t.Cleanup(func() { _ = m.conn.Close() })
	m.r = bufio.NewReader(m.conn)
	if _, err := m.read(); err != nil { // it introduces itself
		t.Fatal(err)
	}
	if err := m.send("WebDriver:NewSession", struct{}{}, nil); err != nil {
		t.Fatal(err)
	}
	b := &browser{t: t, send: m.command}
	b.call("POST", "/url", map[string]string{"url": page}, nil)
	return b
}

// command sends a command of WebDriver.
func (m *marionette) command(path string, body, out any) error {
	name := map[string]string{"/url": "Navigate", "/element": "FindElement", "/execute/sync": "ExecuteScript"}[path]
	if rest, ok := strings.CutPrefix(path, "/element/"); ok {
		id, what, _ := strings.Cut(rest, "/")
		text, _ := body.(map[string]string)
		name, body = map[string]string{"click": "ElementClick", "value": "ElementSendKeys"}[what], map[string]string{"id": id, "text": text["text"]}
	}
	if name == "" {
		return fmt.Errorf("no command for %s", path)
	}
	return m.send("WebDriver:"+name, body, out)
}

func (m *marionette) send(name string, params, out any) error {
	m.n++
	text, err := json.Marshal([]any{0, m.n, name, params})
	if err != nil {
		return err
	}
	if _, err := fmt.Fprintf(m.conn, "%d:%s", len(text), text); err != nil {
		return err
	}
	if text, err = m.read(); err != nil {
		return err
	}
	var answer [4]json.RawMessage // its kind, the number of the command, an error, the result
	if err := json.Unmarshal(text, &answer); err != nil {
		return err
	}
	if failed := string(answer[2]); failed != "null" {
		return fmt.Errorf("%s: %.300s", name, failed)
	}
	if out == nil {
		return nil
	}
	return json.Unmarshal(answer[3], &struct{ Value any }{out})
}

// read returns the next message: its length, a colon, and JSON.
func (m *marionette) read() ([]byte, error) {
	length, err := m.r.ReadString(':')
	if err != nil {
		return nil, err
	}
	n, err := strconv.Atoi(strings.TrimSuffix(length, ":"))
	if err != nil {
		return nil, err
	}
	text := make([]byte, n)
	_, err = io.ReadFull(m.r, text)
	return text, err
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
