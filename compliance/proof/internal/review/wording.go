package review

// This file has the words of the cover and of report.txt. Verifiers compare the figures and the lines of the lists, so
// a change there needs a feature of the proof. The titles, the summary and the sections with IsProse are free
// to change.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/compliance/proof/internal/page"
	"parley/internal/text/plain"
	"parley/log/event"
)

// maxListed is how many lines a list has whose rest is in a CSV file.
const maxListed = 20

func when(t event.Time) string { return t.UTC().Format("2006-01-02 15:04:05 UTC") }

func (r *Report) document() *page.Document {
	c := r.check
	result, reason := "COMPLETE", "No item waits for a verdict, and all verdicts are valid."
	if !r.Complete {
		result = "INCOMPLETE"
		reason = fmt.Sprintf("Items that wait for a verdict: %d. Broken rules: %d.",
			count(r.items, (*Item).isWaiting), len(c.faults))
	}
	overturned, corrected := r.correctionLines()
	if len(overturned) > 0 {
		reason += fmt.Sprintf(" Overturned violations: %d.", len(overturned))
	}
	if len(r.Gaps) > 0 {
		reason += " See the warnings."
	}
	sections := []page.Section{
		{Title: "Warnings", Lines: r.Gaps, IsProse: true},
		{Title: "Broken rules", Lines: shorten(c.faults, "")},
		{Title: "Items that wait for a verdict", Lines: shorten(r.waitingLines(), " in items.csv")},
		{Title: "Violations", Lines: shorten(r.violationLines(), " in items.csv")},
		{Title: "Overturned violations", Lines: overturned},
		{Title: "Other corrected verdicts", Lines: shorten(corrected, " in verdicts.csv")},
		{Title: "Erased before review", Lines: shorten(r.erasedLines(), " in items.csv")},
		{Title: "Verdicts by reviewer", Lines: r.reviewerLines()},
		{Title: "Supervision and content policies: at the start, and each change", Lines: r.changeLines()},
		{Title: "Authors whom no supervision covered", Lines: shorten(r.unsupervisedLines(), " in unsupervised.csv")},
		{Title: "Files that the supervised people uploaded", Lines: r.fileLines()},
		{Title: "In the whole pool", Lines: r.poolLines()},
		{Title: "What this report cannot prove", Lines: r.limitLines(), IsProse: true},
		{Title: "What it reveals", Lines: r.revealedLines(), IsProse: true},
		{Title: "How to check it", IsProse: true, Lines: []string{
			"Trust this report only after this check, which needs no network: parley-verify --key pool.vkey FILE.zip",
			"items.csv lists every item, and verdicts.csv every verdict.",
			"The draw follows from periods.csv and population.csv: parley manual reference/supervision-format",
		}},
	}
	return &page.Document{
		Kind:  "Report of a supervisory review",
		Title: fmt.Sprintf(`%s: supervision "%s"`, result, c.name),
		Summary: []string{
			reason,
			fmt.Sprintf("%s from %s to %s (events %d to %d).",
				plain.Count(len(r.periods), "period"), when(r.From), when(r.To), c.events.First, c.events.Last),
			fmt.Sprintf("Verdicts up to %s (event %d).", when(c.asOf), c.marker),
		},
		Figures:  r.figures(),
		Sections: slices.DeleteFunc(sections, func(s page.Section) bool { return len(s.Lines) == 0 }),
	}
}

func plainText(d *page.Document) string {
	lines := slices.Concat([]string{d.Title}, d.Summary, []string{""})
	for _, figure := range d.Figures {
		lines = append(lines, fmt.Sprintf("%9d %s", figure.Value, figure.Name))
	}
	for _, section := range d.Sections {
		lines = append(lines, "", section.Title)
		start := "  "
		if section.IsProse {
			start = "- "
		}
		for _, line := range section.Lines {
			lines = append(lines, start+line)
		}
	}
	for i, line := range lines {
		lines[i] = plain.Line(line)
	}
	return strings.Join(lines, "\n") + "\n"
}

func shorten(lines []string, whereRestIs string) []string {
	if len(lines) <= maxListed {
		return lines
	}
	return append(lines[:maxListed:maxListed], fmt.Sprintf("and %d more%s", len(lines)-maxListed, whereRestIs))
}

func (r *Report) figures() []page.Figure {
	population := 0
	for _, p := range r.periods {
		population += len(p.population)
	}
	figure := func(name string, matches func(*Item) bool) page.Figure {
		return page.Figure{Name: name, Value: count(r.items, matches)}
	}
	isClosed := func(i *Item) bool { return i.status() == statusClosed }
	figures := []page.Figure{
		{Name: "supervised messages", Value: population},
		figure("drawn", func(i *Item) bool { return i.drawn }),
		figure("flagged or blocked", func(i *Item) bool { return i.outcome != "" }),
	}
	if r.QueuesFiles {
		figures = append(figures, figure("queued for a file", (*Item).isForFile))
	}
	figures = append(figures, page.Figure{Name: "items in all", Value: len(r.items)}, figure("reviewed", isClosed))
	if r.hasCover {
		figures = append(figures, page.Figure{Name: "violations", Value: r.Violations})
	}
	return append(figures,
		figure("closed in bulk", func(i *Item) bool { return isClosed(i) && i.latest().Bulk }),
		figure("closed late", func(i *Item) bool { return isClosed(i) && i.isLate(r.check.asOf) }),
		figure("corrected", (*Item).isCorrected),
		figure(statusErased, func(i *Item) bool { return i.status() == statusErased }),
		figure("waiting", (*Item).isWaiting),
		figure("overdue", r.isOverdue),
	)
}

func (r *Report) isOverdue(i *Item) bool { return i.isWaiting() && i.isLate(r.check.asOf) }

func (r *Report) nameOfItem(i *Item) string {
	return fmt.Sprintf("%d-%d of %s", r.check.id, i.Offset, i.Author.Address())
}

func (r *Report) waitingLines() (lines []string) {
	for _, i := range r.items {
		if i.isWaiting() {
			lines = append(lines, fmt.Sprintf("%s: %s, due at %s", r.nameOfItem(i), i.status(), when(i.due)))
		}
	}
	return lines
}

// violationLines only counts reported messages, for the whole pool: to assign one to a supervision would locate it.
func (r *Report) violationLines() (lines []string) {
	if !r.hasCover {
		return nil
	}
	if n := count(sortedItems(r.check.reports), (*Item).isViolation); n > 0 {
		lines = append(lines, fmt.Sprintf("Not in the figure: %s among the reported messages of the whole pool.",
			plain.Count(n, "violation")))
	}
	for _, i := range r.items {
		if i.isViolation() {
			v := i.latest()
			lines = append(lines, fmt.Sprintf("%s: decided by %s at %s", r.nameOfItem(i), v.by.Address(), when(v.at)))
		}
	}
	return lines
}

func (r *Report) erasedLines() (lines []string) {
	for _, i := range r.items {
		if e := i.erasedBy; e != nil {
			lines = append(lines,
				fmt.Sprintf("%s: by %s at %s (event %d)", r.nameOfItem(i), e.By.Address(), when(e.At), e.Offset))
		}
	}
	return lines
}

// correctionLines has a line for each item and each reported message whose verdict was corrected.
func (r *Report) correctionLines() (overturned, others []string) {
	add := func(name string, item *Item) {
		if !item.isCorrected() {
			return
		}
		var steps []string
		for _, v := range item.sinceFirstClosed() {
			steps = append(steps, fmt.Sprintf("%s by %s at %s", v.Verdict, v.by.Address(), when(v.at)))
		}
		line := name + ": " + strings.Join(steps, ", then ")
		if item.isOverturned() {
			overturned = append(overturned, line)
		} else {
			others = append(others, line)
		}
	}
	for _, item := range r.items {
		add(r.nameOfItem(item), item)
	}
	for _, report := range sortedItems(r.check.reports) {
		add(fmt.Sprintf("%s, a reported message", event.ReviewItem{Offset: report.Offset}), report)
	}
	return overturned, others
}

// tally counts the latest verdicts of some items.
func tally(items []*Item) string {
	var parts []string
	for _, kind := range []event.Verdict{
		event.VerdictNoIssue, event.VerdictFalsePositive, event.VerdictViolation, event.VerdictEscalated,
	} {
		if n := count(items, func(i *Item) bool { return i.latest() != nil && i.latest().Verdict == kind }); n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, kind))
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "none")
}

func (r *Report) reviewerLines() (lines []string) {
	decided := map[string][]*Item{}
	for _, item := range r.items {
		v := item.latest()
		if v == nil {
			continue
		}
		reviewer := v.by.Address()
		if v.AsOfficer {
			reviewer += ", as officer or administrator"
		}
		decided[reviewer] = append(decided[reviewer], item)
	}
	for _, reviewer := range slices.Sorted(maps.Keys(decided)) {
		lines = append(lines, reviewer+": "+tally(decided[reviewer]))
	}
	return lines
}

// changeLines lists the settings that were in force when the periods began, and of the changes during them.
func (r *Report) changeLines() (lines []string) {
	replaced := map[string]bool{} // by a later event before the periods; "" is the supervision
	for _, e := range slices.Backward(r.check.changes) {
		if e.Offset > r.check.events.End {
			continue
		}
		policy, isRemoval := "", false
		switch v := e.Event.(type) {
		case *event.ContentPolicySet:
			policy = event.FoldName(v.Policy)
		case *event.ContentPolicyRemoved:
			policy, isRemoval = event.FoldName(v.Policy), true
		}
		if e.Offset < r.check.events.First {
			inForce := !replaced[policy] && !isRemoval
			replaced[policy] = true
			if !inForce {
				continue
			}
		}
		lines = append(lines, fmt.Sprintf("%s, event %d: %s %s", when(e.At), e.Offset, e.By.Address(), r.change(e)))
	}
	slices.Reverse(lines)
	return lines
}

func (r *Report) change(e *event.Envelope) string {
	switch v := e.Event.(type) {
	case *event.SupervisionSet:
		const onePercent = event.WholeSample / 100
		return fmt.Sprintf("set the supervision of %s: %g%% and at least %d of each author, every %s, due in %s, "+
			"reviewed by %s", r.names(v.Info.Users), float64(v.Info.Rate)/onePercent, v.Info.AtLeast,
			duration(v.Info.EverySeconds), duration(v.Info.DueSeconds),
			cmp.Or(r.names(v.Info.Reviewers), "compliance officers")) +
			option(v.Info.Files, "with every message that has a file")
	case *event.ContentPolicySet:
		where := "everywhere"
		if len(v.Info.Categories) > 0 {
			where = fmt.Sprintf("in %d of the categories", len(v.Info.Categories))
		}
		return fmt.Sprintf(`set the content policy "%s": %s, for %s, %s`,
			v.Policy, v.Info.Action, cmp.Or(r.names(v.Info.Users), "everybody"), where) +
			option(v.Info.ExactCase, "with exact case") + option(v.Info.Operators, "with operators") +
			option(v.Info.Files, "with the contents of files") +
			option(v.Info.Unreadable != "", string(v.Info.Unreadable)+" for unreadable files")
	case *event.ContentPolicyRemoved:
		return fmt.Sprintf(`removed the content policy "%s"`, v.Policy)
	}
	return "removed the supervision"
}

// option returns the words for a setting that is on.
func option(isOn bool, words string) string {
	if isOn {
		return ", " + words
	}
	return ""
}

// names lists some principals, and notes the labels that this needs.
func (r *Report) names(principals []event.Principal) string {
	var names []string
	for _, p := range principals {
		name, givenBy := r.check.directory.NameOf(p)
		if name == "" {
			names = append(names, p.Address())
			continue
		}
		kind := "group"
		if _, isUnit := p.Unit(); isUnit {
			kind = "unit"
		}
		names = append(names, fmt.Sprintf(`%s "%s"`, kind, name))
		r.check.labelsFor = append(r.check.labelsFor, givenBy)
	}
	return strings.Join(names, ", ")
}

func duration(seconds uint64) string {
	const minute, hour, day = 60, 60 * 60, 24 * 60 * 60
	switch {
	case seconds%day == 0:
		return plain.Count(seconds/day, "day")
	case seconds%hour == 0:
		return plain.Count(seconds/hour, "hour")
	case seconds%minute == 0:
		return plain.Count(seconds/minute, "minute")
	}
	return plain.Count(seconds, "second")
}

func (r *Report) unsupervisedLines() (lines []string) {
	for _, author := range r.unsupervisedAuthors() {
		lines = append(lines, author.Address()+": "+plain.Count(r.vouched.Unsupervised[author], "message"))
	}
	if len(lines) == 0 {
		return []string{"none"}
	}
	return lines
}

func (r *Report) poolLines() []string {
	reports := sortedItems(r.check.reports)
	return []string{
		fmt.Sprintf("Reports of messages: %d. Their verdicts: %s. Not closed: %d, of which overdue: %d.",
			len(reports), tally(reports), count(reports, (*Item).isWaiting), count(reports, r.isOverdue)),
		fmt.Sprintf("Imported messages, which are neither matched nor sampled: %d.", r.imported),
	}
}

var limits = []string{
	"That words were matched correctly: it has no texts and no terms. The contents of files are never matched.",
	"That a reviewer is registered, read with care, wrote a note, or was on the right side of a barrier.",
	"That the operator was honest. No role can steer the draw, but whoever controls the servers and the signing " +
		"key could.",
	"That the pool's index and each period's chain value agree with the audit log. `parley log verify` checks " +
		"both.",
	"That it has all unsupervised authors, erasures, restores, roles and direct conversations. Only the pool's " +
		"signature says so.",
}

func (r *Report) limitLines() []string {
	lines := slices.Clone(limits)
	if r.checksFiles() {
		lines[0] = "That words were matched correctly, or that files were read and counted correctly: " +
			"it has no texts and no terms."
	}
	if r.QueuesFiles {
		lines = append(lines, "That the pool marked every message with a file, or that a reviewer opened it.")
	}
	return lines
}

func (r *Report) revealedLines() []string {
	lines := []string{
		"Addresses, groups, and when and where the supervised people wrote. It has no texts, notes or reporters.",
	}
	if r.QueuesFiles {
		lines = append(lines, "Which supervised messages have a file, without its name.")
	}
	if n := r.check.unsalted; n > 0 {
		lines = append(lines, fmt.Sprintf("The names and descriptions in %s of the directory from "+
			"before format 0.3.", plain.Count(n, "event")))
	}
	return lines
}
