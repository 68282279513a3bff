package whole

// This file compares answers before and after a change: a preview with the change, and a pool with its restart, its
// restored backup and its imported export.

import (
	"encoding/json"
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

// send sends a request of an operation, without a preview.
func (w *world) send(client *pooltest.Client, format string, args ...any) pooltest.Reply {
	request := fmt.Sprintf(format, args...)
	reply := client.Send(request)
	w.traceOutcome("an administrator", request, reply.OK(), reply)
	return reply
}

// runTraced runs a command of an operation, without a preview.
func (w *world) runTraced(arguments ...string) pooltest.Result {
	result := w.pool.Run(arguments...)
	w.traceOutcome("an administrator", "parley "+strings.Join(arguments, " "), result.OK(), result)
	if result.Code != 0 && result.Code != 1 {
		w.report("health", "a command neither succeeds nor is refused", "%q: %v", arguments, result)
	}
	return result
}

// change gives a request to the admin API, and compares what it does with its preview.
func (w *world) change(format string, args ...any) pooltest.Reply {
	request := fmt.Sprintf(format, args...)
	method, rest, _ := strings.Cut(request, " ")
	path, body, _ := strings.Cut(rest, " ")
	path, query, _ := strings.Cut(path, "?")
	before := w.pool.Settle()
	preview := w.admin().Do("%s %s?what_if=true&%s %s", method, path, query, body)
	reply := w.send(w.admin(), "%s", request)
	w.comparePreview(request, before, outcome{preview.OK(), preview.Text}, outcome{reply.OK(), reply.Text})
	return reply
}

// command is change for the command line. It reports whether the command has succeeded.
func (w *world) command(arguments ...string) bool {
	before := w.pool.Settle()
	preview := w.pool.Run(append(slices.Clip(arguments), "--what-if", "--json")...)
	result := w.runTraced(append(slices.Clip(arguments), "--force")...)
	w.comparePreview(strings.Join(arguments, " "), before,
		outcome{preview.OK(), preview.Stdout + preview.Stderr}, outcome{result.OK(), result.Stderr})
	return result.OK()
}

type outcome struct {
	ok   bool
	text string
}

// comparePreview compares the events that a preview has announced with those in the audit log after an offset.
func (w *world) comparePreview(request string, before uint64, preview, real outcome) {
	if !w.asks("preview") {
		return
	}
	events := w.pool.Events(before + 1)
	if slices.ContainsFunc(events, isAutomaticChange) {
		w.result.counts["skipped: previews overtaken by a job"]++
		return
	}
	if preview.ok != real.ok {
		w.report("preview", "only one of a preview and its change succeeds",
			"%s: %+v, then %+v", request, preview, real)
	}
	var announced struct{ Events []json.RawMessage }
	if json.NewDecoder(strings.NewReader(preview.text)).Decode(&announced) != nil || announced.Events == nil {
		return // a refusal, or an import, whose preview has counts
	}
	var want, got []string
	for _, line := range announced.Events {
		want = w.appendChange(want, string(line))
	}
	for i, e := range events {
		// A removal ends by erasing the reactions and topics that belong to nothing any more, as a job would later.
		isCleanup := e.Kind == "texts_erased" && !slices.ContainsFunc(events[i:], isRemoval)
		if !isCleanup || strings.Contains(request, "/searches/erase") {
			got = w.appendChange(got, e.Line)
		}
	}
	w.result.counts["previews compared"]++
	slices.Sort(want)
	slices.Sort(got)
	if !slices.Equal(want, got) {
		w.report("preview", "a change has other events than its preview", "%s:\n%s\n%s", request, want, got)
	}
}

func isRemoval(e pooltest.Event) bool {
	return e.Kind == "messages_removed" || e.Kind == "room_removed"
}

// isAutomaticChange reports whether a job has removed something, or has ended a right.
func isAutomaticChange(e pooltest.Event) bool {
	return strings.HasPrefix(e.By, "node:") && automaticChanges.MatchString(e.Kind)
}

var (
	automaticChanges = regexp.MustCompile(`purged|removed|erased|crossing|hold_resolved|review`)
	// chosenAnew finds what a change does not take over from its preview: GUIDs, the present time, and random seeds.
	chosenAnew = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|T[\d:]+\.\d+Z|[0-9a-f]{64}`)
)

// appendChange appends an event of the administrator, without the fields that only a committed event has. It omits
// records of reads and refusals.
func (w *world) appendChange(changes []string, line string) []string {
	fields := pooltest.DecodeLines[map[string]any](w.t, line)[0]
	if kind := fields["kind"]; fields["by"] != "admin:admin" || kind == "admin_read" || kind == "admin_refused" {
		return changes
	}
	for _, name := range []string{"offset", "at", "node", "command", "chain"} {
		delete(fields, name)
	}
	return append(changes, chosenAnew.ReplaceAllString(toJSON(fields), "…"))
}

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
		if slices.ContainsFunc(w.pool.Events(start+1), isAutomaticChange) {
			w.result.counts["skipped: comparisons overtaken by a job"]++
			return
		}
		w.result.counts["answers compared"] += len(before)
		if d := firstDifference(before, after); d != "" {
			w.report("answers", "an answer differs after "+w.step.operation.name, "%s", d)
		}
	}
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
		all["the settings of "+p.id] = p.browser.Must("GET /me").Text
		state, _ := firstEvent[struct{ Rooms []readMarker }](w, p, "", "state")
		for _, marker := range state.Rooms {
			for _, m := range w.messages {
				if m.room.id == marker.ID {
					all[fmt.Sprint("whether ", m, " is unread for ", p)] = fmt.Sprint(marker.isUnread(m.id))
				}
			}
		}
	}
	complianceSearch := "/messages?all_texts=true&filter=" + commonWord
	auditLog := fmt.Sprint("/log/events?to=", offset)
	for _, path := range []string{complianceSearch, auditLog, "/users", "/groups", "/walls?brief=true"} {
		all[path] = w.admin().Must("GET %s", path).Text
	}
	all["the data export"] = strings.Join(exportedRows(w.admin().Must("GET /data/export").Text), "\n")
	return all
}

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
// ids of a replaced version, which may have expired. Its time identifies that version.
var informational = regexp.MustCompile(`,"created_(by|at)":"[^"]*"|"replaces":\{"message_id":\d+|,"first":\d+`)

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
	if imported := copied.Run("data", "import", export, "--force"); !imported.OK() {
		complain("an empty pool refuses an export: "+brokenRule(imported), "%v", imported)
		return
	}
	rows := func(file string) map[string]string {
		content, err := os.ReadFile(file)
		if err != nil {
			w.t.Fatal(err)
		}
		return map[string]string{"the rows": strings.Join(exportedRows(string(content)), "\n")}
	}
	// An export does not carry information barriers, so the importing pool disables their rooms.
	original := rows(export)
	hasBarrier := strings.Contains(original["the rows"], `"walls":`)
	if d := firstDifference(original, rows(exportData(lifetime, copied))); d != "" && !hasBarrier {
		complain("an imported export is exported with other rows", "%s", d)
	}
	for _, p := range w.online() {
		for _, r := range w.existingRooms() {
			if admitted := admits(w.t, copied.Admin(), p, r); admitted && !w.mayRead(p, r) {
				complain("an import gives access that the exporting pool denies", "%s to %s", p, r)
			} else if !admitted && w.mayRead(p, r) && !hasBarrier {
				complain("an import loses access that the exporting pool gives", "%s to %s", p, r)
			}
		}
	}
	if p := w.people[1]; !hasBarrier {
		copied.Admin().Must(`PATCH /users/%s {"password":%q}`, p.name, pooltest.Password)
		inCopy := w.wordsOfHistory(w.readView(copied.SignedIn(p.name)), anyMessage)
		if d := differences(w.wordsOfHistory(w.viewOf(p), anyMessage), inCopy); d != "" {
			complain("an imported export shows another history", "for %s, %s", p, d)
		}
	}
}

var ruleName = regexp.MustCompile(`\b[A-Z]\d+\b`)

func brokenRule(refusal pooltest.Result) string { return "rule " + ruleName.FindString(refusal.Stderr) }
