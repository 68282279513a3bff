package processes

import (
	"flag"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

var upgradeFrom = flag.String("upgrade.from", "", "directory with the program of each release; make upgrade builds it")

// outdatedPool is a cluster of three nodes of an earlier release, whose clients post.
type outdatedPool struct {
	*drillPool
	clients   *posting
	installed string // the path that the nodes start
	old       string // the program that has written the backup
	backup    string
}

// startOutdatedPool starts a pool with a release. Then it restarts the nodes with each later one that is given, and
// finishes no upgrade.
func startOutdatedPool(t *testing.T, first string, later ...string) *outdatedPool {
	t.Helper()
	if *upgradeFrom == "" {
		t.Skip("needs the programs of the releases: make upgrade")
	}
	p := &outdatedPool{installed: filepath.Join(t.TempDir(), "parley"), old: releasedProgram(first),
		backup: filepath.Join(t.TempDir(), "backup")}
	install(t, p.installed, p.old)
	p.drillPool = startPoolOf(t, launcher(t, p.installed), 3)
	p.clients = p.startPosting(3)
	p.clients.goOn()
	p.succeeds(p.old, "feed", "set", "archive", "--adapter", "jsonl", "--option", "dir="+t.TempDir(), "--every", "1s")
	p.succeeds(p.old, "hold", "set", "case 17", "--reason", "a letter", "--rooms", "Lobby")
	for _, commit := range later {
		p.old = releasedProgram(commit)
		install(t, p.installed, p.old)
		p.succeeds(p.old, "pool", "restart")
	}
	if first != release01 { // that release has no backups
		p.succeeds(p.old, "backup", "create", p.backup)
	}
	install(t, p.installed, "parley")
	return p
}

// startAll starts nodes side by side, and returns a function that waits until they are ready.
func (p *outdatedPool) startAll(nodes ...string) (awaitReady func()) {
	var started sync.WaitGroup
	for _, node := range nodes {
		started.Go(func() { p.start(node) })
	}
	return started.Wait
}

// awaitClosed waits until a node says that it waits for the upgrade of other nodes.
func (p *outdatedPool) awaitClosed(node, others string) {
	p.t.Helper()
	p.until(node+" that waits for "+others, 2*time.Minute, func() bool {
		said, err := exec.Command("parley", "room", "get", "--dir", p.dir, "--server", node).CombinedOutput()
		return err != nil && strings.Contains(string(said), "Start that version on "+others+",")
	})
}

// finishAndCheck finishes the upgrade of a pool that has risen to the previous format, and looks for losses.
func (p *outdatedPool) finishAndCheck() {
	p.t.Helper()
	p.program = "parley"
	p.clients.goOn()
	contains(p.t, p.succeeds("parley", "pool", "upgrade", "status"), "the pool writes format "+previousRelease)
	contains(p.t, p.succeeds("parley", "pool", "upgrade", "finish"), "the newest format, "+newestFormat)
	p.clients.goOn()
	p.awaitDelivery("parley", "archive")
	p.clients.endWithEachPostOnce()
	contains(p.t, p.succeeds("parley", "hold", "get", "case 17"), "a letter")
	key, export, archive := filepath.Join(p.dir, "pool.vkey"), p.t.TempDir()+"/export", p.t.TempDir()+"/archive"
	p.succeeds("parley", "case", "export", "--room", "Lobby", "--selected-only=false", "--out", export)
	proven(p.t, key, export)
	p.succeeds("parley", "feed", "prove", "--feed", "archive", "--out", archive)
	proven(p.t, key, archive)
	p.succeeds("parley", "backup", "create", p.backup)
	runProgram(p.t, true, "parley", "backup", "verify", p.backup)
}

// These are the steps of docs/operate/upgrade-from-older-releases.md.
func TestUpgradeOfOutdatedClusters(t *testing.T) {
	for name, releases := range map[string][]string{
		"0.1": {release01}, "0.2": {release02}, "0.3": {release03}, "0.4": {release04}, "0.5": {release05},
		"0.6": {release06}, "0.7 without finish": {release06, release07},
	} {
		t.Run(name, func(t *testing.T) {
			p := startOutdatedPool(t, releases[0], releases[1:]...)
			starts := func() string { return p.succeeds(p.old, "log", "dump", "--kind", "node_started") }
			before := starts()
			for _, args := range [][]string{
				{"pool", "restart"}, {"pool", "canary", p.backup}, {"pool", "upgrade", "status"},
			} {
				contains(t, p.fails("parley", args...), "a rolling upgrade to "+newestFormat+" needs format")
			}
			if after := starts(); after != before {
				t.Errorf("a node was restarted:\n%s", after)
			}
			for _, node := range p.nodes {
				p.stop(node)
			}
			if name != "0.1" { // its data directories do not name their nodes yet
				foreseen := p.previewRecovery("n1")
				if strings.Contains(foreseen, raisesFormat) != (name < "0.5") {
					t.Errorf("a recovery needs format 0.5, and says:\n%s", foreseen)
				}
			}
			p.startAll(p.nodes...)()
			p.finishAndCheck()
			p.refusedByOlderFormats(releases[0], p.backup)
		})
	}
}

// A member that does not come back keeps the pool closed, until it is removed.
func TestUpgradeWithALostMember(t *testing.T) {
	p := startOutdatedPool(t, release06)
	for _, node := range p.nodes {
		p.stop(node)
	}
	awaitReady := p.startAll("n1", "n2")
	p.awaitClosed("n1", "n3")
	contains(t, p.fails("parley", "pool", "status"), "Start that version on n3")
	contains(t, p.fails("parley", "pool", "upgrade", "status"), "Start that version on n3")
	p.succeeds("parley", "pool", "remove", "n3", "--force")
	awaitReady()
	p.nodes = p.nodes[:2]
	p.finishAndCheck()
}

// A node that gets the new version too early serves nobody, disturbs nobody, and can go back.
func TestUpgradeOfOneNodeOfAnOutdatedPool(t *testing.T) {
	p := startOutdatedPool(t, release06, release07)
	p.stop("n1")
	awaitEnd := p.startUnready("n1")
	p.awaitClosed("n1", "n2 and n3")
	p.succeeds(p.old, "pool", "transfer", "n1", "--server", "n2")
	p.clients.goOn() // n1 has handed the leadership back

	p.stop("n1")
	awaitEnd()
	install(t, p.installed, releasedProgram(release06))
	p.start("n1")
	p.clients.goOn()

	p.stop("n1")
	install(t, p.installed, "parley")
	awaitReady := p.startAll("n1")
	p.awaitClosed("n1", "n2 and n3")
	contains(t, p.fails("parley", "pool", "upgrade", "status"), "`parley pool upgrade finish --server NODE`")
	p.succeeds("parley", "pool", "upgrade", "finish", "--force", "--server", "n2") // to the previous format
	awaitReady()
	p.succeeds("parley", "pool", "restart", "n2", "n3")
	p.finishAndCheck()
}

// startUnready starts a node that must not get ready, and returns a function that waits for the end of its output.
func (p *outdatedPool) startUnready(node string) (awaitEnd func()) {
	var running sync.WaitGroup
	running.Go(func() {
		if p.run(node) {
			p.t.Errorf("%s is ready", node)
		}
	})
	return running.Wait
}
