package processes

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"parley/internal/testutil/auditlog"
	"parley/internal/testutil/suite"
	"parley/log/event"
)

// The commits of the releases, which are also the names of their programs in the directory of `make upgrade`.
const (
	release01 = "740ecda"
	release02 = "11f3d513"
	release03 = "f4cee6fd"
	release04 = "408614a8"
	release05 = "81fb2404"
	release06 = "fcbe8b29"
	release07 = "e1a2fc735"
)

// The format that this version writes, and the release from which it has a rolling upgrade.
var (
	newestFormat    = event.NewestFormat[1:]
	previousRelease = event.PreviousFormat[1:]
)

func releasedDirectory() string { return cmp.Or(*upgradeFrom, os.Getenv("RELEASED_PROGRAMS")) }

// releasedProgram returns the program of a release, or "" if it has not been built.
func releasedProgram(commit string) string {
	dir := releasedDirectory()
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

// All nodes of a pool of the previous release go forward, back, and forward again while clients post. Then the upgrade
// is finished.
func TestRollingUpgrade(t *testing.T) {
	suite.Long(t)
	old := releasedProgram(release07)
	if old == "" && os.Getenv("CI") != "" {
		t.Fatal("the program of the previous release is missing: make test-long builds it from the git history")
	}
	if old == "" {
		t.Skip("needs the program of the previous release: make test-long, or make upgrade")
	}
	installed := filepath.Join(t.TempDir(), "parley")
	install(t, installed, old)
	p := startPoolOf(t, launcher(t, installed), 3)
	clients := p.startPosting(3)
	clients.goOn()
	early := time.Now() // exports end here, to stay small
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
	p.succeeds("parley", "pool", "upgrade", "status")

	restartWith("parley", "n1", "n2")
	p.wantNodesWith("parley", previousRelease, 1)
	stillOld := "n3 runs version " + previousRelease
	for _, node := range []string{"n1", "n3"} { // n3 does not know the new format
		contains(t, p.fails("parley", "pool", "upgrade", "finish", "--server", node), stillOld)
	}
	p.queryOldLeader("n3", "n1")
	contains(t, p.succeeds("parley", "pool", "upgrade", "status", "--server", "n3"), stillOld)
	p.useFeatures("mixed")
	p.exportSelection("parley", "n1", early)
	p.exportSelection("parley", "n3", early)
	contains(t, p.fails(old, "case", "export", "--room", "Lobby", "--out", filepath.Join(t.TempDir(), "new"),
		"--server", "n1", "--until", early.UTC().Format(time.RFC3339Nano)), "too old")

	contains(t, restartWith("parley", "n3"), "nodes can still go back to release "+previousRelease)
	p.wantNodesWith("parley", previousRelease, 0)
	contains(t, p.fails("parley", "doctor"), "run `parley pool upgrade finish`")
	contains(t, p.succeeds("parley", "pool", "upgrade", "finish", "--what-if"), "would write format "+newestFormat)
	p.useFeatures("upgraded")
	p.succeeds("parley", "room", "set", "Lobby", "--description", "written by the new version")
	p.succeeds("parley", "backup", "create", backup)
	p.awaitDelivery("parley", "archive")

	logged := p.serverLogs()
	restartWith(old)
	p.wantNodesWith(old, previousRelease, len(p.nodes))
	for _, node := range p.nodes {
		contains(t, p.succeeds(old, "room", "get", "Lobby", "--server", node), "written by the new version")
		contains(t, p.succeeds(old, "message", "get", "Lobby", "--filter", "post", "--server", node), "client")
		p.findFeatures(old, "upgraded", node)
		since := strings.TrimPrefix(p.serverLogs()[node], logged[node])
		since = announcedRebuilds.ReplaceAllString(since, "")
		for _, trouble := range []string{"damaged", "rebuil", "newer version", "foreign", "quarantine"} {
			if strings.Contains(since, trouble) {
				t.Errorf("back on the previous release, %s logs %q:\n%s", node, trouble, since)
			}
		}
	}
	p.exportSelection(old, "n1", early)
	p.awaitDelivery(old, "archive")
	p.succeeds(old, "backup", "create", backup)
	runProgram(t, true, old, "backup", "verify", backup)

	install(t, installed, "parley")
	for _, node := range p.nodes {
		p.kill(node)
		if node == "n3" {
			contains(t, p.fails("parley", "pool", "upgrade", "finish", "--server", "n1"), "n3 is down")
			if foreseen := p.previewRecovery(node); strings.Contains(foreseen, raisesFormat) {
				t.Errorf("a recovery keeps the way back, but says:\n%s", foreseen)
			}
		}
		p.start(node)
		clients.goOn()
	}
	p.succeeds("parley", "pool", "upgrade", "finish")
	clients.goOn()
	p.wantNodesWith("parley", previousRelease, 0)
	p.findFeatures("parley", "mixed", "n3")
	install(t, installed, old)
	contains(t, p.fails("parley", "pool", "restart"), "the pool's data need "+newestFormat)
	p.program = "parley"
	clients.endWithEachPostOnce()
	p.succeeds("parley", "backup", "create", backup)
	p.refusedByOlderFormats(release07, backup)
}

// raisesFormat is the warning of `pool recover` that it ends the way back.
const raisesFormat = "The recovery raises the format"

// previewRecovery returns what a recovery of a stopped node would do.
func (p *drillPool) previewRecovery(node string) string {
	p.t.Helper()
	return runProgram(p.t, true, "parley", "pool", "recover", "--data", filepath.Join(p.dir, node, "data"), "--what-if")
}

// wantNodesWith checks with a program how many nodes run a release.
func (p *drillPool) wantNodesWith(program, release string, want int) {
	p.t.Helper()
	status := p.succeeds(program, "pool", "status", "--json")
	if got := strings.Count(status, `"version":"`+release+"."); got != want {
		p.t.Fatalf("%d nodes run release %s, want %d:\n%s", got, release, want, status)
	}
}

// useFeatures stores under a name what needs the format of the previous release, through the upgraded node n1.
func (p *drillPool) useFeatures(name string) {
	p.t.Helper()
	group, leaver := "Traders-"+name, "leaver-"+name
	for _, args := range [][]string{
		{"group", "new", group, "--members-add", "alice"},
		{"hold", "set", name, "--reason", "a letter", "--user", "group:" + group, "--with-conversations"},
		{"admin", "set", "admin:" + name, "--roles-add", "compliance-officer"},
		{"supervision", "set", name, "--user", "group:" + group, "--sample", "1%", "--at-least", "1", "--every", "10s"},
		{"bot", "new", "Bot-" + name, "--room", "Lobby"},
		{"group", "set", group, "--claim-value", "claim-" + name},
		{"user", "new", leaver},
		{"user", "disable", leaver},
		{"user", "erase", leaver, "--reason", "a request"},
		{"category", "new", "Guests-" + name, "--guests"},
	} {
		p.succeeds("parley", append(args, "--server", "n1")...)
	}
}

// findFeatures checks with a program that a node has what useFeatures stored.
func (p *drillPool) findFeatures(program, name, node string) {
	p.t.Helper()
	ask := func(args ...string) string { return p.succeeds(program, append(args, "--server", node)...) }
	contains(p.t, ask("hold", "get", name), "Traders-"+name)
	contains(p.t, ask("admin", "get", "admin:"+name), "compliance-officer")
	p.until("a sampled message on "+node, 2*time.Minute, func() bool {
		return ask("review", "list", "--supervision", name, "--json") != ""
	})
	contains(p.t, ask("bot", "list"), "Bot-"+name)
	contains(p.t, ask("group", "get", "Traders-"+name, "--json"), "claim-"+name)
	contains(p.t, ask("log", "dump", "--kind", "erasure_ordered"), "leaver-"+name)
	contains(p.t, ask("category", "get", "Guests-"+name, "--json"), `"guests":true`)
}

// exportSelection makes and verifies an export for which the pool records a root of the verifiable index.
func (p *drillPool) exportSelection(program, node string, until time.Time) {
	p.t.Helper()
	out := filepath.Join(p.t.TempDir(), "selection")
	p.succeeds(program, "case", "export", "--room", "Lobby", "--selected-only", "--out", out, "--server", node,
		"--until", until.UTC().Format(time.RFC3339Nano))
	proven(p.t, filepath.Join(p.dir, "pool.vkey"), out)
}

// queryOldLeader makes an old node the leader, and has a new node ask it whether a request has taken effect.
func (p *drillPool) queryOldLeader(oldNode, newNode string) {
	p.t.Helper()
	if p.leader() != oldNode {
		p.succeeds("parley", "pool", "transfer", oldNode)
	}
	p.succeeds("parley", "category", "new", "Brief", "--server", newNode)
	contains(p.t, p.fails("parley", "retention", "set", "Brief", "--maximum", "30", "--server", newNode), "--force")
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
	p.t.Log("waiting for the feed", feed)
	dump := func() string { return p.succeeds(program, "log", "dump", "--kind", "feed_receipt") }
	receipts := auditlog.Lines(p.t, dump)
	receipts.Await(len(receipts.Now()) + 2)
}

// serverLogs returns what each node has written to its standard error.
func (p *drillPool) serverLogs() map[string]string {
	logs := map[string]string{}
	for _, node := range p.nodes {
		logs[node] = text(p.t, filepath.Join(p.dir, node+".err"))
	}
	return logs
}

// announcedRebuilds matches what a node logs of the indexes and projections whose rows differ between the two releases.
// The changelog names them.
var announcedRebuilds = regexp.MustCompile(
	`(?m)^.*rebuil.*"(index":"messages|projection":"(history|files|reviews|traces))".*$`)
