package whole

// These oracles compare a pool with itself after a restart or a restore, and with a pool that has imported its export.

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/app/e2e/whole/internal/pooltest"
)

// keepingAnswers makes an operation that must not change any answer.
func keepingAnswers(operation func(*world)) func(*world) {
	return func(w *world) {
		if !w.asks("answers") {
			operation(w)
			return
		}
		w.awaitBackgroundWork()
		start := w.pool.Settle()
		before := w.answers(start)
		operation(w)
		w.reconnect()
		w.awaitBackgroundWork()
		after := w.answers(start)
		if w.wasOvertaken(start) {
			w.result.counts["skipped: comparisons overtaken by a job"]++
			return
		}
		w.result.counts["answers compared"] += len(before)
		if d := firstDifference(before, after); d != "" {
			w.report("answers", "an answer differs after "+w.step.operation.name, "%s", d)
		}
	}
}

// wasOvertaken reports whether a job has changed answers since an offset.
func (w *world) wasOvertaken(offset uint64) bool {
	return slices.ContainsFunc(w.pool.Events(offset+1), isAutomaticChange)
}

// answers returns what people and administrators are told about the pool, by a name for the query. They include
// the audit log up to an offset.
func (w *world) answers(offset uint64) map[string]string {
	all := map[string]string{}
	for _, p := range w.online() {
		v := w.viewOf(p)
		for r, history := range v.history {
			all[fmt.Sprint("the history of ", r, " for ", p)] = toJSON(history)
		}
		all["the search of "+p.id] = toJSON(v.found)
		all["the mentions of "+p.id] = toJSON(v.mentions)
		all["the threads of "+p.id] = toJSON(v.threads)
		all["the settings of "+p.id] = toJSON(pooltest.Decode[any](w.t, p.browser.Do("GET /me"))) // with sorted fields
		state, _ := firstEvent[struct{ Rooms []readMarker }](w, p, "", "state")
		for _, marker := range state.Rooms {
			for _, m := range w.messages {
				if m.room.id == marker.ID {
					all[fmt.Sprint("whether ", m, " is unread for ", p)] = fmt.Sprint(marker.isUnread(m.id))
				}
			}
		}
	}
	found := w.admin().Must("GET /messages?%sfile_contents=true&filter=%s", w.allTexts(), commonWord)
	all["the compliance search"] = w.withoutOriginals(found) // the end of an upgrade adds them
	auditLog := fmt.Sprint("/log/events?to=", offset)
	for _, path := range []string{auditLog, "/users", "/groups", "/walls?brief=true"} {
		all[path] = w.admin().Must("GET %s", path).Text
	}
	all["the data export"] = strings.Join(exportedRows(w.admin().Must("GET /data/export?files=true").Text), "\n")
	if w.plan.previous != "" {
		for question, answer := range all {
			all[question] = botLabels.ReplaceAllString(answer, "")
		}
	}
	return all
}

// botLabels finds the field of a reaction that the previous release does not have.
var botLabels = regexp.MustCompile(`,"bots":\[[^\]]*\]`)

// firstDifference describes where two sets of answers differ, and is empty if they are equal.
func firstDifference(a, b map[string]string) string {
	either := maps.Clone(a)
	maps.Copy(either, b)
	for _, query := range slices.Sorted(maps.Keys(either)) {
		first, second := a[query], b[query]
		if first == second {
			continue
		}
		at := 0
		for at < min(len(first), len(second)) && first[at] == second[at] {
			at++
		}
		at = max(0, at-200)
		return fmt.Sprintf("%s:\n…%.500s\n…%.500s", query, first[at:], second[at:])
	}
	return ""
}

func exportData(t testing.TB, pool *pooltest.Pool) (file string) {
	file = filepath.Join(t.TempDir(), "data.jsonl")
	pool.MustRun("data", "export", file, "--files")
	return file
}

// informational finds the fields that the format lets differ: when and by whom a room was made in that pool, and the
// ids of a replaced version, which may have expired. Its time identifies that version. The file may lack the original
// of a forward too.
var informational = regexp.MustCompile(`,"created_(by|at)":"[^"]*"|"replaces":\{"message_id":\d+|,"first":\d+|` +
	`,"forwards":\[[^\]]*\]`)

// exportedRows returns the rows of a data export that describe the pool's content.
func exportedRows(export string) (rows []string) {
	for line := range strings.Lines(export) {
		if !strings.HasPrefix(line, `{"row":"header"`) && !strings.HasPrefix(line, `{"row":"end"`) {
			rows = append(rows, informational.ReplaceAllString(strings.TrimSpace(line), ""))
		}
	}
	return rows
}

// compareImportedCopy imports the pool's export into an empty pool. That pool must export the same rows, show the same
// texts, and admit nobody else.
func compareImportedCopy(w *world, complain complaint) {
	lifetime := &scope{TB: w.t, result: w.result}
	defer lifetime.end()
	export, copied := exportData(lifetime, w.pool), w.pool.Another(lifetime)
	preview := copied.Run("data", "import", export, "--what-if", "--json")
	imported := copied.Run("data", "import", export, "--force", "--json")
	if !imported.OK() {
		complain("an empty pool refuses an export: "+brokenRule(imported), "%v", imported)
		return
	}
	if d := differentCounts(preview.Stdout, imported.Stdout); d != "" || !preview.OK() {
		complain("an import differs from its preview", "%s; %v", d, preview)
	}
	// An export does not carry information barriers, so the importing pool disables the rooms that have one.
	original, again := readExport(w.t, export), readExport(w.t, exportData(lifetime, copied))
	disabled := map[string]bool{}
	for _, match := range roomWithBarrier.FindAllStringSubmatch(strings.Join(original, "\n"), -1) {
		disabled[match[1]] = true
	}
	rowsOf := func(rows []string) map[string]string {
		rows = slices.DeleteFunc(rows, func(row string) bool {
			id, isRoom := strings.CutPrefix(row, `{"row":"room","id":"`)
			return isRoom && disabled[id[:strings.IndexByte(id, '"')]]
		})
		return map[string]string{"the rows": strings.Join(rows, "\n")}
	}
	if d := firstDifference(rowsOf(original), rowsOf(again)); d != "" {
		complain("an imported export is exported with other rows", "%s", d)
	}
	for _, p := range w.online() {
		for _, r := range w.existingRooms() {
			if admitted := admits(w.t, copied.Admin(), p, r); admitted && !w.mayRead(p, r) {
				complain("an import gives access that the exporting pool denies", "%s to %s", p, r)
			} else if !admitted && w.mayRead(p, r) && !disabled[r.id] {
				complain("an import loses access that the exporting pool gives", "%s to %s", p, r)
			}
		}
	}
	p := w.people[1]
	copied.Admin().Must(`PATCH /users/%s {"password":%q}`, p.name, pooltest.Password)
	inOriginal := w.wordsOfHistory(w.viewOf(p), anyMessage)
	maps.DeleteFunc(inOriginal, func(text *word, _ bool) bool { return disabled[text.room.id] })
	inCopy := w.wordsOfHistory(w.readView(copied.SignedIn(p.name)), anyMessage)
	if d := differences(inOriginal, inCopy); d != "" {
		complain("an imported export shows another history", "for %s, %s", p, d)
	}
}

var roomWithBarrier = regexp.MustCompile(`(?m)^\{"row":"room","id":"([^"]+)".*"walls":`)

func readExport(t testing.TB, file string) (rows []string) {
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return exportedRows(string(content))
}

var ruleName = regexp.MustCompile(`\b[A-Z]\d+\b`)

func brokenRule(refusal pooltest.Result) string { return "rule " + ruleName.FindString(refusal.Stderr) }
