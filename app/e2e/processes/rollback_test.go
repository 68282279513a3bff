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
)

// The commits of the releases, which are also the names of their programs in the directory of `make upgrade`.
const (
	release01 = "740ecda"
	release02 = "11f3d513"
	release03 = "f4cee6fd"
	release04 = "408614a8"
	release05 = "81fb2404"
	release06 = "fcbe8b29"
)

// newestFormat is the format that this version writes. An upgrade from the release of that name has nothing to finish.
const newestFormat = "0.7"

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

func TestUpgradeFrom06(t *testing.T) {
	suite.Long(t)
	if releasedProgram(release06) == "" && os.Getenv("CI") != "" {
		t.Fatal("the program of release 0.6 is missing: make test-long builds it from the git history")
	}
	if releasedProgram(release06) == "" {
		t.Skip("needs the program of release 0.6: make test-long, or make upgrade")
	}
	upgradeWithRollback(t, release06, "0.6")
}

func TestUpgradeFrom05(t *testing.T) {
	if *upgradeFrom == "" {
		t.Skip("needs the programs of the releases: make upgrade")
	}
	upgradeWithRollback(t, release05, "0.5")
}

func TestUpgradeFrom04(t *testing.T) {
	if *upgradeFrom == "" {
		t.Skip("needs the programs of the releases: make upgrade")
	}
	upgradeWithRollback(t, release04, "0.4")
}

func TestUpgradeFrom03(t *testing.T) {
	if *upgradeFrom == "" {
		t.Skip("needs the programs of the releases: make upgrade")
	}
	upgradeWithRollback(t, release03, "0.3")
}

// changedIndexes matches the lines of a server log about the indexes that have a new version in 0.5. An earlier release
// builds these again.
var changedIndexes = regexp.MustCompile(`(?m)^.*("projection":"(traces|postings|threads)"|"index":"messages").*$`)

// changedIn06 matches the lines that say that a projection or index is rebuilt because it has a new version in 0.6.
var changedIn06 = regexp.MustCompile(
	`(?m)^.*(version.*"projection":"(history|traces|receipts)"|"index":"messages".*it has version).*$`)

// changedIn07 is changedIn06 for version 0.7.
var changedIn07 = regexp.MustCompile(
	`(?m)^.*(version.*"projection":"(history|threads|files)"|"index":"messages".*it has version).*$`)

// upgradeWithRollback takes all nodes of a pool of a release forward, back, and forward again while clients post. Then
// it finishes the upgrade.
func upgradeWithRollback(t *testing.T, commit, release string) {
	t.Helper()
	old := filepath.Join(releasedDirectory(), commit)
	changesFormat := release != newestFormat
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

	restartWith("parley", "n1", "n2")
	p.wantNodesWith("parley", release, 1)
	if changesFormat {
		for _, node := range []string{"n1", "n3"} { // n3 does not know the new format
			contains(t, p.fails("parley", "pool", "upgrade", "finish", "--server", node), "n3 runs version "+release)
		}
	}
	p.queryOldLeader("n3", "n1")
	if changesFormat && release >= "0.4" {
		contains(t, p.succeeds("parley", "pool", "upgrade", "status", "--server", "n3"), "n3 runs version "+release)
	}
	p.useFeatures(release, "mixed")
	if release >= "0.5" {
		p.exportSelection("parley", early)
	}
	restarted := restartWith("parley", "n3")
	p.wantNodesWith("parley", release, 0)
	contains(t, p.succeeds("parley", "projection", "list"), "threads") // release 0.3 does not have it
	preview := p.succeeds("parley", "pool", "upgrade", "finish", "--what-if")
	if changesFormat {
		contains(t, restarted, "nodes can still go back to release "+release)
		contains(t, p.fails("parley", "doctor"), "run `parley pool upgrade finish`")
		contains(t, preview, "would write format "+newestFormat)
	} else {
		contains(t, preview, "nothing would change")
		p.succeeds("parley", "pool", "upgrade", "finish") // a rollback must stay possible
	}
	p.useFeatures(release, "upgraded")
	p.succeeds("parley", "room", "set", "Lobby", "--description", "written by the new version")
	p.succeeds("parley", "backup", "create", backup)
	p.awaitDelivery("parley", "archive")

	logged := p.serverLogs()
	restartWith(old)
	p.wantNodesWith(old, release, len(p.nodes))
	for _, node := range p.nodes {
		contains(t, p.succeeds(old, "room", "get", "Lobby", "--server", node), "written by the new version")
		contains(t, p.succeeds(old, "message", "get", "Lobby", "--filter", "post", "--server", node), "client")
		p.findFeatures(old, release, "upgraded", node)
		since := strings.TrimPrefix(p.serverLogs()[node], logged[node])
		since = changedIn07.ReplaceAllString(since, "")
		if release < "0.6" {
			since = changedIn06.ReplaceAllString(since, "")
		}
		if release < "0.5" {
			since = changedIndexes.ReplaceAllString(since, "")
		}
		for _, trouble := range []string{"damaged", "rebuil", "newer version", "foreign", "quarantine"} {
			if strings.Contains(since, trouble) {
				t.Errorf("back on release %s, %s logs %q:\n%s", release, node, trouble, since)
			}
		}
	}
	if release >= "0.5" {
		p.exportSelection(old, early)
	}
	p.awaitDelivery(old, "archive")
	p.succeeds(old, "backup", "create", backup)
	runProgram(t, true, old, "backup", "verify", backup)

	install(t, installed, "parley")
	for _, node := range p.nodes {
		p.kill(node)
		if node == "n3" && changesFormat {
			contains(t, p.fails("parley", "pool", "upgrade", "finish", "--server", "n1"), "n3 is down")
			data := filepath.Join(p.dir, node, "data")
			foreseen := runProgram(t, true, "parley", "pool", "recover", "--data", data, "--what-if")
			if warns := strings.Contains(foreseen, "the recovery finishes the upgrade"); warns != (release < "0.5") {
				t.Errorf("a recovery needs format 0.5, and says of a pool of release %s:\n%s", release, foreseen)
			}
		}
		p.start(node)
		clients.goOn()
	}
	p.succeeds("parley", "pool", "upgrade", "finish")
	clients.goOn()
	p.wantNodesWith("parley", release, 0)
	p.findFeatures("parley", release, "mixed", "n3")
	if changesFormat {
		install(t, installed, old)
		contains(t, p.fails("parley", "pool", "restart"), "the pool's data need "+newestFormat)
	}
	p.program = "parley"
	clients.endWithEachPostOnce()
	p.succeeds("parley", "backup", "create", backup)
	if changesFormat {
		p.refusedByOlderFormats(commit, backup)
	} else {
		runProgram(t, true, old, "backup", "verify", backup)
	}
}

// wantNodesWith checks with a program how many nodes run a release.
func (p *drillPool) wantNodesWith(program, release string, want int) {
	p.t.Helper()
	status := p.succeeds(program, "pool", "status", "--json")
	if got := strings.Count(status, `"version":"`+release+"."); got != want {
		p.t.Fatalf("%d nodes run release %s, want %d:\n%s", got, release, want, status)
	}
}

// useFeatures stores under a name what needs the format of a release, through the upgraded node n1.
func (p *drillPool) useFeatures(release, name string) {
	p.t.Helper()
	if release < "0.4" {
		return
	}
	group := "Traders-" + name
	p.succeeds("parley", "group", "new", group, "--members-add", "alice", "--server", "n1")
	p.succeeds("parley", "hold", "set", name, "--reason", "a letter", "--user", "group:"+group, "--with-conversations",
		"--server", "n1")
	p.succeeds("parley", "admin", "set", "admin:"+name, "--roles-add", "compliance-officer", "--server", "n1")
	if release >= "0.5" {
		p.succeeds("parley", "supervision", "set", name, "--user", "group:"+group, "--sample", "1%", "--at-least", "1",
			"--every", "10s", "--server", "n1")
	}
	if release >= "0.6" {
		p.succeeds("parley", "bot", "new", "Bot-"+name, "--room", "Lobby", "--server", "n1")
		p.succeeds("parley", "group", "set", group, "--claim-value", "claim-"+name, "--server", "n1")
		p.succeeds("parley", "user", "new", "leaver-"+name, "--server", "n1")
		p.succeeds("parley", "user", "disable", "leaver-"+name, "--server", "n1")
		p.succeeds("parley", "user", "erase", "leaver-"+name, "--reason", "a request", "--server", "n1")
	}
}

// findFeatures checks with a program that a node has what useFeatures stored.
func (p *drillPool) findFeatures(program, release, name, node string) {
	p.t.Helper()
	if release >= "0.4" {
		contains(p.t, p.succeeds(program, "hold", "get", name, "--server", node), "Traders-"+name)
		contains(p.t, p.succeeds(program, "admin", "get", "admin:"+name, "--server", node), "compliance-officer")
	}
	if release >= "0.5" {
		p.until("a sampled message on "+node, 2*time.Minute, func() bool {
			return p.succeeds(program, "review", "list", "--supervision", name, "--json", "--server", node) != ""
		})
	}
	if release >= "0.6" {
		contains(p.t, p.succeeds(program, "bot", "list", "--server", node), "Bot-"+name)
		contains(p.t, p.succeeds(program, "group", "get", "Traders-"+name, "--json", "--server", node), "claim-"+name)
		contains(p.t, p.succeeds(program, "log", "dump", "--kind", "erasure_ordered", "--server", node), "leaver-"+name)
	}
}

// exportSelection makes and verifies an export for which the pool records a root of the verifiable index.
func (p *drillPool) exportSelection(program string, until time.Time) {
	p.t.Helper()
	out := filepath.Join(p.t.TempDir(), "selection")
	p.succeeds(program, "case", "export", "--room", "Lobby", "--selected-only", "--out", out, "--server", "n1",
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
