package realbrowser

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

const packages = "chromium chromium-driver"

// bin is the directory of the programs while the tests run.
var bin string

func TestMain(m *testing.M) {
	var err error
	if bin, err = os.MkdirTemp("", "parley-realbrowser-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	code := m.Run()
	if err := os.RemoveAll(bin); err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
	os.Exit(code)
}

// build builds the programs for the first test that needs them.
var build = sync.OnceValue(func() error {
	cmd := exec.Command("go", "build", "-trimpath", "-o", bin, "parley/cmd/parley", "parley/cmd/parley-verify")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0") // as `make build` does: the packages of Go are compiled once for both
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	return nil
})

// place is a running pool and a browser driver.
type place struct {
	parley string // program
	dir    string // of the pool
	base   int    // port: that of the first node is 10 higher
	driver string // URL
}

// start starts a browser driver, until the test ends.
func start(t *testing.T) *place {
	t.Helper()
	if testing.Short() {
		t.Skip("a pool and a browser take longer than -short")
	}
	for _, needed := range []string{"chromium", "chromedriver"} {
		if _, err := exec.LookPath(needed); err != nil {
			if os.Getenv("CI") == "true" {
				t.Fatalf("%v; as root: apt-get install %s", err, packages)
			}
			t.Skipf("%v; as root: apt-get install %s", err, packages)
		}
	}
	if err := build(); err != nil {
		t.Fatal(err)
	}
	p := &place{parley: filepath.Join(bin, "parley"), dir: filepath.Join(t.TempDir(), "pool"), base: freeBase(t)}
	p.startDriver(t)
	return p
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

func (p *place) startDriver(t *testing.T) {
	t.Helper()
	driver := exec.Command("chromedriver", "--port=0")
	out, err := driver.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	run(t, driver)
	for lines := bufio.NewScanner(out); p.driver == ""; {
		if !lines.Scan() {
			t.Fatal("chromedriver has ended before it was ready")
		}
		if _, port, ok := strings.Cut(lines.Text(), "started successfully on port "); ok {
			p.driver = "http://127.0.0.1:" + strings.TrimSuffix(port, ".")
		}
	}
	go func() { _, _ = io.Copy(io.Discard, out) }() // until it ends
}

// freeBase returns a base port for which the ports of three nodes are free. They are apart from those of other tests and from
// those that the kernel gives to connections.
func freeBase(t *testing.T) int {
	t.Helper()
next:
	for i := range 20 {
		base := 11000 + (os.Getpid()+i)%20*40
		for port := base + 10; port < base+35; port++ {
			l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
			if err != nil || l.Close() != nil {
				continue next
			}
		}
		return base
	}
	t.Fatal("no free ports")
	return 0
}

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
		if t.Failed() {
			t.Logf("%s: %v\n%s", cmd.Args[0], err, said.text.Bytes())
		}
	})
}

// page returns the address of a node's chat page.
func (p *place) page(node int) string { return fmt.Sprintf("http://127.0.0.1:%d/", p.base+10*node+4) }

// posted returns the texts of all messages of the log with a prefix, in order.
func (p *place) posted(t *testing.T, prefix string) (texts []string) {
	t.Helper()
	out, err := exec.Command(p.parley, "log", "dump", "--dir", p.dir, "--json").Output()
	if err != nil {
		t.Fatal(err)
	}
	for dec := json.NewDecoder(bytes.NewReader(out)); dec.More(); {
		var e struct{ Kind, Body string }
		if err := dec.Decode(&e); err != nil {
			t.Fatal(err)
		}
		if e.Kind == "posted" && len(e.Body) >= len(prefix) && e.Body[:len(prefix)] == prefix {
			texts = append(texts, e.Body)
		}
	}
	return texts
}
