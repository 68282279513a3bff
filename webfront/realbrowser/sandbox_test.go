package realbrowser

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/binaries"
	"parley/internal/testutil/freeport"
	"parley/internal/testutil/webdriver"
)

//suite:slow it starts pools and browsers
//suite:cost long=1100

const packages = "chromium chromium-driver"

func TestMain(m *testing.M) {
	code := binaries.Run(m)
	stopDriver()
	os.Exit(code)
}

// place is a running pool and a browser driver.
type place struct {
	parley string // program
	dir    string // of the pool
	base   int    // port: that of the first node is 10 higher
	driver string // URL
}

// start returns a place with a directory and ports of its own. Tests that run in parallel share only the driver: each
// session is a browser process with its own profile, focus and tabs.
func start(t *testing.T) *place {
	t.Helper()
	for _, needed := range []string{"chromium", "chromedriver"} {
		if _, err := exec.LookPath(needed); err != nil {
			if os.Getenv("CI") == "true" {
				t.Fatalf("%v; as root: apt-get install %s", err, packages)
			}
			t.Skipf("%v; as root: apt-get install %s", err, packages)
		}
	}
	driver, err := sharedDriver()
	if err != nil {
		t.Fatal(err)
	}
	return &place{
		parley: binaries.Parley(t),
		dir:    filepath.Join(t.TempDir(), "pool"),
		base:   freeport.Browser.Ports(t, 40),
		driver: driver,
	}
}

// sandbox starts the sandbox with two nodes, until the test ends.
func (p *place) sandbox(t *testing.T) {
	t.Helper()
	p.sandboxWith(t, "--nodes", "2", "--no-chatter")
}

func (p *place) sandboxWith(t *testing.T, flags ...string) {
	t.Helper()
	pool := exec.Command(p.parley, append([]string{"sandbox", "--dir", p.dir, "--base-port", fmt.Sprint(p.base), "--json"}, flags...)...)
	out, err := pool.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	run(t, pool)
	for lines := bufio.NewScanner(out); ; {
		if !lines.Scan() {
			t.Fatal("the sandbox has ended before it was ready")
		}
		if bytes.HasPrefix(lines.Bytes(), []byte(`{"ready":true`)) {
			break
		}
	}
}

// stopDriver ends the driver, if a test has started it.
var stopDriver = func() {}

// sharedDriver starts the browser driver for the first test that needs it, and returns its URL.
var sharedDriver = sync.OnceValues(func() (string, error) {
	url, stop, err := webdriver.Start()
	if err == nil {
		stopDriver = stop
	}
	return url, err
})

// output collects what a program says, for a failed test.
type output struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (o *output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(b)
}

// run starts a program and stops it when the test ends.
func run(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	said := new(output)
	cmd.Stderr = said
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		err := cmd.Process.Signal(os.Interrupt)
		timer := time.AfterFunc(patience, func() { _ = cmd.Process.Kill() })
		err = errors.Join(err, cmd.Wait())
		timer.Stop()
		if err := binaries.ContainedPanic(said.text.String()); err != nil {
			t.Error(err)
		}
		if t.Failed() {
			t.Logf("%s: %v\n%s", cmd.Args[0], err, said.text.Bytes())
		}
	})
}

// verifier returns the path of parley-verify.
func (p *place) verifier() string { return filepath.Join(filepath.Dir(p.parley), "parley-verify") }

// page returns the address of a node's chat page.
func (p *place) page(node int) string { return fmt.Sprintf("http://127.0.0.1:%d/", p.base+10*node+4) }

// audited selects the events of a kind whose JSON contains all the texts.
func (p *place) audited(t *testing.T, kind string, texts ...string) auditlog.Query[string] {
	return auditlog.Lines(t, func() string {
		out, err := exec.Command(p.parley, "log", "dump", "--kind", kind, "--dir", p.dir, "--json").Output()
		if err != nil {
			t.Fatal(err)
		}
		return string(out)
	}, texts...)
}

// posted selects the texts of all messages of the audit log with a prefix, in order.
func (p *place) posted(t *testing.T, prefix string) auditlog.Query[string] {
	return auditlog.New(t, func() (texts []string) {
		for _, e := range auditlog.Decode[struct{ Body string }](p.audited(t, "posted")).Now() {
			if strings.HasPrefix(e.Body, prefix) {
				texts = append(texts, e.Body)
			}
		}
		return texts
	})
}
