package pooltest

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"go.yaml.in/yaml/v3"
)

// A Node is one server of a pool. Only one goroutine at a time may start, stop or kill it.
type Node struct {
	ID              string
	Dir, Data       string
	SIP, HTTPS, Ops string // addresses
	SIPS            string // the address of SIP over TLS
	Program         string // which is installed on its machine

	pool    *Pool
	process *os.Process   // nil: the test has not started it, or has ended it
	ended   chan struct{} // closed when the process has ended
}

func newNode(p *Pool, number, firstPort int) *Node {
	address := func(service int) string { return fmt.Sprint("127.0.0.1:", firstPort+service) }
	n := &Node{ID: fmt.Sprint("n", number), SIP: address(0), HTTPS: address(2), Ops: address(4), pool: p}
	n.Program, n.SIPS = p.Program, address(1)
	n.Dir = filepath.Join(p.Dir, n.ID)
	n.Data = filepath.Join(n.Dir, "data")
	p.t.Cleanup(func() {
		crash := n.Crash()
		n.Kill()
		if crash != "" && !p.options.ExpectsPanics {
			p.t.Errorf("%s", crash)
		}
	})
	return n
}

func (n *Node) configFile() string { return filepath.Join(n.Dir, "parley.yaml") }

// Configure changes the configuration file, which the node reads at its next start.
func (n *Node) Configure(changes Config) {
	t := n.pool.t
	t.Helper()
	var root map[string]any
	if err := yaml.Unmarshal(n.pool.ReadFile(filepath.Join(n.ID, "parley.yaml")), &root); err != nil {
		t.Fatal(err)
	}
	for key, value := range changes {
		setKey(root, key, value)
	}
	content, err := yaml.Marshal(root)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(n.configFile(), content, 0o600); err != nil {
		t.Fatal(err)
	}
}

func setKey(section map[string]any, key string, value any) {
	name, rest, nested := strings.Cut(key, ".")
	switch {
	case nested:
		inner, ok := section[name].(map[string]any)
		if !ok {
			inner = map[string]any{}
			section[name] = inner
		}
		setKey(inner, rest, value)
	case value == nil:
		delete(section, name)
	default:
		section[name] = value
	}
}

// Start starts the node's process with further options of `parley serve`, and does not wait for it.
func (n *Node) Start(options ...string) {
	t := n.pool.t
	t.Helper()
	serverLog, err := os.OpenFile(n.serverLogFile(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer serverLog.Close()
	command := exec.Command(n.Program, append([]string{"serve", "--config", n.configFile()}, options...)...)
	command.Stderr = serverLog
	command.Env = slices.Concat(os.Environ(), n.pool.options.Env, []string{n.pool.clock.variable()})
	endWithTest(command)
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	n.process, n.ended = command.Process, ended
	go func() {
		defer close(ended)
		_ = command.Wait() // Crash tells whether the test has caused the end
	}()
}

// AwaitReady waits until people can chat on the node.
func (n *Node) AwaitReady() {
	n.pool.t.Helper()
	Until(n.pool.t, n.ID+" to get ready", func() bool {
		if !n.Running() {
			n.pool.t.Fatalf("%s has ended:\n%s", n.ID, lastLines(n.ServerLog()))
		}
		return n.Operations("/readyz").OK()
	})
}

// Running reports whether the node's process runs.
func (n *Node) Running() bool {
	select {
	case <-n.ended:
		return false
	default:
		return n.process != nil
	}
}

// Stop stops the node as an operator does.
func (n *Node) Stop() {
	n.pool.t.Helper()
	if !n.end(syscall.SIGTERM) {
		n.pool.t.Fatalf("%s does not stop:\n%s", n.ID, lastLines(n.ServerLog()))
	}
}

// Kill ends the node as a power cut does.
func (n *Node) Kill() { n.end(syscall.SIGKILL) }

func (n *Node) end(signal os.Signal) (ended bool) {
	if n.process == nil {
		return true
	}
	_ = n.process.Signal(signal) // the process may have ended already
	select {
	case <-n.ended:
		n.process = nil
		return true
	case <-time.After(Patience):
		return false
	}
}

// panicLine finds the runtime's report of a crash, and the node's report of a panic that it has contained.
var panicLine = regexp.MustCompile(`(?m)^(panic: |fatal error: |.*"level":"ERROR".*panic)`)

// Crash describes a panic of the node, or an end that the test has not caused. It is empty if there was none.
func (n *Node) Crash() string {
	serverLog := n.ServerLog()
	if at := panicLine.FindStringIndex(serverLog); at != nil {
		return fmt.Sprintf("%s has panicked: %.4000s", n.ID, serverLog[at[0]:])
	}
	if n.process != nil && !n.Running() {
		return fmt.Sprintf("%s has ended by itself:\n%s", n.ID, lastLines(serverLog))
	}
	return ""
}

func (n *Node) serverLogFile() string { return filepath.Join(n.pool.Dir, "..", n.ID+".log") }

// ServerLog returns what all processes of the node have written to standard error.
func (n *Node) ServerLog() string {
	content, _ := os.ReadFile(n.serverLogFile()) // there is none before the first start
	return string(content)
}

func lastLines(text string) string { return text[max(0, len(text)-4000):] }

// Operations asks the node's operations API, such as /readyz?verbose.
func (n *Node) Operations(path string) Reply {
	client := http.Client{Transport: n.pool.transport, Timeout: Patience}
	response, err := client.Get("http://" + n.Ops + path)
	if err != nil {
		return Reply{Text: err.Error()}
	}
	return readReply(response)
}

func readReply(response *http.Response) Reply {
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return Reply{Text: fmt.Sprintf("%v, after %d bytes: %.200q", err, len(body), body)}
	}
	return Reply{Status: response.StatusCode, Header: response.Header, Text: string(body)}
}

// Metric returns the sum of a metric's series. name may end with the beginning of the labels.
func (n *Node) Metric(name string) (sum float64) {
	for line := range strings.Lines(n.Operations("/metrics").Text) {
		rest, found := strings.CutPrefix(line, name)
		if !found || !strings.Contains(name, "{") && rest[0] != ' ' && rest[0] != '{' {
			continue
		}
		value, err := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' '):]), 64)
		if err != nil {
			n.pool.t.Fatalf("%s has the metric %q", n.ID, line)
		}
		sum += value
	}
	return sum
}
