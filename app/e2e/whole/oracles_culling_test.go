package whole

// This file has the operations and the oracle for exports that list or withhold single messages.

import (
	"encoding/csv"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/internal/export/culling"
)

const cullingOracle = "culled exports"

var exportFormats = []string{"csv", "jsonl", "eml", "lyncxml", "actiance", "rsmf"}

// termFor returns a term that finds only one word. It is a part of the word, because an export states its terms.
func termFor(text *word) string { return text.text[1:] }

func withholding(m *message) string { return fmt.Sprintf("%s/%d==advice", m.room.id, m.id) }

// words returns the words of all versions of a message, and of its file.
func (m *message) words() []*word {
	if m.file == nil {
		return m.versions
	}
	return append(slices.Clone(m.versions), m.file.content)
}

func exportByTerms(w *world, m *message) {
	text := pick(w.dice, m.versions...)
	w.exportAndVerify(text, "--filter", termFor(text), "--around", pick(w.dice, "0", "1", "10"))
}

func withholdMessage(w *world, m *message) {
	w.exportAndVerify(m.versions[0], "--withhold-message", withholding(m))
}

// exportAndVerify runs case export for a scope that has a text, and gives the result to parley-verify.
func (w *world) exportAndVerify(text *word, options ...string) {
	out := filepath.Join(w.t.TempDir(), "culled.zip")
	command := append([]string{"case", "export", "--format", pick(w.dice, exportFormats...)}, options...)
	if w.dice.oneIn(2) {
		command = append(command, "--room", text.room.id)
	}
	if w.dice.oneIn(2) {
		command = append(command, "--selected-only=false")
	}
	made := w.pool.RunNewest(append(command, "--out", out)...)
	w.traceOutcome("an administrator", "parley "+strings.Join(command, " "), made.OK(), made)
	if !made.OK() && (text.erased || !w.storedMessages()[text]) { // a removed text stays stored for some seconds
		w.result.counts["skipped: culled exports of an erased or lost message"]++
		return
	}
	if verdict := w.pool.Verify(out); !verdict.OK() || !made.OK() {
		w.report("proofs", "a proof does not verify: culled export", "%q: %v\n%v", command, made, verdict)
	}
}

// searchCulledExports checks that an export has its hit, and no byte of the messages that it lists or withholds.
func searchCulledExports(w *world, complain complaint) {
	stored := w.storedMessages()
	isStored := func(m *message) bool { return stored[m.versions[0]] }
	hit := w.someMessage(isStored)
	withheld := w.someMessage(isStored, func(m *message) bool { return m != hit })
	if withheld == nil {
		w.result.counts["skipped: culled exports without two messages"]++
		return
	}
	for _, format := range exportFormats {
		query := url.Values{"format": {format}, "withhold_message": {withholding(withheld)}}
		query.Set("selected_only", pick(w.dice, "true", "false"))
		byTerms := format == "csv" || !w.dice.oneIn(3)
		if byTerms {
			query.Set("filter", termFor(hit.versions[0]))
			query.Set("around", pick(w.dice, "0", "1"))
		}
		zipped := w.officer().Must("GET /case/zip?%s%s", w.despiteMarks(), query.Encode()).Text
		exported, listed := w.wordsIn(pooltest.Decoded(w.t, zipped)), w.listedIn(zipped)
		if !exported[hit.versions[0]] {
			complain("an export by terms lacks a hit", "%s, with %v", hit, query)
		}
		for _, m := range w.messages {
			leaked := slices.DeleteFunc(slices.Clone(m.words()), func(text *word) bool { return !exported[text] })
			switch {
			case len(leaked) == 0:
			case m == withheld:
				complain("an export has a word of a message that it withholds", "%v, with %v", leaked, query)
			case w.isForwarded(m): // the export can show it with a forward
			case listed[fmt.Sprint(m.room.id, "/", m.id)] || byTerms && !w.isOrWasForwardedIn(hit, m.room):
				complain("an export has a word of a message that it only lists", "%v, with %v", leaked, query)
			}
		}
	}
}

// listedIn returns the messages that an export says it only lists, as ROOM/ID.
func (w *world) listedIn(zipped string) map[string]bool {
	rows, err := csv.NewReader(strings.NewReader(pooltest.ZipContents(w.t, zipped, culling.FileListed))).ReadAll()
	if err != nil {
		w.t.Fatal(err)
	}
	header, listed := culling.Header(culling.FileListed), map[string]bool{}
	for _, row := range rows {
		listed[row[slices.Index(header, "room")]+"/"+row[slices.Index(header, "message_id")]] = true
	}
	return listed
}
