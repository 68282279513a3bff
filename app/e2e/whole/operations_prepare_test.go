package whole

// This file has the restore ahead of time. oracles_prepare_test.go has its comparisons.

import (
	"os"
	"path/filepath"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
)

// A spareMachine has the backups, and a restore that is prepared from them. Both outlive restores and recoveries.
type spareMachine struct {
	backup, prepared string
	backupTimeline   uint64  // after the last backup
	preparedTimeline uint64  // after the last preparation
	preparedWords    wordSet // the messages of the last preparation
}

// backUpForSpare adds to the backups, after the nodes have erased what is due. It returns the words of those texts.
func (w *world) backUpForSpare() (erased map[string]string) {
	if w.spare == nil {
		dir := w.t.TempDir()
		w.spare = &spareMachine{backup: filepath.Join(dir, "backup"), prepared: filepath.Join(dir, "prepared")}
	}
	erased = w.erasedWords()
	w.pool.AwaitErasure()
	create := []string{"backup", "create", w.spare.backup}
	if w.dice.oneIn(4) {
		create = append(create, "--full", "--keep", "1")
	}
	w.tracef("parley %v", create)
	w.pool.MustRun(create...)
	verified := w.pool.Run("backup", "verify", w.spare.backup, "--json")
	if w.pool.ClockIsAhead() && strings.Contains(verified.Stderr, "more than one could be meant") {
		// A restore dates its timeline by the machine's clock, so the earlier timeline seems to have gone on.
		w.result.counts["skipped: spare backups whose timelines overlap under a moved clock"]++
		w.spare = nil
		return w.backUpForSpare()
	}
	if !verified.OK() {
		w.t.Fatalf("the backup for the spare machine fails its check: %v", verified)
	}
	w.spare.backupTimeline = pooltest.DecodeLines[struct{ Timeline uint64 }](w.t, verified.Stdout)[0].Timeline
	return erased
}

func prepareRestore(w *world) { w.prepare(w.backUpForSpare()) }

// prepare is a run of the timer. Only the previous release may refuse a directory of an earlier timeline; the operator
// then removes it.
func (w *world) prepare(erased map[string]string) {
	spare := w.spare
	defer w.watchBackups()()
	run := func() pooltest.Result {
		return w.pool.Exec(w.pool.OldestProgram(), "backup", "restore", spare.backup, "--prepare", spare.prepared)
	}
	result := run()
	mayRefuse := spare.preparedTimeline > spare.backupTimeline ||
		spare.preparedTimeline < spare.backupTimeline && w.pool.OldestProgram() != w.pool.Program
	if result.Code == 1 && mayRefuse {
		w.tracef("a preparation after a change of the timeline is refused: %v", result)
		if err := os.RemoveAll(spare.prepared); err != nil {
			w.t.Fatal(err)
		}
		result = run()
	}
	if !result.OK() {
		w.t.Fatalf("a preparation fails: %v", result)
	}
	w.traceOutcome("the timer", "a preparation", true, result)
	spare.preparedTimeline, spare.preparedWords = spare.backupTimeline, w.storedMessages()
	w.searchPreparedForErasedWords(erased)
}

// backUpBeforeRestore leaves a preparation of the pool's timeline, which usually lacks the newest backup.
func (w *world) backUpBeforeRestore() (erased map[string]string) {
	before := w.spare
	erased = w.backUpForSpare()
	if w.spare != before || w.spare.preparedTimeline != w.spare.backupTimeline {
		w.prepare(erased)
	}
	return erased
}

// restoreFromSpare makes a new pool from the prepared directory. That pool ends with the test of old.
func (w *world) restoreFromSpare(old *pooltest.Pool, options ...string) *pooltest.Pool {
	defer w.watchBackups()()
	lifetime := &scope{TB: w.t, result: w.result}
	defer lifetime.end()
	options = append(options, "--json", "--closed=false", "--signing-key", filepath.Join(old.Dir, "pool.key"))
	ordinary := old.For(lifetime).Restore(w.spare.backup, options...)
	restored := old.Restore(w.spare.backup, append(options, "--prepared", w.spare.prepared)...)
	w.compareWithOrdinaryRestore(restored, ordinary)
	return restored
}

// tryPreparedRestore rehearses beside the running pool. The next run of the timer must work.
func tryPreparedRestore(w *world) {
	w.donef("a trial copy is made from the prepared restore")
	erased := w.backUpBeforeRestore()
	lifetime := &scope{TB: w.t, result: w.result}
	defer lifetime.end()
	trial := w.restoreFromSpare(w.pool.For(lifetime), "--trial")
	indexed := w.indexedWords(trial)
	trial.Start()
	w.issueOfficerTokenAgain(trial)
	w.searchAndExportAtOnce(trial, trial.SignedIn(w.people[1].name), indexed)
	w.prepare(erased)
}

// restorePrepared goes on in a pool that is restored from the prepared directory.
func restorePrepared(w *world) {
	w.donef("the pool is restored from the prepared restore")
	w.backUpBeforeRestore()
	w.losePool()
	w.pool = w.restoreFromSpare(w.pool)
	indexed := w.indexedWords(w.pool)
	w.pool.Start()
	w.issueOfficerTokenAgain(w.pool)
	w.reconnect()
	w.searchAndExportAtOnce(w.pool, w.people[1].browser, indexed)
	w.finishRestore()
}
