package webdriver

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// Firefox is a session in Marionette, the protocol that geckodriver speaks to Firefox. Debian has no geckodriver.
type Firefox struct {
	conn     net.Conn
	answers  *bufio.Reader
	commands int
}

// firefoxPatience is how long Firefox may take to start or to end on a busy machine.
const firefoxPatience = 3 * time.Minute

// StartFirefox runs a program of Firefox with a new profile, until the test ends.
func StartFirefox(t testing.TB, program string) *Firefox {
	t.Helper()
	dir := t.TempDir()
	preferences := `user_pref("marionette.port", 0); user_pref("intl.accept_languages", "en");`
	if err := os.WriteFile(filepath.Join(dir, "user.js"), []byte(preferences), 0o600); err != nil {
		t.Fatal(err)
	}
	browser := exec.Command(program, "--headless", "--marionette", "--no-remote", "--profile", dir)
	browser.Env = append(os.Environ(), "HOME="+dir)
	var said strings.Builder
	browser.Stderr = &said
	if err := browser.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = browser.Process.Signal(syscall.SIGTERM) // it may have ended. In a background job it would ignore SIGINT
		defer time.AfterFunc(firefoxPatience, func() { _ = browser.Process.Kill() }).Stop()
		err := browser.Wait()
		if t.Failed() {
			t.Logf("%s: %v\n%s", program, err, &said)
		}
	})
	f := &Firefox{}
	for end := time.Now().Add(firefoxPatience); f.conn == nil; time.Sleep(100 * time.Millisecond) {
		port, err := os.ReadFile(filepath.Join(dir, "MarionetteActivePort"))
		if err == nil {
			f.conn, err = net.Dial("tcp", "127.0.0.1:"+strings.TrimSpace(string(port)))
		}
		if err != nil && time.Now().After(end) {
			t.Fatalf("Firefox does not start: %v", err)
		}
	}
	t.Cleanup(func() { _ = f.conn.Close() })
	f.answers = bufio.NewReader(f.conn)
	if _, err := f.read(); err != nil { // it introduces itself
		t.Fatal(err)
	}
	if err := f.send("WebDriver:NewSession", struct{}{}, nil); err != nil {
		t.Fatal(err)
	}
	return f
}

// marionetteNames has the names of WebDriver's commands. Those without a slash are about an element.
var marionetteNames = map[string]string{
	"/url": "Navigate", "/element": "FindElement", "/execute/sync": "ExecuteScript", "/print": "Print",
	"/timeouts": "SetTimeouts", "click": "ElementClick", "value": "ElementSendKeys",
}

// Send sends a command of WebDriver, and decodes the value of the answer into out unless that is nil.
func (f *Firefox) Send(command string, body, out any) error {
	name := marionetteNames[command]
	if rest, ok := strings.CutPrefix(command, "/element/"); ok {
		id, action, _ := strings.Cut(rest, "/")
		fields, _ := body.(map[string]string)
		name, body = marionetteNames[action], map[string]string{"id": id, "text": fields["text"]}
	}
	if name == "" {
		return fmt.Errorf("no command for %s", command)
	}
	return f.send("WebDriver:"+name, body, out)
}

func (f *Firefox) send(name string, params, out any) error {
	f.commands++
	text, err := json.Marshal([]any{0, f.commands, name, params})
	if err != nil {
		return err
	}
	if _, err := fmt.Fprintf(f.conn, "%d:%s", len(text), text); err != nil {
		return err
	}
	if text, err = f.read(); err != nil {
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
func (f *Firefox) read() ([]byte, error) {
	length, err := f.answers.ReadString(':')
	if err != nil {
		return nil, err
	}
	n, err := strconv.Atoi(strings.TrimSuffix(length, ":"))
	if err != nil {
		return nil, err
	}
	text := make([]byte, n)
	_, err = io.ReadFull(f.answers, text)
	return text, err
}
