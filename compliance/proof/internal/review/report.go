package review

// This file comes to the result.

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"

	verdicts "parley/internal/export/verdict"
	"parley/internal/text/plain"
	"parley/log/event"
)

// closingGraceSeconds is how long after its end a period with messages may still be open.
const closingGraceSeconds = 60 * 60

// Report is the result of a Check.
type Report struct {
	Complete bool       // no item waits for a verdict, and the pool has broken no rule
	From, To event.Time // the report has all supervised messages of this time
	Gaps     []string   // the warnings in its text
	Name     string
	Lost     []event.Period // in restores and recoveries
	Limits   []verdicts.Gap // all other gaps
	Text     string
	Cover    []byte         // from PrintVerdict
	Files    []File         // that a verifier compares
	Labels   []event.Offset // the events whose labels it needs, ascending. Those from before format 0.3 have none

	// Assignments are the concealed events of which it needs only the assignment, ascending.
	Assignments []event.Offset

	Violations  int  // items whose latest verdict is a violation. Reported messages are no items
	QueuesFiles bool // for some of the time, every message with a file became an item

	hasCover bool // only then may the words differ from those that the verifier of release 0.5 expects
	check    *Check
	vouched  *Vouched
	imported uint64
	periods  []*period
	items    []*Item
}

// File is a file that follows from the events.
type File struct {
	Name  string
	Write func(io.Writer) error
}

// End returns the report, once Scope has returned the range of the check. imported is the number of imports in it.
func (c *Check) End(vouched *Vouched, imported uint64) (*Report, error) {
	if err := c.applyErasures(vouched.Erased); err != nil {
		return nil, err
	}
	r := &Report{check: c, vouched: vouched, imported: imported, Name: c.name, Lost: c.restores}
	r.periods, r.items = c.reportedPeriods(), sortedItems(c.items)
	last := r.periods[len(r.periods)-1]
	r.From, r.To = c.timeOf(r.periods[0].began), c.timeOf(last.end)
	if c.nextPost != 0 {
		r.To = min(r.To, c.nextPost-1)
	}
	if last.closed == nil && len(last.population) > 0 && c.asOf > after(last.Ends, closingGraceSeconds) {
		c.fault("Period %d ended at %s, and its sample is still not drawn.", last.Period, when(last.Ends))
	}
	r.Complete = len(c.faults) == 0 && count(r.items, (*Item).isWaiting) == 0
	r.Violations = count(r.items, (*Item).isViolation)
	r.QueuesFiles = slices.ContainsFunc(r.periods, func(p *period) bool { return p.Files }) ||
		slices.ContainsFunc(r.items, (*Item).isForFile) // the first messages can precede the first period's opening
	r.findGaps()
	document := r.oldDocument()
	r.Text = plainText(document)
	r.Files = []File{
		{"index.html", content(document.HTML())},
		{"report.txt", content([]byte(r.Text))},
		{"periods.csv", table(r.withFileColumn(periodColumns, "files"), r.periodRows)},
		{"population.csv", table(populationColumns, r.populationRows)},
		{"items.csv", table(r.withFileColumn(itemColumns, "file"), r.itemRows)},
		{"verdicts.csv", table(verdictColumns, r.verdictRows)},
		{"unsupervised.csv", table(unsupervisedColumns, r.unsupervisedRows)},
	}
	slices.Sort(c.labelsFor)
	r.Labels, r.Assignments = slices.Compact(c.labelsFor), c.assignmentsFor
	return r, nil
}

// RestateLosses replaces the warnings about Lost, which are the last ones, for PrintVerdict. Call it at most once.
func (r *Report) RestateLosses(warnings []string) {
	r.Gaps = slices.Concat(r.Gaps[:len(r.Gaps)-len(r.Lost)], warnings)
}

// PrintVerdict sets Cover and Text in today's words. The pool signs both, so they leave Files. The verdict has the
// warnings among its gaps.
func (r *Report) PrintVerdict(v verdicts.Verdict) {
	r.hasCover, r.Files = true, r.Files[2:]
	r.Text = plainText(r.document())
	withoutWarnings := *r
	withoutWarnings.Gaps = nil
	document := withoutWarnings.document()
	document.Title = "Supervision " + plain.Quote(r.Name) // COMPLETE would contradict a verdict with gaps
	howToCheck := &document.Sections[len(document.Sections)-1]
	howToCheck.Title, howToCheck.Lines = "The other files", howToCheck.Lines[1:]
	r.Cover = document.Cover(&v)
}

func content(b []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(b)
		return err
	}
}

func (r *Report) findGaps() {
	c := r.check
	add := func(kind verdicts.GapKind, format string, args ...any) {
		text := fmt.Sprintf(format, args...)
		r.Gaps = append(r.Gaps, text)
		r.Limits = append(r.Limits, verdicts.Gap{Kind: kind, Text: text, Partial: true, Line: text})
	}
	const notInForce = "The supervision was not in force from %s to %s."
	coveredUntil := cmp.Or(c.asked.Since, r.From)
	for _, p := range r.periods {
		if began := c.timeOf(p.began); began > coveredUntil {
			add(verdicts.TimeNotCovered, notInForce, when(coveredUntil), when(began))
		}
		coveredUntil = c.timeOf(p.end)
		if p.closed == nil && len(p.population) > 0 {
			add(verdicts.Sampling, "Period %d is open until %s, so no sample of its %s is drawn yet.",
				p.Period, when(p.Ends), plain.Count(len(p.population), "message"))
		}
		early, late := p.spansOutsideSchedule()
		if early > after(0, closingGraceSeconds) {
			add(verdicts.Sampling, "People wrote in period %d for more than an hour before it was opened.", p.Period)
		}
		if p.closed != nil && late > after(0, closingGraceSeconds) {
			add(verdicts.Sampling, "People wrote in period %d for more than an hour after its end, %s.",
				p.Period, when(p.Ends))
		}
		if p.closed != nil && len(p.closed.Seed) == 0 {
			add(verdicts.Sampling, "Period %d was drawn without its seed, which the pool could not decrypt. "+
				"The last author may have influenced that sample.", p.Period)
		}
	}
	last := r.periods[len(r.periods)-1]
	switch until := min(c.asked.Until, c.asOf); {
	case last.closed != nil && last.closed.Final && until > coveredUntil:
		add(verdicts.TimeNotCovered, notInForce, when(coveredUntil), when(until))
	case c.asked.Until > r.To:
		add(verdicts.TimeNotCovered, "The report does not cover the time after %s.", when(r.To))
	}
	for _, warning := range r.pauseWarnings() {
		add(verdicts.NotCompared, "%s", warning)
	}
	for _, lost := range c.restores {
		r.Gaps = append(r.Gaps, LossWarning(lost.Since, lost.Until))
	}
	if n := len(r.erasedLines()); n > 0 {
		r.Limits = append(r.Limits, verdicts.Gap{Kind: verdicts.Erased,
			Text: fmt.Sprintf("Queued texts that were erased before their review: %d.", n)})
	}
}

// LossWarning returns the warning about a restore or a recovery.
func LossWarning(since, until event.Time) string {
	return fmt.Sprintf("The pool was restored or recovered. Any events from %s to %s are lost.",
		when(since), when(until))
}

// unsupervisedAuthors returns those with the most messages first.
func (r *Report) unsupervisedAuthors() []event.Principal {
	messages := r.vouched.Unsupervised
	return slices.SortedFunc(maps.Keys(messages), func(a, b event.Principal) int {
		return cmp.Or(cmp.Compare(messages[b], messages[a]), cmp.Compare(a, b))
	})
}

func count(items []*Item, matches func(*Item) bool) (n int) {
	for _, item := range items {
		if matches(item) {
			n++
		}
	}
	return n
}
