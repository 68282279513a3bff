package whole

// This file has the recovery of a pool on one node, and the return of the nodes that the recovery has left out.

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/app/internal/datadir"
	"parley/app/internal/datadir/aside"
)

// The kinds of findings of the oracle "recovery".
const (
	leftOutNodeServes = "a node that a recovery left out serves clients"
	oldMessageIsGone  = "the data that a node has set aside lacks a message of its old pool"
	oldMessageInPool  = "the recovered pool has a message of the old pool"
)

func failOver(w *world)            { w.failOverAndBack(false) }
func failOverWithOldPool(w *world) { w.failOverAndBack(true) }

// failOverAndBack recovers the pool on one of three nodes. The others return and rejoin. They can form their old pool
// before that, while the recovered node is stopped.
func (w *world) failOverAndBack(withOldPool bool) {
	if len(w.pool.Nodes) == 1 {
		return
	}
	survivor, r := w.someNode(), w.someRoom()
	p := w.somebodyIn(r)
	leftOut := slices.DeleteFunc(slices.Clone(w.pool.Nodes), func(n *pooltest.Node) bool { return n == survivor })
	w.awaitBackgroundWork() // so the survivor lacks nothing
	w.awaitFileCopies(survivor)
	w.recoverOn(survivor, leftOut)

	oldMessage := ""
	if withOldPool {
		survivor.Stop()
		oldMessage = w.postInOldPool(leftOut, p, r)
		survivor.Start()
		survivor.AwaitReady()
	}
	for _, node := range leftOut {
		if !node.Running() {
			node.Start()
		}
	}
	for _, node := range leftOut {
		w.awaitLeftOut(node, survivor, p)
	}
	w.rejoin(leftOut, survivor)
	for _, node := range leftOut {
		w.readAndDeleteCopies(node, oldMessage)
	}
	if oldMessage != "" && strings.Contains(w.admin().Must("GET /log/events?kind=posted").Text, oldMessage) {
		w.report("recovery", oldMessageInPool, "%s", oldMessage)
	}
}

// awaitFileCopies waits until a node has each shared file that another node has.
func (w *world) awaitFileCopies(node *pooltest.Node) {
	lacksFile := func(other *pooltest.Node) bool {
		has := sharedFilesOf(node)
		return slices.ContainsFunc(sharedFilesOf(other), func(name string) bool { return !slices.Contains(has, name) })
	}
	pooltest.Until(w.t, "the copies of the shared files", func() bool {
		return !slices.ContainsFunc(w.pool.Nodes, lacksFile)
	})
}

func sharedFilesOf(node *pooltest.Node) []string {
	names, _ := fs.Glob(os.DirFS(node.Data), datadir.Files+"/??/*") // the pattern is well-formed
	return names
}

func (w *world) recoverOn(survivor *pooltest.Node, lost []*pooltest.Node) {
	w.donef("the pool is recovered on %s", survivor.ID)
	for _, node := range lost {
		node.Kill()
	}
	survivor.Stop()
	for _, node := range w.pool.Nodes {
		w.disconnected(node)
	}
	survivor.MustRun("pool", "recover", "--survivors", survivor.ID, "--reason", "a fire", "--pool", pooltest.Domain)
	survivor.Start()
	survivor.AwaitReady()
	w.pool.MustRun("pool", "resume", "--force")
}

// postInOldPool starts the nodes that know nothing of the recovery. It returns the text of a message that their pool
// has accepted, or nothing.
func (w *world) postInOldPool(nodes []*pooltest.Node, p *person, r *room) (text string) {
	w.tracef("the other nodes form their old pool")
	for _, node := range nodes {
		node.Start()
	}
	for _, node := range nodes {
		node.AwaitReady()
	}
	browser := w.pool.Browser(nodes[0])
	browser.SignIn(p.name, pooltest.Password)
	text = "only in the old pool " + w.step.String()
	if !browser.Do(`POST /rooms/%s/posts {"key":"old%d","text":%q}`, r.id, w.step.number, text).OK() {
		w.heldUpf("the old pool refuses the message")
		return ""
	}
	return text
}

// awaitLeftOut waits until the recovered pool names a returning node, which must then refuse clients.
func (w *world) awaitLeftOut(node, survivor *pooltest.Node, p *person) {
	isBack := regexp.MustCompile(node.ID + ".* back after .* history (agrees|differs)")
	pooltest.Until(w.t, "the pool to name the returning node", func() bool {
		return isBack.MatchString(survivor.Operations("/readyz?verbose").Text)
	})
	if !pooltest.Within(pooltest.Patience, func() bool { return !node.Operations("/readyz").OK() }) {
		w.report("recovery", leftOutNodeServes, "%s is ready", node.ID)
	}
	browser := w.pool.Browser(node)
	browser.RepeatsOnlyWhenBusy = true
	if browser.SignIn(p.name, pooltest.Password).OK() {
		w.report("recovery", leftOutNodeServes, "%s signs in on %s", p, node.ID)
	}
}

func (w *world) rejoin(returning []*pooltest.Node, survivor *pooltest.Node) {
	var ids []string
	for _, node := range returning {
		w.tracef("%s rejoins: %s", node.ID, node.MustRun("pool", "rejoin").Stdout)
		ids = append(ids, node.ID)
	}
	w.pool.MustRun(append([]string{"pool", "add"}, ids...)...)
	w.pool.MustRun(append([]string{"pool", "voters", survivor.ID}, ids...)...)
	w.pool.Start()
}

// readAndDeleteCopies looks for the old pool's message in the data that a node has set aside. Then it deletes that
// data as an operator should, because erasures miss it.
func (w *world) readAndDeleteCopies(node *pooltest.Node, oldMessage string) {
	copies, err := aside.Copies(node.Data)
	if err != nil {
		w.t.Fatal(err)
	}
	var dumped pooltest.Result
	for _, dir := range copies {
		w.result.counts["data directories set aside"]++
		dumped = w.pool.Exec(w.pool.Program, "log", "dump", "--data", dir, "--kind", "posted")
		if err := os.RemoveAll(dir); err != nil {
			w.t.Fatal(err)
		}
	}
	if !strings.Contains(dumped.Stdout, oldMessage) {
		w.report("recovery", oldMessageIsGone, "%s has set aside %q: %v", node.ID, copies, dumped)
	}
}
