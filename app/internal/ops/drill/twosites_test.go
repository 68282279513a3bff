package drill

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"filippo.io/age"

	"parley/app/internal/datadir/aside"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/export/verdict"
	"parley/internal/testutil/binaries"
	"parley/log/event"
)

// The sites of the guide. The first has the voters, and is lost.
var (
	firstSite  = []event.NodeID{"n1", "n2", "n3", "n4"}
	secondSite = []event.NodeID{"n5", "n6", "n7", "n8"}
)

// siteReturn is a way in which the first site is lost and returns.
type siteReturn struct {
	name       string
	quick      bool // also in the usual tests
	beforeLink bool // the site gets its power back first, and forms its old pool
	posts      bool // the site accepts messages that the pool lacks, before the loss and in the old pool
	addedAgain bool // the operator adds one of its nodes before the pool knows what that disk holds
}

var siteReturns = []siteReturn{
	{name: "before its link, with posts", beforeLink: true, posts: true, quick: true},
	{name: "before its link, without posts", beforeLink: true},
	{name: "after its link"},
	{name: "added again with its old disk", beforeLink: true, posts: true, addedAgain: true},
}

// Eight nodes fail over and back with the commands of the guide, while people post.
func TestTwoSitesByTheGuide(t *testing.T) {
	enclosed := enclosedScene(t)
	if enclosed == nil {
		return
	}
	match := regexp.MustCompile(*faultsRun)
	for _, way := range siteReturns {
		if !match.MatchString(way.name) || !way.quick && !*everyFault {
			continue
		}
		t.Run(way.name, func(t *testing.T) {
			d := &disaster{scene: &scene{t: t, program: enclosed.program}, siteReturn: way}
			d.setUp()
			d.loseFirstSite()
			d.failOver()
			d.must(d.drill.exportWarns())
			if d.addedAgain {
				d.typeForPool("parley pool add n1")
			}
			d.letFirstSiteReturn()
			if d.addedAgain {
				d.goOnWithOldDisk("n1", "n2")
			}
			d.checkOldNodesAreIdle()
			d.failBack()
			d.checkCopies()
			d.checkPosts()
			d.checkProofs()
			d.green()
		})
	}
}

func TestDrillSiteReturns(t *testing.T) {
	if !*everyFault {
		t.Skip("only with -faults.all: make faults STEP=two-sites")
	}
	if refused := RefusesMachines(); refused != nil {
		t.Skip(refused)
	}
	out, err := exec.CommandContext(t.Context(), binaries.Parley(t), "drill", "run", "site-returns", "--sandbox",
		"--clients", "4").CombinedOutput()
	t.Logf("%s", out)
	if err != nil {
		t.Error(err)
	}
}

// disaster is one run of the test. It shares some steps with the drill site-returns.
type disaster struct {
	*scene
	siteReturn
	drill *run

	atRisk    []post                  // accepted while the second site was cut off
	recovered time.Time               // when people could post again
	timeline  uint64                  // that the recovery began
	old       *oldPool                // nil: nobody has posted in an old pool
	rejoined  map[event.NodeID]string // what `pool rejoin` has printed
}

// backupEvery is short, so that a node that should make no backups has the occasion.
const backupEvery = 3 * time.Second

func (d *disaster) setUp() {
	create := func(dir string, o pooldir.Options) (*pooldir.Pool, error) {
		o.Sites = map[string]string{}
		for i := range firstSite {
			o.Sites[string(firstSite[i])], o.Sites[string(secondSite[i])] = "east", "west"
		}
		return pooldir.Init(dir, o, time.Now())
	}
	//nolint:staticcheck // most users have such keys
	key, err := age.GenerateX25519Identity() // a passphrase would cost each backup a second
	d.must(err)
	settings := func(sandbox string) string {
		const setting = "backup: {dir: %q, every: %v, recipients: [%s]}"
		return fmt.Sprintf(setting, backupShare(sandbox), backupEvery, key.Recipient())
	}
	d.open(SandboxOptions{Enclosed: true, Nodes: len(firstSite) + len(secondSite), Restore: create}, settings)
	d.typeForPool(d.guideCommands("Set up")...)
	d.startPosting()
	d.pool.o.Within = *faultWithin
	d.pool.o.Say = func(step Step) { d.t.Logf("%.1f s %s %s", step.After.Seconds(), step.Node, step.What) }
	d.drill = &run{ctx: d.t.Context(), pool: d.pool, crowd: d.crowd, result: &Result{Began: time.Now()}}
}

func (d *disaster) loseFirstSite() {
	if d.posts {
		safe := d.awaitSecondSite()
		d.must(d.drill.loseSite(firstSite, secondSite))
		d.atRisk = d.crowd.sentSince(time.Time{})[safe:]
		return
	}
	// The leader commits nothing without the other voters, and has the time to pass on all that it has committed.
	leader, err := d.pool.leader(d.t.Context())
	d.must(err)
	d.crowd.unlist(firstSite)
	isLeader := func(id event.NodeID) bool { return id == leader }
	d.must(d.box.signalAll(slices.DeleteFunc(slices.Clone(firstSite), isLeader), syscall.SIGKILL))
	d.await("the leader steps down", func() bool { return d.leaderAmong([]event.NodeID{leader}) == "" })
	d.signal(syscall.SIGKILL, leader)
	d.must(d.box.machines.cut(firstSite...))
	d.must(d.drill.told(secondSite[0], secondSite[0], "no leader"))
}

// awaitSecondSite waits until the second site has the messages that were accepted so far, and returns their number.
func (d *disaster) awaitSecondSite() int {
	accepted, _ := d.crowd.accepted()
	committed := slices.MaxFunc(d.statusOfPool(), func(a, b adminapi.NodeStatus) int {
		return int(a.Committed) - int(b.Committed)
	}).Committed
	d.await("the second site catches up", func() bool {
		return statusOf(d.statusOfPool(), secondSite[0]).Applied >= committed
	})
	return accepted
}

func (d *disaster) statusOfPool() []adminapi.NodeStatus {
	all, err := d.status(secondSite[0])
	d.must(err)
	return all
}

func (d *disaster) failOver() {
	onMachine, forPool := d.procedure("Fail over")
	for _, id := range secondSite {
		d.typeOn(id, onMachine)
	}
	d.typeForPool(forPool...)
	d.recovered, d.timeline = time.Now(), statusOf(d.statusOfPool(), secondSite[0]).Timeline
	d.awaitPost()
}

func (d *disaster) letFirstSiteReturn() {
	says := "history agrees"
	switch {
	case d.posts:
		var err error
		d.old, err = d.drill.formOldPool(firstSite)
		d.must(err)
		d.t.Cleanup(func() { d.old.client.Close() })
		d.checkCommandsAvoidOldPool()
		d.must(d.drill.meetOldPool(d.old, secondSite[0]))
		return
	case d.beforeLink:
		says = "holds no messages"
		d.start(firstSite...)
		for _, id := range firstSite {
			d.await(string(id)+" is ready in the old pool", func() bool {
				status, _ := d.page(id, "/readyz")
				return status == http.StatusOK
			})
		}
		d.must(d.box.machines.mend(firstSite...))
	default:
		d.must(d.box.machines.mend(firstSite...))
		d.start(firstSite...)
		for _, id := range firstSite { // the pool can hear of a node before that has opened its HTTPS port
			d.await(string(id)+" answers", func() bool {
				_, err := d.status(id)
				return err == nil
			})
		}
	}
	d.must(d.drill.told(secondSite[0], secondSite[0], areBack(firstSite)+says))
	d.must(d.drill.refusesNewClients(firstSite))
	d.crowd.relist()
	d.awaitPost()
}

// checkCommandsAvoidOldPool runs commands on a machine that reaches both pools, and knows nothing of the recovery yet.
// The old pool's nodes come first in the directory.
func (d *disaster) checkCommandsAvoidOldPool() {
	d.must(os.Remove(d.box.Pool.TimelineFile()))
	d.typeForPool("parley pool voters n5 n6 n7") // the old pool does not reach these
	for _, command := range []string{"parley pool status", "parley doctor"} {
		out := d.adviceOf(command)
		said := strings.Count(out, "n1, n2, n3, n4: still running as the old pool")
		if said != 1 || strings.Contains(out, "start it") {
			d.t.Errorf("%s should say once that the old pool runs, and not advise to start its nodes", command)
		}
	}
}

// checkRejoinedNodesWait runs commands between `pool rejoin` and `pool add`.
func (d *disaster) checkRejoinedNodesWait() {
	for _, command := range []string{"parley pool status", "parley doctor", "parley pool voters n1 n2 n3"} {
		out := d.adviceOf(command)
		advisesAgain := strings.Contains(out, "start it") || strings.Contains(out, "run `parley pool rejoin`")
		if !strings.Contains(out, "`parley pool add") || advisesAgain {
			d.t.Errorf("%s should name `pool add`, and not advise to start a node or to rejoin", command)
		}
	}
}

// adviceOf returns what a command for the pool prints, even if it fails.
func (d *disaster) adviceOf(command string) string {
	out, err := d.shell(command, "--dir", d.box.Pool.Dir)
	d.t.Logf("$ %s\n%s(error: %v)", command, out, err)
	return out
}

// checkProofs demands that the time since the recovery is proven only in part exactly if the old site has posted in it.
func (d *disaster) checkProofs() {
	d.must(d.drill.proofNamesRecovery(time.Time{}))
	v, _, err := d.drill.exportRoom(d.recovered)
	d.must(err)
	if v.Has(verdict.Recovery) != d.posts || (v.Result == verdict.Proven) == d.posts {
		d.t.Errorf("the proof for the time since the recovery says: %s %v", v.Summary, v.Gaps)
	}
}

// goOnWithOldDisk restarts the leader, and a member whose history differs. The pool must go on, and add no further
// such node.
func (d *disaster) goOnWithOldDisk(member, outsider event.NodeID) {
	add := "parley pool add " + string(outsider)
	if out, err := d.shell(add, "--dir", d.box.Pool.Dir); err == nil || !strings.Contains(out, "pool rejoin") {
		d.t.Errorf("%s should refuse, and name `pool rejoin`: %v\n%s", add, err, out)
	}
	leader, err := d.pool.leader(d.t.Context())
	d.must(err)
	d.signal(syscall.SIGTERM, member, leader)
	d.start(member, leader)
	d.must(d.drill.back(leader))
	d.must(d.drill.told(leader, leader, areBack(firstSite)+holdMessages))
	d.must(d.drill.refusesNewClients(firstSite))
	d.awaitPost()
}

// idleFor is how long the old nodes are watched. Their backups and the retry of their feed would be due in this time.
const idleFor = 3 * backupEvery

// checkOldNodesAreIdle demands that the old nodes write and delete no file in the shares, and commit no event. Each
// deletion of messages is an event.
func (d *disaster) checkOldNodesAreIdle() {
	before := d.tracesOfOldNodes()
	time.Sleep(idleFor)
	if after := d.tracesOfOldNodes(); !maps.Equal(before, after) {
		d.t.Errorf("the old nodes still work:\nbefore: %v\nafter: %v", before, after)
	}
	d.awaitPost()
	findings, _ := jsonLines[adminapi.Finding](d.scene, secondSite[0], "doctor")
	if list := toDo(findings); !strings.Contains(list, "are back after") || strings.Contains(list, "start it and") {
		d.t.Errorf("doctor should say that the old nodes are back, and not advise to start them:\n%s", list)
	}
}

// isOfRecoveredPool reports whether the name of a file has the timeline that the recovery began.
func (d *disaster) isOfRecoveredPool(name string) bool {
	return strings.Contains(name, fmt.Sprintf(".t%d.", d.timeline))
}

// tracesOfOldNodes returns the sizes of the other timelines' files, and the committed offsets of the old nodes.
func (d *disaster) tracesOfOldNodes() map[string]int64 {
	traces := map[string]int64{}
	shares := []string{d.archives(), backupShare(d.box.Dir())}
	if d.old != nil {
		shares = append(shares, d.old.archive.dir)
	}
	for _, share := range shares {
		entries, err := os.ReadDir(share)
		d.must(err)
		for _, entry := range entries {
			if strings.HasPrefix(entry.Name(), ".") || d.isOfRecoveredPool(entry.Name()) {
				continue
			}
			info, err := entry.Info()
			d.must(err)
			traces[filepath.Join(filepath.Base(share), entry.Name())] = info.Size()
		}
	}
	for _, id := range firstSite {
		all, err := d.status(id)
		d.must(err)
		traces[string(id)] = int64(statusOf(all, id).Committed)
	}
	return traces
}

func (d *disaster) failBack() {
	onMachine, forPool := d.procedure("Fail back")
	d.rejoined = map[event.NodeID]string{}
	for _, id := range firstSite {
		d.rejoined[id] = d.typeOn(id, onMachine)
	}
	if !d.addedAgain {
		d.checkRejoinedNodesWait()
	}
	d.typeForPool(forPool...)
	d.must(d.pool.whole(d.t.Context()))
	if leader := d.leaderAmong(d.pool.nodes); !slices.Contains(firstSite, leader) {
		d.t.Errorf("after the failback, %q leads", leader)
	}
}

// checkCopies looks at the data that was set aside. A node whose history agrees has none.
func (d *disaster) checkCopies() {
	for _, id := range firstSite {
		copies, err := aside.Copies(d.box.data(id))
		d.must(err)
		if !d.beforeLink && len(copies) > 0 || d.posts && len(copies) != 1 {
			d.t.Fatalf("%s has set aside %q", id, copies)
		}
		for _, dir := range copies {
			d.must(d.box.run(d.t.Context(), "log", "verify", "--data", dir))
			if !strings.Contains(d.rejoined[id], dir) {
				d.t.Errorf("on %s, `pool rejoin` does not name %s", id, dir)
			}
		}
	}
	if d.posts {
		d.checkOldSitesMessages(firstSite[0])
	}
}

// ownValues match the options whose values the operator takes from the output of `pool rejoin`.
var ownValues = []*regexp.Regexp{regexp.MustCompile(`--data \S+`), regexp.MustCompile(`--from \d+`)}

// checkOldSitesMessages runs the guide's commands with the directory and the event that `pool rejoin` has printed.
// The first must show the messages that the pool lacks, and the others the lost change.
func (d *disaster) checkOldSitesMessages(id event.NodeID) {
	commands := d.guideCommands("Get the messages that only the old site has")
	for i := range commands {
		for _, option := range ownValues {
			commands[i] = option.ReplaceAllLiteralString(commands[i], option.FindString(d.rejoined[id]))
		}
	}
	if !strings.Contains(d.rejoined[id], commands[0]) {
		d.t.Fatalf("on %s, `pool rejoin` does not print %s", id, commands[0])
	}
	shown, err := d.shell(commands[0])
	d.must(err)
	lost, _ := count(d.atRisk, d.loggedPosts())
	if len(lost) == 0 {
		d.t.Error("the pool has lost no message, so this run shows less than it should")
	}
	for _, text := range slices.Concat(lost, d.old.messages) {
		if !regexp.MustCompile(regexp.QuoteMeta(text) + `\b`).MatchString(shown) {
			d.t.Fatalf("%s does not show %q:\n%s", commands[0], text, shown)
		}
	}
	if changes := d.typeForPool(commands[1:]...); !strings.Contains(changes, d.old.archive.feed) {
		d.t.Errorf("%q does not list the feed that was made in the old pool", commands[1:])
	}
}

func (d *disaster) loggedPosts() map[string]int {
	logged, err := d.pool.logged(d.t.Context(), d.pool.room, 1)
	d.must(err)
	return logged
}

// checkPosts ends the posting, and compares what was accepted with the audit log and the archive.
func (d *disaster) checkPosts() {
	d.awaitPost()
	d.crowd.end(d.t.Context())
	if d.crowd.abandoned > 0 {
		d.t.Errorf("%d messages were never accepted; %v", d.crowd.abandoned, d.crowd.lastRefusal())
	}
	logged := d.loggedPosts()
	lost, doubled := count(d.crowd.posts, logged)
	mayBeLost, _ := count(d.atRisk, nil)
	if lost = without(lost, mayBeLost); len(lost)+len(doubled) > 0 {
		d.t.Errorf("the audit log lacks %q, and has %q more than once", lost, doubled)
	}
	d.checkArchive(logged)
	waits, _ := felt(d.crowd.posts)
	d.t.Logf("%d messages were accepted; the slowest took %.1f s", len(waits), percentile(waits, 100).Seconds())
}

// checkArchive demands each message of the audit log in the archive. Only a message whose receipt was lost with the
// first site may be there twice, once in each timeline.
func (d *disaster) checkArchive(logged map[string]int) {
	var earlier, later map[string]int
	d.await("the archive has all messages of the audit log", func() bool {
		files, err := archive{dir: d.archives(), feed: "archive"}.files()
		d.must(err)
		ofEarlierTimeline := func(name string) bool { return !d.isOfRecoveredPool(name) }
		earlier, err = messagesIn(slices.DeleteFunc(slices.Clone(files), d.isOfRecoveredPool))
		d.must(err)
		later, err = messagesIn(slices.DeleteFunc(files, ofEarlierTimeline))
		d.must(err)
		isMissing := func(text string) bool { return earlier[text]+later[text] == 0 }
		return !slices.ContainsFunc(slices.Collect(maps.Keys(logged)), isMissing)
	})
	for _, timeline := range []map[string]int{earlier, later} {
		if _, doubled := count(nil, timeline); len(doubled) > 0 {
			d.t.Errorf("one timeline of the archive has %q more than once", doubled)
		}
	}
	for _, p := range d.crowd.sentSince(d.recovered) {
		if earlier[p.text] > 0 {
			d.t.Errorf("the old timeline of the archive has %q", p.text)
		}
	}
}
