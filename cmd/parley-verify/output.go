package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"parley/internal/export/proofcheck"
	verdicts "parley/internal/export/verdict"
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
		c.printLines(w, outcome)
	case !c.details && (isGenuine || len(shown.Findings) > maxFindings):
		fmt.Fprintln(w, "\nAdd --details to see everything.")
	}
}

// printLines prints the lines that programs read. Their released forms must not change.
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
	switch {
	case r.Supervision != nil:
		fmt.Fprintf(w, "%s\nproven: the page and the CSV files say what the events say\n", r.Supervision.Text)
	case r.Wall != nil && len(gaps(r)) > 0:
		fmt.Fprintf(w, "proven in part: the wall held in the events that the log has, but %s\n\n%s\n",
			strings.Join(gaps(r), "; "), r.WallReport)
	case r.WallIndirect > 0:
		fmt.Fprintf(w, "proven: the wall held in its rooms, but there is indirect access to review; "+
			"the report says what the events say\n\n%s\n", r.WallReport)
	case r.Wall != nil:
		fmt.Fprintf(w, "proven: the wall held, and the report says what the events say\n\n%s\n", r.WallReport)
	case c.details || paged(r):
		fmt.Fprintf(w, "%s\n\n", inLines(r))
	default:
		fmt.Fprintln(w, verdict(r))
	}
	summary(w, r, c.options.Since != nil)
	for _, witness := range c.options.Witnesses {
		fmt.Fprintf(w, "also signed by %s\n", witness.Name())
	}
}

// printNotes prints what a person should know, but the released lines do not say.
func (c *command) printNotes(w io.Writer, outcome proofcheck.Outcome) {
	if outcome.Advice != "" {
		fmt.Fprintln(w, "parley-verify:", outcome.Advice)
	}
	for _, gap := range outcome.Verdict.Gaps {
		if gap.Kind == verdicts.LossUnknown && !c.quiet {
			fmt.Fprintln(w, "parley-verify: data loss not ruled out:", gap.Text)
		}
	}
}
