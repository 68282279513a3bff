package processes

import (
	"context"
	"flag"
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
)

var upgradeFrom = flag.String("upgrade.from", "", "directory with the program parley of each release; make upgrade builds them")

// TestUpgrade replaces the program of a pool of release 0.1 or 0.2 node by node while clients post. One node goes back
// to the old program on the way.
func TestUpgrade(t *testing.T) {
	if *upgradeFrom == "" {
		t.Skip("needs the programs of the releases: make upgrade")
	}
	for _, commit := range []string{release01, release02} {
		t.Run(commit, func(t *testing.T) { upgrade(t, filepath.Join(*upgradeFrom, commit)) })
	}
}

func upgrade(t *testing.T, old string) {
	p := startPoolOf(t, old, 3)
	clients := p.startPosting(6)
	restart := func(node, program string) {
		p.stop(node)
		p.program = program
		p.start(node)
		p.program = "parley"
		clients.goOn()
	}
	at := func(args ...string) string { return p.parley(append(args, "--dir", p.dir)...) }
	audited := func(node, kind string) auditlog.Query[string] {
		return auditlog.Lines(t, func() string { return at("log", "dump", "--kind", kind, "--server", node) })
	}
	raised := func(node string) bool { return len(audited(node, "format_raised").Now()) > 0 }
	at("admin", "set", "dave@contoso.test", "--roles-add", "administrator")

	clients.goOn()
	restart("n1", "parley")
	restart("n1", old)
	restart("n1", "parley")
	restart("n2", "parley")
	if p.leader() != "n1" {
		at("pool", "transfer", "n1")
	}
	at("room", "set", "Lobby", "--description", "an old node reads this")
	clients.goOn()
	backup := filepath.Join(t.TempDir(), "backup")
	at("backup", "create", backup, "--server", "n1")
	contains(t, p.succeeds("parley", "pool", "canary", backup, "--server", "n1"), "dave@contoso.test has the role")
	refusal := p.fails("parley", "category", "set", "General", "--keep-at-least", "7", "--server", "n3")
	contains(t, refusal, "older version")
	if filepath.Base(old) == release02 {
		contains(t, p.succeeds("parley", "pool", "restart", "--what-if"), "n3 is the last node with release 0.2")
	}

	// The old node is down for so long that the pool gives up its sessions, and can still come back.
	lost := audited("n1", "node_lost")
	before := len(lost.Now())
	p.kill("n3")
	lost.Await(before + 1)
	clients.goOn()
	restart("n3", old)
	if got := at("room", "get", "Lobby", "--server", "n3"); raised("n1") || !strings.Contains(got, "an old node reads this") {
		t.Fatalf("the pool has left the old node behind:\n%s", got)
	}

	restart("n3", "parley")
	audited("n3", "format_raised").Await(1)
	restart("n1", "parley")
	contains(t, p.fails("parley", "doctor"), "dave@contoso.test has the role")
	contains(t, at("pool", "upgrade", "status"), "the pool writes format 0.3")
	at("backup", "create", backup)
	saysNewerVersion(t, []string{release02, release03}, "backup", "verify", backup)
	p.kill("n3")
	p.nodeRefuses([]string{release01, release02, release03}, filepath.Base(old), "n3") // already before the last step
	restart("n3", filepath.Join(*upgradeFrom, release04))
	restart("n3", "parley")

	at("pool", "upgrade", "finish")
	clients.goOn()
	clients.endWithEachPostOnce()
	out := filepath.Join(t.TempDir(), "case")
	at("case", "export", "--room", "Lobby", "--out", out)
	proven(t, filepath.Join(p.dir, "pool.vkey"), out)
	at("backup", "create", backup)
	p.refusedByOlderFormats(filepath.Base(old), backup)
}

// posting are clients that post all the time.
type posting struct {
	pool  *drillPool
	acked sync.Map
	count atomic.Int64
	end   func()
}

func (p *drillPool) startPosting(clients int) *posting {
	var wg sync.WaitGroup
	stop := make(chan struct{})
	c := &posting{pool: p, end: sync.OnceFunc(func() {
		close(stop)
		wg.Wait()
	})}
	p.t.Cleanup(c.end)
	for i := range clients {
		wg.Go(func() {
			p.chatter(i, stop, func(text string) {
				c.acked.Store(text, true)
				c.count.Add(1)
				time.Sleep(20 * time.Millisecond)
			})
		})
	}
	return c
}

// goOn waits until the pool has acknowledged further posts.
func (c *posting) goOn() {
	c.pool.t.Helper()
	want := c.count.Load() + 30
	c.pool.until("further acknowledged posts", 2*time.Minute, func() bool { return c.count.Load() >= want })
}

// endWithEachPostOnce stops the clients, and checks that all nodes have each acknowledged post exactly once.
func (c *posting) endWithEachPostOnce() {
	c.pool.t.Helper()
	c.end()
	posts := c.pool.eachOnce(&c.acked)
	c.pool.succeeds("parley", "log", "verify")
	c.pool.t.Logf("%d posts acknowledged, %d in the log, each once", c.count.Load(), posts)
}

// runProgram runs a program, checks whether it succeeds, and returns all its output.
func runProgram(t *testing.T, succeeds bool, program string, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute) // a node that is not refused would run for ever
	defer cancel()
	out, err := exec.CommandContext(ctx, program, args...).CombinedOutput()
	if (err == nil) != succeeds {
		t.Fatalf("%s %s: %v, want success: %v\n%s", filepath.Base(program), strings.Join(args, " "), err, succeeds, out)
	}
	return string(out)
}

func (p *drillPool) succeeds(program string, args ...string) string {
	p.t.Helper()
	return runProgram(p.t, true, program, append(args, "--dir", p.dir)...)
}

func (p *drillPool) fails(program string, args ...string) string {
	p.t.Helper()
	return runProgram(p.t, false, program, append(args, "--dir", p.dir)...)
}

func contains(t *testing.T, output, want string) {
	t.Helper()
	if !strings.Contains(output, want) {
		t.Errorf("%q is not in:\n%s", want, output)
	}
}

// saysNewerVersion runs a command with each of these releases that has been built. It must be refused for its version.
func saysNewerVersion(t *testing.T, commits []string, args ...string) {
	t.Helper()
	for _, commit := range commits {
		program := releasedProgram(commit)
		if program == "" {
			continue
		}
		said := runProgram(t, false, program, args...)
		if !strings.Contains(said, "written by a newer version") || strings.Contains(said, "damaged") {
			t.Errorf("%s %s says:\n%s", commit, strings.Join(args, " "), said)
		}
	}
}

// nodeRefuses checks what some released programs say about the data directory of a stopped node.
// madeBy is the release that wrote the node's configuration, which has keys that earlier ones do not know.
func (p *drillPool) nodeRefuses(releases []string, madeBy, node string) {
	p.t.Helper()
	saysNewerVersion(p.t, releases, "log", "verify", "--data", filepath.Join(p.dir, node, "data"))
	config := filepath.Join(p.dir, node, "parley.yaml")
	saysNewerVersion(p.t, releases[slices.Index(releases, madeBy):], "serve", "--config", config)
}

// refusedByOlderFormats kills the nodes. It checks what the releases with an older format say about their data, about a
// backup that began before the upgrade, and about a pool that is restored from this backup.
func (p *drillPool) refusedByOlderFormats(madeBy, backup string) {
	p.t.Helper()
	withBackups := []string{release02, release03, release04, release05, release06}
	saysNewerVersion(p.t, withBackups, "backup", "verify", backup)
	saysNewerVersion(p.t, withBackups, "backup", "create", backup, "--dir", p.dir)
	for _, node := range p.nodes {
		p.kill(node)
	}
	for _, node := range p.nodes {
		p.nodeRefuses(append([]string{release01}, withBackups...), madeBy, node)
	}
	restored := filepath.Join(p.t.TempDir(), "restored")
	runProgram(p.t, true, "parley", "backup", "restore", backup, "--dir", restored, "--nodes", "1",
		"--signing-key", filepath.Join(p.dir, "pool.key"))
	saysNewerVersion(p.t, withBackups, "log", "verify", "--data", filepath.Join(restored, "n1", "data"))
}

// stop ends a node in order, if it runs.
func (p *drillPool) stop(name string) {
	p.mu.Lock()
	cmd := p.procs[name]
	delete(p.procs, name)
	p.mu.Unlock()
	if cmd == nil {
		return
	}
	_ = cmd.Process.Signal(syscall.SIGTERM) // Wait tells if it had ended
	if err := cmd.Wait(); err != nil {
		p.t.Errorf("%s ended with %v", name, err)
	}
}
