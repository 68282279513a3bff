package convert

import (
	"fmt"
	"maps"
	"slices"

	"parley/internal/export/exportformat"
)

// Found counts things of a kind where the source is read, before anything is decided about them. what is a noun in
// the singular. The conversion fails unless each of them is then passed to Imported or to LeftOut with the same noun.
//
// Expect calls it for messages, and the Writer counts those that it writes.
func (w *Writer) Found(what string, n int) { w.total(what).Source += n }

// Imported counts things of a kind that the file will have, changed or not.
func (w *Writer) Imported(what string, n int) { w.total(what).Imported += n }

func (r *report) total(what string) *exportformat.Total {
	if r.totals[what] == nil {
		r.totals[what] = &exportformat.Total{What: what}
	}
	return r.totals[what]
}

// checkedTotals returns the totals of the kinds that the source has, sorted, or an error if one does not add up.
func (r *report) checkedTotals() ([]exportformat.Total, error) {
	skipped := map[string]int{}
	for of, note := range r.counts {
		if of.leftOut {
			skipped[of.what] += note.Count
		}
	}
	all := []exportformat.Total{}
	for _, what := range slices.Sorted(maps.Keys(r.totals)) {
		t := *r.totals[what]
		t.Skipped = skipped[what]
		if t.Source != t.Imported+t.Skipped {
			return nil, fmt.Errorf("the totals do not add up: the source has %d of the kind %q, but %d were converted "+
				"and %d left out; this is a fault of the converter, so please report it",
				t.Source, what, t.Imported, t.Skipped)
		}
		if t.Source > 0 || what == exportformat.RowMessage {
			all = append(all, t)
		}
	}
	return all, nil
}
