package whole

// This oracle looks at a restore ahead of time. The operations of operations_prepare_test.go call its parts.

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/app/internal/datadir"
	"parley/internal/testutil/diskscan"
)

const preparationOracle = "preparation"

// The kinds of its findings.
const (
	backupsChanged    = "a preparation changes the backups"
	erasedIsPrepared  = "an erased text is in the prepared directory"
	otherHistory      = "a prepared restore has another history than an ordinary one"
	otherSharedFiles  = "a prepared restore has other shared files than an ordinary one"
	searchIndexAbsent = "a prepared restore lacks the search index"
	notFoundAtOnce    = "a search or an export lacks messages right after a prepared restore"
)

// watchBackups returns a function that reports any change of the spare machine's backups.
func (w *world) watchBackups() (compare func()) {
	before := pooltest.Fingerprints(w.t, w.spare.backup)
	return func() {
		if d := firstDifference(before, pooltest.Fingerprints(w.t, w.spare.backup)); d != "" {
			w.report(preparationOracle, backupsChanged, "%s", d)
		}
	}
}

func (w *world) searchPreparedForErasedWords(erased map[string]string) {
	w.result.counts["erased texts looked for in a prepared directory"] += len(erased)
	for text, files := range diskscan.Find(w.t, w.spare.prepared, erased) {
		w.report(preparationOracle, erasedIsPrepared, "%s in %s", text, files)
	}
}

// wordsOnDisk returns the words of one kind that are in the files below a directory.
func (w *world) wordsOnDisk(dir string, kind textKind) wordSet {
	wanted := map[string]string{}
	for _, text := range w.words {
		if text.kind == kind {
			wanted[text.text] = text.text
		}
	}
	found := slices.Collect(maps.Keys(diskscan.Find(w.t, dir, wanted)))
	return w.wordsIn(strings.Join(found, " "))
}

// compareWithOrdinaryRestore compares two pools that have not been started.
func (w *world) compareWithOrdinaryRestore(restored, ordinary *pooltest.Pool) {
	if got, want := restored.RestoredHistory(), ordinary.RestoredHistory(); got != want {
		w.report(preparationOracle, otherHistory, "%+v, and not %+v", got, want)
	}
	if d := differences(w.wordsOfSharedFiles(ordinary), w.wordsOfSharedFiles(restored)); d != "" {
		w.report(preparationOracle, otherSharedFiles, "%s", d)
	}
}

// wordsOfSharedFiles looks only into the directories of shared files, because the audit log has their texts too.
func (w *world) wordsOfSharedFiles(restored *pooltest.Pool) wordSet {
	words := wordSet{}
	for _, node := range restored.Nodes {
		dir := filepath.Join(node.Data, datadir.Files)
		if _, err := os.Stat(dir); err == nil {
			maps.Copy(words, w.wordsOnDisk(dir, fileContent))
		}
	}
	return words
}

// indexedWords returns the messages in the search index of each node of a pool that has not been started.
func (w *world) indexedWords(restored *pooltest.Pool) map[string]wordSet {
	indexed := map[string]wordSet{}
	for _, node := range restored.Nodes {
		dir := filepath.Join(node.Data, datadir.Search)
		indexed[node.ID] = wordSet{}
		if _, err := os.Stat(dir); err == nil {
			indexed[node.ID] = w.wordsOnDisk(dir, messageText)
		}
	}
	return indexed
}

// searchAndExportAtOnce asks a pool that has just got ready, without waiting for its projections. A node indexes so few
// messages too quickly for a search to notice, so the prepared hits must also have been indexed before the start.
func (w *world) searchAndExportAtOnce(restored *pooltest.Pool, browser *pooltest.Client, indexed map[string]wordSet) {
	officer := restored.WithToken(pooltest.AdminAPI, w.officerToken)
	export := officer.Must("GET /case/zip?%sformat=jsonl", w.despiteMarks())
	exported := w.wordsIn(pooltest.ZipContents(w.t, export.Text, ""))
	v := w.readView(browser)
	found, shown := w.wordsOfHits(v.found.Hits), w.wordsOfHistory(v, anyMessage)
	if lacking := slices.Concat(shown.without(found), shown.without(exported)); len(lacking) > 0 {
		w.report(preparationOracle, notFoundAtOnce, "%v", lacking)
	}
	maps.DeleteFunc(found, func(text *word, _ bool) bool { return !w.spare.preparedWords[text] })
	for node, words := range indexed {
		if lacking := found.without(words); len(lacking) > 0 {
			w.report(preparationOracle, searchIndexAbsent, "%s lacks %v", node, lacking)
		}
	}
}
