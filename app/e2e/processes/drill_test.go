package processes

import (
	"bufio"
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/binaries"
	"parley/internal/testutil/freeport"
	"parley/internal/testutil/suite"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

var drillRounds = flag.Int("drill.rounds", 2, "how often the leader is killed")

// TestKillLeader repeatedly kills the leader of a pool of separate processes with SIGKILL while clients post. If a
// post is not acknowledged, the client sends it again with the same envelope id to another node. At the end no
// acknowledged post is missing, none is in the log twice, and the logs of all nodes are equal line by line.
func TestKillLeader(t *testing.T) {
	suite.Long(t)
	p := startPool(t, 3)
	const clients = 6
	var acked sync.Map // text to true
	var acks atomic.Int64
	var lastAck atomic.Int64 // unix nanoseconds
	stop := make(chan struct{})
	var wg sync.WaitGroup
	for i := range clients {
		wg.Go(func() {
			p.chatter(i, stop, func(text string) {
				acked.Store(text, true)
				acks.Add(1)
				lastAck.Store(time.Now().UnixNano())
			})
		})
	}
	var slowest time.Duration
	for round := range *drillRounds {
		want := acks.Load() + 40
		p.until("40 more acknowledged posts", 2*time.Minute, func() bool { return acks.Load() >= want })
		leader := p.leader()
		killed := time.Now()
		p.kill(leader)
		p.until("an acknowledgement after the kill", 2*time.Minute, func() bool { return lastAck.Load() > killed.Add(50*time.Millisecond).UnixNano() })
		gap := time.Unix(0, lastAck.Load()).Sub(killed)
		slowest = max(slowest, gap)
		t.Logf("round %d: %s killed after %d acknowledged posts; acknowledged again %v later", round+1, leader, acks.Load(), gap.Round(time.Millisecond))
		p.start(leader)
	}
	want := acks.Load() + 40
	p.until("40 more acknowledged posts", 2*time.Minute, func() bool { return acks.Load() >= want })
	close(stop)
	wg.Wait()
	if t.Failed() {
		return
	}

	posts := p.eachOnce(&acked)
	t.Logf("%d kills of the leader, %d posts acknowledged, %d in the log, logs of all nodes equal; slowest first acknowledgement %v",
		*drillRounds, acks.Load(), posts, slowest.Round(time.Millisecond))
}

// eachOnce checks that the logs of all nodes are equal, and have each acknowledged post once. It returns the number of posts.
func (p *drillPool) eachOnce(acked *sync.Map) int {
	t := p.t
	t.Helper()
	dumps := p.equalLogs()
	seen := map[string]int{}
	for line := range bytes.Lines(dumps) {
		var e struct{ Kind, Body string }
		if err := json.Unmarshal(line, &e); err != nil {
			t.Fatalf("log dump: %v: %s", err, line)
		}
		if e.Kind == "posted" {
			seen[e.Body]++
		}
	}
	acked.Range(func(text, _ any) bool {
		if seen[text.(string)] == 0 {
			t.Errorf("acknowledged post lost: %s", text)
		}
		return true
	})
	for text, n := range seen {
		if n > 1 {
			t.Errorf("post is %d times in the log: %s", n, text)
		}
	}
	return len(seen)
}

// drillPool is a pool of separate processes.
type drillPool struct {
	t       *testing.T
	program string // "parley" is that of this source tree: see putOnPath
	dir     string
	nodes   []string
	mu      sync.Mutex
	procs   map[string]*exec.Cmd
	sip     map[string]string
	lobby   string
}

func startPool(t *testing.T, nodes int) *drillPool {
	t.Helper()
	return startPoolOf(t, "parley", nodes)
}

func startPoolOf(t *testing.T, program string, nodes int) *drillPool {
	t.Helper()
	putOnPath(t)
	p := &drillPool{t: t, program: program, dir: filepath.Join(t.TempDir(), "pool"), procs: map[string]*exec.Cmd{}, sip: map[string]string{}}
	p.parley("pool", "init", "--dir", p.dir, "--nodes", fmt.Sprint(nodes), "--base-port", fmt.Sprint(freeport.Processes.Ports(t, 10*(nodes+1))), "--demo")
	var wg sync.WaitGroup
	for i := range nodes {
		name := fmt.Sprintf("n%d", i+1)
		p.nodes = append(p.nodes, name)
		wg.Go(func() { p.start(name) })
	}
	wg.Wait()
	if t.Failed() {
		t.FailNow()
	}
	t.Cleanup(func() {
		for _, n := range p.nodes {
			p.kill(n)
			serverLog, _ := os.ReadFile(filepath.Join(p.dir, n+".err")) // a node may never have started
			if err := binaries.ContainedPanic(string(serverLog)); err != nil {
				t.Errorf("%s: %v", n, err)
			}
		}
	})
	for line := range strings.Lines(p.parley("room", "get", "--dir", p.dir, "--json")) {
		var r struct{ Name, Room string }
		if err := json.Unmarshal([]byte(line), &r); err != nil {
			t.Fatalf("room get: %v: %s", err, line)
		}
		if r.Name == "Lobby" {
			p.lobby = r.Room
		}
	}
	if p.lobby == "" {
		t.Fatal("no Lobby in the demo directory")
	}
	return p
}

// parley runs a command line and returns its output.
func (p *drillPool) parley(args ...string) string {
	p.t.Helper()
	var stdout, stderr bytes.Buffer
	cmd := exec.Command(p.program, args...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		p.t.Fatalf("parley %s: %v\n%s", strings.Join(args, " "), err, stderr.String())
	}
	return stdout.String()
}

// start starts a node and waits until it is ready.
func (p *drillPool) start(name string) {
	if !p.run(name) {
		tail, _ := os.ReadFile(filepath.Join(p.dir, name+".err")) // run has reported a missing file
		p.t.Errorf("%s ended before it was ready:\n%s", name, tail[max(0, len(tail)-2000):])
	}
}

// run starts a node, and waits until it is ready or has ended.
func (p *drillPool) run(name string) (isReady bool) {
	cmd := exec.Command(p.program, "serve", "--config", filepath.Join(p.dir, name, "parley.yaml"), "--json")
	logFile, err := os.OpenFile(filepath.Join(p.dir, name+".err"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		p.t.Error(err)
		return false
	}
	defer logFile.Close()
	cmd.Stderr = logFile
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		p.t.Error(err)
		return false
	}
	if err := cmd.Start(); err != nil {
		p.t.Error(err)
		return false
	}
	p.mu.Lock()
	p.procs[name] = cmd
	p.mu.Unlock()
	lines := bufio.NewScanner(stdout)
	for lines.Scan() {
		var l struct {
			SIP   string
			Ready bool
		}
		if err := json.Unmarshal(lines.Bytes(), &l); err != nil {
			p.t.Errorf("%s: ready line: %v: %s", name, err, lines.Text())
			return false
		}
		if l.SIP != "" {
			p.mu.Lock()
			p.sip[name] = l.SIP
			p.mu.Unlock()
		}
		if l.Ready {
			return true
		}
	}
	return false
}

// kill ends a node like a power failure, as far as the operating system allows it.
func (p *drillPool) kill(name string) {
	p.mu.Lock()
	cmd := p.procs[name]
	delete(p.procs, name)
	p.mu.Unlock()
	if cmd != nil {
		_ = cmd.Process.Signal(syscall.SIGKILL) // it may already have ended
		_ = cmd.Wait()
	}
}

// leader asks the pool for its leader.
func (p *drillPool) leader() string {
	var name string
	p.until("a leader", 2*time.Minute, func() bool {
		out, err := exec.Command(p.program, "pool", "status", "--dir", p.dir, "--json").Output()
		if err != nil {
			return false
		}
		for line := range strings.Lines(string(out)) {
			var s struct{ Node, State string }
			if json.Unmarshal([]byte(line), &s) == nil && s.State == "leader" {
				name = s.Node
			}
		}
		return name != ""
	})
	return name
}

func (p *drillPool) until(what string, within time.Duration, ok func() bool) {
	p.t.Helper()
	for deadline := time.Now().Add(within); !ok(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			p.t.Fatalf("no %s within %v", what, within)
		}
	}
}

// chatter sends posts. It repeats each one until it is acknowledged, and changes to the next node after an error.
func (p *drillPool) chatter(i int, stop <-chan struct{}, acked func(string)) {
	users := []string{"alice", "bob", "carol", "dave", "erin"}
	at := i
	var c *siptest.Client
	defer func() {
		if c != nil {
			c.Close()
		}
	}()
	for n := 1; ; n++ {
		text := fmt.Sprintf("client %d post %d", i, n)
		for {
			select {
			case <-stop:
				return
			default:
			}
			if c == nil {
				c = p.connect(at, users[i%len(users)], fmt.Sprintf("%012x", i+1))
			}
			if c != nil {
				if c.PostAs(uint64(1000*i+n), p.lobby, text) == 200 {
					acked(text)
					break
				}
				c.Close()
				c = nil
			}
			at++
			time.Sleep(20 * time.Millisecond) // a real user would not reconnect faster
		}
	}
}

func (p *drillPool) connect(at int, user, epid string) *siptest.Client {
	p.mu.Lock()
	addr := p.sip[p.nodes[at%len(p.nodes)]]
	p.mu.Unlock()
	c := siptest.Dial(siptest.Options{Addr: addr, User: user + "@contoso.test", Password: "parley", Epid: epid,
		Timeout: 15 * time.Second, OnPost: func(*xccos.Post) {}}).SignIn()
	if c.Err() == nil {
		c.Join(p.lobby)
	}
	if c.Err() != nil {
		c.Close()
		return nil
	}
	return c
}

// audited selects the events of a kind whose JSON contains all the texts.
func (p *drillPool) audited(kind string, texts ...string) auditlog.Query[string] {
	dump := func() string { return p.parley("log", "dump", "--json", "--kind", kind, "--dir", p.dir) }
	return auditlog.Lines(p.t, dump, texts...)
}

// equalLogs returns the log, which all nodes must get, and which must be equal on them. Each dump adds an event, so they are
// compared up to the first one.
func (p *drillPool) equalLogs() []byte {
	p.t.Helper()
	dump := func(node string) string { return p.parley("log", "dump", "--json", "--dir", p.dir, "--server", node) }
	first := dump(p.nodes[0])
	for _, n := range p.nodes[1:] {
		if !strings.HasPrefix(dump(n), first) { // a node answers when it has the record of the dump
			p.t.Fatalf("the log of %s does not begin with the %d events of %s", n, strings.Count(first, "\n"), p.nodes[0])
		}
	}
	return []byte(first)
}

// TestPausedNode stops the process of a follower for longer than the pool waits. The pool records the node as lost,
// which ends its sessions with one event. When the process continues, it closes the connections of its clients,
// because they are in no room any more, and accepts them again in a new incarnation.
//
// On a busy machine the pool may also change its leader, or lose other nodes, so the test follows one incarnation.
func TestPausedNode(t *testing.T) {
	suite.Long(t)
	p := startPool(t, 3)
	at := (slices.Index(p.nodes, p.leader()) + 1) % len(p.nodes)
	name, other := p.nodes[at], p.nodes[(at+1)%len(p.nodes)]
	session := func(text string) (c *siptest.Client) {
		p.until("post "+text, 2*time.Minute, func() bool {
			if c = p.connect(at, "alice", "00000000a11c"); c == nil {
				return false
			}
			opened := c
			t.Cleanup(func() { opened.Close() })
			return c.Post(p.lobby, text) == 200
		})
		return c
	}
	// incarnations returns those of the node that events of a kind name, or nothing if the pool cannot answer now.
	incarnations := func(kind string) (all []int) {
		out, _ := exec.Command(p.program, "log", "dump", "--json", "--dir", p.dir, "--server", other, "--kind", kind).Output()
		for line := range bytes.Lines(out) {
			var e struct {
				Node        string
				Incarnation int
			}
			if json.Unmarshal(line, &e) == nil && e.Node == name {
				all = append(all, e.Incarnation)
			}
		}
		return all
	}
	c := session("before the pause")
	p.mu.Lock()
	proc := p.procs[name].Process
	p.mu.Unlock()
	if err := proc.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	var paused int
	p.until("node_lost of the paused node", 2*time.Minute, func() bool {
		lost := incarnations("node_lost")
		if len(lost) == 0 {
			return false
		}
		paused = slices.Max(lost)
		started := incarnations("node_started")
		return len(started) > 0 && slices.Max(started) == paused
	})
	if err := proc.Signal(syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	starts := auditlog.New(t, func() []int { return incarnations("node_started") })
	starts.Where(func(incarnation int) bool { return incarnation == paused+1 }).Await(1)
	c.ExpectClosed()
	if err := c.Err(); err != nil {
		t.Fatalf("the connection of a lost session stays open: %v", err)
	}
	session("after the pause")
}
