package processes

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/suite"
)

// The commits of the releases, which are also the names of their programs in the directory of `make upgrade`.
const (
	release01 = "740ecda"
	release02 = "11f3d513"
	release03 = "f4cee6fd"
)

// releasedProgram returns the program of a release, or "" if it has not been built.
func releasedProgram(commit string) string {
	dir := cmp.Or(*upgradeFrom, os.Getenv("RELEASED_PROGRAMS"))
	if _, err := os.Stat(filepath.Join(dir, commit)); dir == "" || err != nil {
		return ""
	}
	return filepath.Join(dir, commit)
}

// install makes a path lead to a program, as a package manager does while the nodes run.
func install(t *testing.T, path, program string) {
	t.Helper()
	target, err := exec.LookPath(program)
	if err == nil {
		err = os.Symlink(target, path+".new")
	}
	if err == nil {
		err = os.Rename(path+".new", path)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// launcher returns a script that runs an installed program. A node that restarts finds it again by the PATH.
func launcher(t *testing.T, installed string) string {
	t.Helper()
	script := filepath.Join(t.TempDir(), "launch")
	content := fmt.Sprintf("#!/bin/sh\nPATH=%q:$PATH exec parley \"$@\"\n", filepath.Dir(installed))
	if err := os.WriteFile(script, []byte(content), 0o700); err != nil {
		t.Fatal(err)
	}
	return script
}

// TestUpgradeFrom03 takes all nodes of a pool of release 0.3 forward, back, and forward again while clients post. Then
// it finishes the upgrade.
func TestUpgradeFrom03(t *testing.T) {
	suite.Long(t)
	old := releasedProgram(release03)
	if old == "" && os.Getenv("CI") != "" {
		t.Fatal("the program of release 0.3 is missing: make test-long builds it from the git history")
	}
	if old == "" {
		t.Skip("needs the program of release 0.3: make test-long, or make upgrade")
	}
	installed := filepath.Join(t.TempDir(), "parley")
	install(t, installed, old)
	p := startPoolOf(t, launcher(t, installed), 3)
	clients := p.startPosting(3)
	backup, archive := filepath.Join(t.TempDir(), "backup"), t.TempDir()
	restartWith := func(program string, nodes ...string) string {
		t.Helper()
		install(t, installed, program)
		said := p.succeeds("parley", append([]string{"pool", "restart"}, nodes...)...)
		clients.goOn()
		return said
	}
	p.succeeds(old, "feed", "set", "archive", "--adapter", "jsonl", "--option", "dir="+archive, "--every", "1s")
	p.succeeds(old, "backup", "create", backup)
	p.succeeds("parley", "pool", "canary", backup)

	restartWith("parley", "n1", "n2")
	for _, node := range []string{"n1", "n3"} { // n3 does not know the request
		contains(t, p.fails("parley", "pool", "upgrade", "finish", "--server", node), "n3 runs version 0.3")
	}
	p.queryOldLeader("n3", "n1")
	contains(t, restartWith("parley", "n3"), "nodes can still go back to release 0.3")
	contains(t, p.succeeds("parley", "projection", "list"), "threads") // release 0.3 does not have it
	contains(t, p.fails("parley", "doctor"), "run `parley pool upgrade finish`")
	contains(t, p.succeeds("parley", "pool", "upgrade", "finish", "--what-if"), "would write format 0.4")
	p.succeeds("parley", "room", "set", "Lobby", "--description", "written by the new version")
	p.succeeds("parley", "backup", "create", backup)
	p.awaitDelivery("parley", "archive")

	logged := p.serverLogs()
	restartWith(old)
	if status := p.succeeds(old, "pool", "status", "--json"); strings.Count(status, `"version":"0.3.`) != len(p.nodes) {
		t.Fatalf("not all nodes have gone back:\n%s", status)
	}
	for _, node := range p.nodes {
		contains(t, p.succeeds(old, "room", "get", "Lobby", "--server", node), "written by the new version")
		contains(t, p.succeeds(old, "message", "get", "Lobby", "--filter", "post", "--server", node), "client")
		since := strings.TrimPrefix(p.serverLogs()[node], logged[node])
		for _, trouble := range []string{"damaged", "rebuil", "newer version", "foreign", "quarantine"} {
			if strings.Contains(since, trouble) {
				t.Errorf("back on release 0.3, %s logs %q:\n%s", node, trouble, since)
			}
		}
	}
	p.awaitDelivery(old, "archive")
	p.succeeds(old, "backup", "create", backup)
	runProgram(t, true, old, "backup", "verify", backup)

	install(t, installed, "parley")
	for _, node := range p.nodes {
		p.kill(node)
		if node == "n3" {
			contains(t, p.fails("parley", "pool", "upgrade", "finish", "--server", "n1"), "n3 is down")
		}
		p.start(node)
		clients.goOn()
	}
	p.succeeds("parley", "pool", "upgrade", "finish")
	clients.goOn()
	install(t, installed, old)
	contains(t, p.fails("parley", "pool", "restart"), "the pool's data need 0.4")
	p.program = "parley"
	clients.endWithEachPostOnce()
	p.succeeds("parley", "backup", "create", backup)
	p.refusedByAllReleases(release03, backup)
}

// queryOldLeader makes a node of release 0.3 the leader, and has a new node ask it whether a request has taken effect.
func (p *drillPool) queryOldLeader(oldNode, newNode string) {
	p.t.Helper()
	if p.leader() != oldNode {
		p.succeeds("parley", "pool", "transfer", oldNode)
	}
	p.succeeds("parley", "category", "new", "Brief", "--server", newNode)
	remove := func(key string) []string {
		return []string{"category", "rm", "Brief", "--request-id", key, "--server", newNode}
	}
	p.succeeds("parley", remove("first")...)
	p.succeeds("parley", remove("first")...) // the name is gone, so only the leader's answer makes this succeed
	p.fails("parley", remove("second")...)
}

// awaitDelivery waits until a feed has delivered all events that exist now.
func (p *drillPool) awaitDelivery(program, feed string) {
	p.t.Helper()
	receipts := func() int { return strings.Count(p.succeeds(program, "log", "dump", "--kind", "feed_receipt"), "\n") }
	before := receipts()
	p.until("receipt of the feed "+feed, 2*time.Minute, func() bool { return receipts() > before+1 })
}

// serverLogs returns what each node has written to its standard error.
func (p *drillPool) serverLogs() map[string]string {
	logs := map[string]string{}
	for _, node := range p.nodes {
		logs[node] = text(p.t, filepath.Join(p.dir, node+".err"))
	}
	return logs
}
