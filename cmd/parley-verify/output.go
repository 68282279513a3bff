package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"parley/compliance/proof"
	"parley/internal/export/proofcheck"
	"parley/internal/export/verdict"
	"parley/internal/text/plain"
)

// printSummary prints the verdict for people, as the page shows it.
func (c *command) printSummary(w io.Writer, outcome proofcheck.Outcome) {
	const maxFindings = 5 // more would push the result off the screen
	shown := outcome.Verdict
	if more := len(shown.Findings) - maxFindings; more > 0 && !c.details {
		shown.Findings = append(slices.Clip(shown.Findings[:maxFindings]), fmt.Sprintf("and %d more", more))
	}
	fmt.Fprint(w, shown.Text(c.details))
	isGenuine := shown.Proof != ""
	switch {
	case c.details && isGenuine:
		fmt.Fprint(w, "\nTechnical record:\n")
		r := outcome.Report
		switch {
		case r.Supervision != nil:
			fmt.Fprintln(w, r.Supervision.Text)
		case r.Wall != nil:
			fmt.Fprintln(w, r.WallReport)
		default:
			fmt.Fprintln(w, subjectOf(r))
		}
		printRecord(w, r, c.options)
	case !c.details && (isGenuine || len(shown.Findings) > maxFindings):
		fmt.Fprintln(w, "\nAdd --details to see everything.")
	}
}

// printLines prints the lines that programs read. docs/spec/proof.md says on what they can rely.
func (c *command) printLines(w io.Writer, outcome proofcheck.Outcome) {
	r := outcome.Report
	if r == nil {
		fmt.Fprintf(w, "%s could not be read: %v\n", c.proof, outcome.Err)
		return
	}
	if s := r.Supervision; s != nil && !s.Complete && !c.quiet {
		fmt.Fprintln(w, s.Text)
	}
	for _, finding := range r.Findings {
		fmt.Fprintln(w, plain.Line(finding.String()))
	}
	if r.Wall != nil && !r.Wall.Held && !c.quiet {
		fmt.Fprintf(w, "\n%s", r.WallReport)
	}
	if len(r.Findings) > 0 || c.quiet {
		return
	}
	printVerdict(w, r, &outcome.Verdict)
	printRecord(w, r, c.options)
}

// printVerdict prints the verdict on a proof without findings, one line for each of its items.
func printVerdict(w io.Writer, r *proof.Report, v *verdict.Verdict) {
	summary := strings.TrimPrefix(v.Summary, v.Result.Title()+". ")
	if r.Supervision != nil { // its text begins with COMPLETE
		fmt.Fprintln(w, r.Supervision.Text)
	}
	line := fmt.Sprintf("%s: %s. %s", v.Result, subjectOf(r), summary)
	for _, selected := range v.Selection {
		line += " " + strings.TrimSuffix(selected, ".") + "."
	}
	fmt.Fprintln(w, plain.Line(line))
	list := func(label string, items []string) {
		for _, item := range items {
			fmt.Fprintf(w, "%s: %s\n", label, plain.Line(item))
		}
	}
	list("gap", v.GapTexts())
	list("rests on the server's word", v.Vouched)
	list("note", v.Details)
	if r.Wall != nil {
		fmt.Fprintf(w, "\n%s\n", r.WallReport)
	}
}

// subjectOf says what a proof is of, and of which events.
func subjectOf(r *proof.Report) string {
	switch {
	case r.Wall != nil:
		return "the report says what the events say"
	case r.Supervision != nil:
		return "the lists and the CSV files say what the events say"
	case r.Case != nil:
		return fmt.Sprintf("export as %s, events %d to %d", r.Said.Adapter, r.First, r.Last)
	}
	return fmt.Sprintf("feed %s, events %d to %d", plain.Line(r.Feed), r.First, r.Last)
}
