// Package webdriver starts Chromium or Firefox for tests, and sends it the commands of the W3C WebDriver protocol.
package webdriver

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
)

// ElementKey is the field of an element reference that has the element's id.
const ElementKey = "element-6066-11e4-a52e-4f735466cecf"

// Start runs chromedriver and returns its URL. Close all sessions before calling stop.
func Start() (url string, stop func(), err error) {
	driver := exec.Command("chromedriver", "--port=0")
	out, err := driver.StdoutPipe()
	if err != nil {
		return "", nil, err
	}
	if err := driver.Start(); err != nil {
		return "", nil, err
	}
	stop = func() {
		_ = driver.Process.Kill() // it may have ended
		_ = driver.Wait()
	}
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if _, port, ok := strings.Cut(lines.Text(), "started successfully on port "); ok {
			go func() { _, _ = io.Copy(io.Discard, out) }() // until it ends
			return "http://127.0.0.1:" + strings.TrimSuffix(port, "."), stop, nil
		}
	}
	stop()
	return "", nil, errors.New("chromedriver has ended before it was ready")
}

// preloadingFeatures start renderers ahead of time, mostly for the browser's own address bar. They would double the
// processor time of each start. Chromium ignores the names that it does not know.
const preloadingFeatures = "WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,InitialWebUI," +
	"PreloadTopChromeWebUI,SpareRendererForSitePerProcess"

// Chromium returns the body of the command that opens a session: a browser with its own profile and a language.
func Chromium(language string) map[string]any {
	args := []string{"--headless=new", "--window-size=1280,800", "--disable-background-networking",
		"--disable-component-update", "--disable-sync", "--no-first-run", "--disable-dev-shm-usage",
		"--disable-features=" + preloadingFeatures}
	if os.Geteuid() == 0 {
		args = append(args, "--no-sandbox")
	}
	preferences := map[string]string{"intl.accept_languages": language}
	return map[string]any{"capabilities": map[string]any{"alwaysMatch": map[string]any{
		"browserName":         "chrome",
		"acceptInsecureCerts": true, // nobody has installed the pool's ca.pem
		"goog:chromeOptions":  map[string]any{"args": args, "prefs": preferences},
		"goog:loggingPrefs":   map[string]string{"browser": "ALL"},
	}}}
}

// Send sends a command to a session's URL, and decodes the value of the answer into out unless that is nil.
func Send(ctx context.Context, method, session, command string, body, out any) error {
	var content io.Reader
	if method == http.MethodPost {
		if body == nil {
			body = struct{}{}
		}
		text, err := json.Marshal(body)
		if err != nil {
			return err
		}
		content = bytes.NewReader(text)
	}
	if ctx.Err() != nil { // a test's context has ended before its cleanups run
		ctx = context.WithoutCancel(ctx)
	}
	req, err := http.NewRequestWithContext(ctx, method, session+command, content)
	if err != nil {
		return err
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	var answer struct{ Value json.RawMessage }
	if err := json.NewDecoder(res.Body).Decode(&answer); err != nil {
		return fmt.Errorf("%s %s: %w", method, command, err)
	}
	if res.StatusCode != http.StatusOK {
		return fmt.Errorf("%s %s: %.300s", method, command, answer.Value)
	}
	if out == nil {
		return nil
	}
	return json.Unmarshal(answer.Value, out)
}
