package whole

// This file has the operations and the oracle for the rolling upgrade from the previous release, and for the way back.

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/admin/adminapi"
)

const (
	upgradeOracle = "upgrade"

	canaryDiffers    = "the new program computes another state from a backup"
	wayBackEnds      = "the way back ends before the upgrade is finished"
	finishDisagrees  = "`pool upgrade finish` and the programs of the nodes disagree"
	finishIsNotShown = "a finished upgrade is shown as open"
)

const (
	releasedPrograms = "RELEASED_PROGRAMS" // names the directory that has the programs of releases, by their commits
	previousRelease  = "e1a2fc735"
)

func previousProgram() string { return filepath.Join(os.Getenv(releasedPrograms), previousRelease) }

// upgradeStages has the operations of each stage, by the size of the pool. The nodes get this version one by one, go
// back, and get it again. A cluster also tries to finish too early.
var upgradeStages = map[int][]string{
	1: {"canary upgrade-node", "check downgrade-node", "check upgrade-node", "finish-upgrade"},
	3: {
		"canary upgrade-node", "check upgrade-node", "finish-upgrade upgrade-node",
		"check downgrade-node", "check downgrade-node", "downgrade-node",
		"check upgrade-node", "upgrade-node", "upgrade-node", "finish-upgrade",
	},
}

// withUpgrade lets a plan begin with the previous release, and spreads the stages of an upgrade among its steps. Their
// checks replace those of the plan.
func withUpgrade(p plan) plan {
	stages := upgradeStages[p.nodes]
	isCheck := func(s step) bool { return s.operation.name == "check" }
	number := p.steps[len(p.steps)-1].number
	ordinary := slices.DeleteFunc(slices.Clone(p.steps), isCheck)
	stretch := len(ordinary) / (len(stages) + 1)
	p.previous, p.steps = previousProgram(), nil
	for i, stage := range stages {
		p.steps = append(p.steps, ordinary[i*stretch:(i+1)*stretch]...)
		for _, name := range strings.Fields(stage) {
			number++
			p.steps = append(p.steps, step{operationNamed(name), number})
		}
	}
	p.steps = append(p.steps, ordinary[len(stages)*stretch:]...)
	return p
}

// isUpgrading reports whether the pool has begun with the previous release, and the upgrade is not finished.
func (w *world) isUpgrading() bool { return w.pool.OldestProgram() != w.pool.NewestProgram() }

// placesWithout returns the places of the nodes that do not have a program.
func (w *world) placesWithout(program string) (places []int) {
	for i, node := range w.pool.Nodes {
		if node.Program != program {
			places = append(places, i)
		}
	}
	return places
}

// ifPrevious returns parameters of the admin API if the node that answers administrators has the previous release. That
// release needs them for what is now the default.
func (w *world) ifPrevious(parameters string) string {
	if w.servesNewest() {
		return ""
	}
	return parameters
}

// servesNewest reports whether the node that administrators ask has this version.
func (w *world) servesNewest() bool { return w.pool.Running()[0].Program == w.pool.NewestProgram() }

// allTexts is ifPrevious for a compliance search that must also find what is no message.
func (w *world) allTexts() string { return w.ifPrevious("all_texts=true&") }

func tryCanary(w *world) {
	backup := filepath.Join(w.t.TempDir(), "backup")
	w.awaitBackgroundWork()
	before := w.pool.Settle()
	w.pool.MustRun("backup", "create", backup)
	tried := w.pool.Exec(w.pool.NewestProgram(), "--dir", w.pool.Dir, "pool", "canary", backup)
	w.traceOutcome("an administrator", "parley pool canary", tried.OK(), tried)
	if !tried.OK() && !w.wasOvertaken(before) {
		w.report(upgradeOracle, canaryDiffers, "%v", tried)
	}
}

func upgradeNode(w *world)   { w.installOnSomeNode(w.pool.NewestProgram()) }
func downgradeNode(w *world) { w.installOnSomeNode(w.pool.OldestProgram()) }

// installOnSomeNode restarts a node with a program that it does not have yet. Afterwards, the administrator's machine
// has either program.
func (w *world) installOnSomeNode(program string) {
	places := w.placesWithout(program)
	if len(places) == 0 {
		return
	}
	node := w.pool.Nodes[pick(w.dice, places...)]
	node.Stop()
	w.disconnected(node)
	node.Program = program
	w.pool.Start()
	w.pool.Program = w.pool.NewestProgram()
	if w.dice.oneIn(2) {
		w.pool.Program = w.pool.OldestProgram()
	}
	w.donef("%s restarts with %s, and commands run with %s",
		node.ID, filepath.Base(program), filepath.Base(w.pool.Program))
	w.compareFormatWithStage()
}

// finishUpgrade must succeed exactly if all nodes have the newest program.
func finishUpgrade(w *world) {
	if !w.isUpgrading() {
		return
	}
	w.compareFormatWithStage()
	finished := w.pool.Exec(w.pool.NewestProgram(), "--dir", w.pool.Dir, "pool", "upgrade", "finish", "--force")
	w.traceOutcome("an administrator", "parley pool upgrade finish", finished.OK(), finished)
	if old := w.placesWithout(w.pool.NewestProgram()); finished.OK() != (len(old) == 0) {
		w.report(upgradeOracle, finishDisagrees, "%d nodes have the previous release: %v", len(old), finished)
	}
	if finished.OK() {
		w.pool.ForgetPrevious()
	}
	w.compareFormatWithStage()
}

// compareFormatWithStage asks the nodes of this version whether the upgrade is finished.
func (w *world) compareFormatWithStage() {
	w.pool.Settle()
	for _, node := range w.pool.Nodes {
		if node.Program != w.pool.NewestProgram() {
			continue
		}
		status := pooltest.Decode[adminapi.Upgrade](w.t, w.admin().On(node).Do("GET /upgrade"))
		switch {
		case status.Finished && w.isUpgrading():
			w.report(upgradeOracle, wayBackEnds, "%s: %+v", node.ID, status)
		case !status.Finished && !w.isUpgrading():
			w.report(upgradeOracle, finishIsNotShown, "%s: %+v", node.ID, status)
		}
	}
}
