package pagetest

import (
	"flag"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"parley/internal/testutil/binaries"
	"parley/internal/testutil/webdriver"
)

//suite:slow it compiles the verifier to WebAssembly, and starts browsers
//suite:norace the code under test runs in the browser
//suite:cost long=110

var firefox = flag.String("firefox", "", "program of Firefox")

const sourceRoot = "../../.."

// builtPage builds the page once, and returns its path.
var builtPage func() (string, error)

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "parley-page-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer os.RemoveAll(dir)
	builtPage = sync.OnceValues(func() (string, error) { return buildPage(sourceRoot, dir) })
	binaries.Run(m)
}

func buildPage(source, dir string) (string, error) {
	out, err := exec.Command(filepath.Join(source, "scripts/verifier.sh"), "page", "1.2.3", dir).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%w\n%s", err, out)
	}
	return filepath.Join(dir, "parley-verify.html"), nil
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// sender sends a command of WebDriver to a browser.
type sender func(command string, body, out any) error

func startChromium(t testing.TB) sender {
	t.Helper()
	if _, err := exec.LookPath("chromedriver"); err != nil && os.Getenv("CI") == "" {
		t.Skip("needs chromedriver: make deps")
	}
	driver, stop, err := webdriver.Start()
	must(t, err)
	t.Cleanup(stop)
	var opened struct{ SessionID string }
	must(t, webdriver.Send(t.Context(), http.MethodPost, driver, "/session", webdriver.Chromium("en"), &opened))
	session := driver + "/session/" + opened.SessionID
	t.Cleanup(func() { must(t, webdriver.Send(t.Context(), http.MethodDelete, session, "", nil, nil)) })
	return func(command string, body, out any) error {
		return webdriver.Send(t.Context(), http.MethodPost, session, command, body, out)
	}
}

// tab is the page in a browser.
type tab struct {
	testing.TB
	send     sender
	patience time.Duration
	key      string // the one that check has chosen last
}

func openPage(t testing.TB, send sender) *tab {
	t.Helper()
	page, err := builtPage()
	must(t, err)
	const patience = 5 * time.Minute
	must(t, send("/timeouts", map[string]int64{"script": patience.Milliseconds()}, nil))
	must(t, send("/url", map[string]string{"url": "file://" + page}, nil))
	return &tab{TB: t, send: send, patience: patience}
}

func (t *tab) run(out any, script string, args ...any) {
	t.Helper()
	must(t, t.send("/execute/sync", map[string]any{"script": script, "args": append([]any{}, args...)}, out))
}

func (t *tab) isChromium() (is bool) {
	t.Helper()
	t.run(&is, `return navigator.userAgent.includes("Chrome/")`)
	return is
}

func (t *tab) devtools(out any, command string, parameters map[string]any) {
	t.Helper()
	must(t, t.send("/goog/cdp/execute", map[string]any{"cmd": command, "params": parameters}, out))
}

func (t *tab) text(selector string) (text string) {
	t.Helper()
	t.run(&text, `return document.querySelector(arguments[0]).textContent`, selector)
	return text
}

func (t *tab) await(condition string, args ...any) {
	t.Helper()
	for end := time.Now().Add(t.patience); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		var met bool
		t.run(&met, "return "+condition, args...)
		if met {
			return
		}
	}
	t.Fatalf("never: %s %v\n%s", condition, args, t.text("main"))
}

// choose gives a file to the input with a label, and waits until the page shows its name in an element.
func (t *tab) choose(label, path, shownIn string) {
	t.Helper()
	path, err := filepath.Abs(path)
	must(t, err)
	var input map[string]string
	t.run(&input, `document.querySelector(arguments[1]).textContent = "";
		return [...document.querySelectorAll("label")].find((l) => l.textContent === arguments[0]).control`,
		label, shownIn)
	must(t, t.send("/element/"+input[webdriver.ElementKey]+"/value", map[string]string{"text": path}, nil))
	t.await(`document.querySelector(arguments[0]).textContent !== ""`, shownIn)
}

// check chooses a proof and a key, and returns the status at the end.
func (t *tab) check(proof, key string) string {
	t.Helper()
	info, err := os.Stat(proof)
	must(t, err)
	if key != t.key { // choosing it again would start a check of the previous proof
		t.choose("Key", key, "#key-name")
		t.key = key
	}
	switch {
	case !info.IsDir():
		t.choose("Proof", proof, "#proof-name")
	case t.isChromium():
		t.choose("Choose a folder", proof, "#proof-name")
	default: // Marionette cannot choose a folder
		t.choose("Proof", pack(t, proof), "#proof-name")
	}
	return t.finalStatus()
}

func (t *tab) finalStatus() string {
	t.Helper()
	t.await(`!document.querySelector("#actions").hidden || document.body.dataset.state === "unchecked"`)
	return t.text("[role=status]")
}
