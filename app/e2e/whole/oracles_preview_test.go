package whole

// This file gives the changes of administrators, and compares each with its preview.

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
)

// sendWithPreview gives a request to the admin API, first with what_if.
func (w *world) sendWithPreview(format string, args ...any) pooltest.Reply {
	c := previewedChange{request: fmt.Sprintf(format, args...), before: w.pool.Settle()}
	method, path, body := pooltest.SplitRequest(c.request)
	path, query, _ := strings.Cut(path, "?")
	preview := w.admin().Do("%s %s?what_if=true&%s %s", method, path, query, body)
	c.between = w.pool.Head()
	reply := w.send(w.admin(), "%s", c.request)
	c.preview, c.real = outcome{preview.OK(), preview.Text}, outcome{reply.OK(), reply.Text}
	w.comparePreview(c)
	return reply
}

// runWithPreview runs a command, first with --what-if. It reports whether the command has succeeded.
func (w *world) runWithPreview(arguments ...string) bool {
	c := previewedChange{request: strings.Join(arguments, " "), before: w.pool.Settle()}
	preview := w.pool.Run(slices.Concat(arguments, []string{"--what-if", "--json"})...)
	c.between = w.pool.Head()
	result := w.run(slices.Concat(arguments, []string{"--json"})...)
	c.preview = outcome{preview.OK(), preview.Stdout + preview.Stderr}
	c.real = outcome{result.OK(), result.Stdout + result.Stderr}
	w.comparePreview(c)
	return result.OK()
}

type previewedChange struct {
	request         string
	before, between uint64 // the audit log's offsets before the preview, and after it
	preview, real   outcome
}

type outcome struct {
	ok   bool
	text string
}

// lacksForce finds the refusal of a loss that is not confirmed. A command of the previous release cannot confirm one.
var lacksForce = regexp.MustCompile("needs_force|to accept this loss|to confirm the loss")

func (w *world) comparePreview(c previewedChange) {
	if !c.real.ok && lacksForce.MatchString(c.real.text) {
		w.checkRefusalChangesNothing(c)
		return
	}
	if !w.asks("preview") {
		return
	}
	if w.isUpgrading() && len(w.holds) > 0 && len(w.placesWithout(w.pool.NewestProgram())) > 0 &&
		erases.MatchString(c.request) {
		w.result.counts["skipped: previews of a node whose holds may keep less than the leader's"]++
		return
	}
	events := w.pool.Events(c.before + 1)
	erasesPerson := strings.HasPrefix(c.request, "POST /users/") && strings.Contains(c.request, "/erase")
	if slices.ContainsFunc(events, func(e pooltest.Event) bool {
		isOwn := erasesPerson && e.Offset > c.between && !strings.Contains(e.Kind, "purged") // it names a node too
		return isAutomaticChange(e) && !isOwn
	}) {
		w.result.counts["skipped: previews overtaken by a job"]++
		return
	}
	w.result.counts["previews compared"]++
	if c.preview.ok != c.real.ok {
		w.report("preview", "only one of a preview and its change succeeds", "%+v", c)
	}
	if d := differentCounts(c.preview.text, c.real.text); d != "" {
		w.report("preview", "a change has other counts than its preview", "%s: %s", c.request, d)
	}

	var made []string
	for i, e := range events {
		// A removal ends by erasing the reactions and topics that belong to nothing any more, as a job would later.
		isCleanup := e.Kind == "texts_erased" && removes.MatchString(c.request) &&
			!slices.ContainsFunc(events[i:], isRemoval)
		if e.Offset <= c.between && len(w.appendChange(nil, e.Line)) > 0 {
			w.report("preview", "a preview changes something", "%s: %s", c.request, e.Line)
		} else if !isCleanup {
			made = w.appendChange(made, e.Line)
		}
	}
	var preview struct{ Events []json.RawMessage }
	if json.NewDecoder(strings.NewReader(c.preview.text)).Decode(&preview) != nil || preview.Events == nil {
		return // a refusal, or a preview that has only counts
	}
	var announced []string
	for _, line := range preview.Events {
		announced = w.appendChange(announced, string(line))
	}
	slices.Sort(announced)
	slices.Sort(made)
	if !slices.Equal(announced, made) {
		w.report("preview", "a change has other events than its preview", "%s:\n%s\n%s", c.request, announced, made)
	}
}

// differentCounts describes the first count of a removal, an erasure or an import that differs between two answers.
func differentCounts(preview, real string) string {
	var a, b map[string]json.RawMessage
	if json.NewDecoder(strings.NewReader(preview)).Decode(&a) != nil ||
		json.NewDecoder(strings.NewReader(real)).Decode(&b) != nil {
		return ""
	}
	for _, count := range []string{"messages", "erased", "counts", "added", "skipped", "present"} {
		if a[count] != nil && b[count] != nil && !slices.Equal(a[count], b[count]) {
			return fmt.Sprintf("%s is %s, and then %s", count, a[count], b[count])
		}
	}
	return ""
}

func isRemoval(e pooltest.Event) bool {
	return slices.Contains([]string{"messages_removed", "messages_purged", "room_removed"}, e.Kind)
}

// isAutomaticChange reports whether a job has removed something, or has ended a right.
func isAutomaticChange(e pooltest.Event) bool {
	return strings.HasPrefix(e.By, "node:") && automaticChanges.MatchString(e.Kind)
}

var (
	removes          = regexp.MustCompile(`/messages/remove|/clear |^room rm`)
	erases           = regexp.MustCompile(removes.String() + `|^DELETE /rooms/|^message rm|/purge |/erase`)
	automaticChanges = regexp.MustCompile(`purged|user_changed|removed|erased|crossing|hold_resolved|review`)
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
	for _, name := range []string{"offset", "at", "log_time", "node", "command", "chain"} {
		delete(fields, name)
	}
	if last, isRange := fields["last"].(map[string]any); isRange {
		delete(last, "offset") // of the newest event
	}
	return append(changes, chosenAnew.ReplaceAllString(toJSON(fields), "…"))
}
