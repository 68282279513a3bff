package proof

// This file has what version 0.7 adds to the verdict on an export. Covers of page.Format5 print these words, and those
// of PageFormat4 do not.

import (
	"slices"
	"strings"

	"parley/internal/export/verdict"
)

// verdict07 returns the verdict that also says who erased messages, and whether anything else is missing.
func (r *Report) verdict07() verdict.Verdict {
	gaps := r.gaps()
	if r.Case == nil || r.Wall != nil || r.Supervision != nil {
		return r.verdict06(gaps)
	}
	erasures := &r.Said.erasures
	total := slices.IndexFunc(gaps, func(gap verdict.Gap) bool { return strings.HasPrefix(gap.Text, erasedMessages) })
	v := r.verdict06(slices.Insert(gaps, total+1, erasures.Gaps()...))
	v.Summary = strings.Join(strings.Fields(v.Summary+" "+r.completeness(&v)+" "+erasures.Summary()), " ")
	if r.vouchesForErasures {
		v.Vouched = append(v.Vouched, "Who erased messages, when, and whether that was routine expiry.")
	}
	return v
}

// completeness says that the gaps are all that is missing, if the proof shows that.
func (r *Report) completeness(v *verdict.Verdict) string {
	switch {
	case !v.HasOnlyCountedGaps():
		return ""
	case len(r.Said.Unshown) > 0:
		return "No other selected message is missing."
	}
	return "Nothing else is missing from what was selected."
}
