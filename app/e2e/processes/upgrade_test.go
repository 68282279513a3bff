package processes

import (
	"context"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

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
	withBackups := []string{release02, release03, release04, release05, release06, release07}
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
