package review

// This file has the words of the page and of report.txt in releases up to 0.7. Verifiers compare both byte for byte, so
// nothing here may change.

import (
	"fmt"
	"slices"

	"parley/compliance/proof/internal/page"
	verdicts "parley/internal/export/verdict"
	"parley/internal/text/plain"
)

// oldFormat is the name of the format on an old page.
const oldFormat = "parley-supervision/1"

// PrintOldVerdict replaces the page by one with the verdict on the report, which has the warnings among its gaps.
// The page and the text then also count the violations.
func (r *Report) PrintOldVerdict(v verdicts.Verdict, needs07 bool) {
	r.hasCover = true
	r.Text = plainText(r.oldDocument())
	r.Files[1].Write = content([]byte(r.Text))
	withoutWarnings := *r
	withoutWarnings.Gaps = nil
	document := withoutWarnings.oldDocument()
	document.Format, document.Verdict, document.Needs07 = page.Format4, &v, needs07
	document.Title = "Supervision " + plain.Quote(r.Name) // COMPLETE would contradict a verdict with gaps
	howToCheck := &document.Sections[len(document.Sections)-1]
	howToCheck.Title, howToCheck.Lines = "The other files", howToCheck.Lines[1:]
	r.Files[0].Write = content(document.HTML())
}

func (r *Report) oldDocument() *page.Document {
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
		{Title: "Warnings", Lines: r.Gaps},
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
		{Title: "What this report cannot prove", Lines: r.oldLimitLines()},
		{Title: "What it reveals", Lines: r.oldRevealedLines()},
		{Title: "How to check it", Lines: []string{
			"Trust this report only after this check, which needs no network: parley-verify --key pool.vkey FILE.zip",
			"items.csv lists every item, and verdicts.csv every verdict.",
			"The draw follows from periods.csv and population.csv: parley manual reference/supervision-format",
		}},
	}
	return &page.Document{
		Format: oldFormat, Kind: "Report of a supervisory review",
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

var oldLimits = []string{
	"That words were matched correctly: it has no texts and no terms. The contents of files are never matched.",
	"That a reviewer is registered, read with care, wrote a note, or was on the right side of a barrier.",
	"That the operator was honest. No role can steer the draw, but whoever controls the servers and the signing " +
		"key could.",
	"That the pool's index and each period's chain value agree with the audit log. `parley log verify` checks " +
		"both.",
	"That it has all unsupervised authors, erasures, restores, roles and direct conversations. Only the pool's " +
		"signature says so.",
}

func (r *Report) oldLimitLines() []string {
	lines := slices.Clone(oldLimits)
	if r.checksFiles() {
		lines[0] = "That words were matched correctly, or that files were read and counted correctly: " +
			"it has no texts and no terms."
	}
	if r.QueuesFiles {
		lines = append(lines, "That the pool marked every message with a file, or that a reviewer opened it.")
	}
	return lines
}

func (r *Report) oldRevealedLines() []string {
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
