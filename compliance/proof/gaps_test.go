package proof

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"parley/internal/export/culling"
	"parley/internal/export/verdict"
	"parley/log/event"
)

const fingerprintWords = 6

func TestResultOfEachGap(t *testing.T) {
	lose := func(cause verdict.GapKind) func(*Report) {
		return func(r *Report) { r.noteLoss(verdict.Loss{Event: event.Offset(len(r.losses)), Cause: cause}) }
	}
	retire := func(first event.Offset) func(*Report) {
		return func(r *Report) { r.Retired.Last, r.First = 9, first }
	}
	const listed, partial = verdict.Proven, verdict.ProvenInPart
	counted := []verdict.GapKind{
		verdict.Erased, verdict.Withheld, verdict.Listed, verdict.MissingFiles, verdict.LeftOut,
	}
	untried, worst := verdict.GapKinds(), new(Report)
	worst.Said.erasures.Add(verdict.Erasure{At: 1, By: "ann"}, "desk", "Desk", 1)
	for _, c := range []struct {
		kind   verdict.GapKind
		result verdict.Result
		cause  func(*Report)
	}{
		{verdict.Restore, partial, lose(verdict.Restore)},
		{verdict.Rollback, partial, lose(verdict.Rollback)},
		{verdict.Recovery, partial, lose("a cause of a later version")},
		{verdict.LossUnknown, listed, func(r *Report) {
			r.lossesUnstated, r.Selection = true, &Selection{Indexed: true}
		}},
		{verdict.Restore, partial, func(r *Report) { r.looksRestored = true }},
		{verdict.TrialCopy, listed, func(r *Report) { r.trial = true }},
		{verdict.DoubtedClock, listed, func(r *Report) { r.SureUntil, r.To = 5, 6 }},
		{verdict.Erased, listed, func(r *Report) { r.Said.Erased = 1 }},
		{verdict.Erased, partial, func(r *Report) { r.Said.Lost = 1 }},
		{verdict.Retired, listed, retire(1)},
		{verdict.Retired, partial, retire(10)},
		{verdict.Retired, listed, retire(11)},
		{verdict.Retired, partial, func(r *Report) { r.Retired.Last, r.First, r.Proofs = 9, 11, 1 }},
		{verdict.Withheld, listed, func(r *Report) { r.Case = &Case{Withheld: []WithheldRoom{{}}} }},
		{verdict.Listed, listed, func(r *Report) {
			r.Case, r.Said.Listed = &Case{Culling: &culling.Plan{Terms: "falcon"}}, 1
		}},
		{verdict.MissingFiles, listed, func(r *Report) { r.Said.Shared.Removed = 1 }},
		{verdict.MissingFiles, partial, func(r *Report) { r.Said.Addressed.Missing = 1 }},
		{verdict.RefusedMail, partial, func(r *Report) { r.Refused = []Refused{{}} }},
		{verdict.NotCompared, partial, func(r *Report) { r.Said.Unread = 1 }},
		{verdict.MaybeNotAll, partial, func(r *Report) { r.Case, r.Selection = &Case{}, &Selection{} }},
		{verdict.LeftOut, listed, func(r *Report) { r.Case = &Case{Later: &CaseLater{Messages: 1}} }},
		{verdict.TimeNotCovered, partial, func(r *Report) {
			r.Wall, r.WallIndirect, r.WallNotInForce = &Wall{Held: true}, 1, []event.Period{{}}
		}},
		{verdict.Sampling, partial, func(r *Report) {
			r.Supervision = &SupervisionResult{Complete: true,
				limits: []verdict.Gap{{Kind: verdict.Sampling, Partial: true}}}
		}},
	} {
		r := &Report{Said: Said{Compared: true}}
		c.cause(r)
		v := r.Verdict()
		if len(v.Gaps) != 1 || !v.Has(c.kind) || v.Result != c.result || strings.Contains(v.Summary, "Nothing is") {
			t.Errorf("%s: want %s, got %+v", c.kind, c.result, v)
		}
		r.Case = cmp.Or(r.Case, &Case{})
		isCounted := c.result == listed && slices.Contains(counted, c.kind)
		if summary := r.Verdict().Summary; strings.Contains(summary, "Nothing else is missing") != isCounted {
			t.Errorf("%s, in an export: %s", c.kind, summary)
		}
		c.cause(worst)
		if summary := worst.Verdict().Summary; len(strings.Fields(summary))+fingerprintWords > 60 {
			t.Errorf("too long: %s", summary)
		}
		untried = slices.DeleteFunc(untried, func(kind verdict.GapKind) bool { return kind == c.kind })
	}
	if len(untried) > 0 {
		t.Errorf("add rows for %v", untried)
	}
}

func TestBucketHasTheGapsOfAllItsProofs(t *testing.T) {
	var bucket Report
	loss := []verdict.Loss{{Event: 7, Cause: verdict.Restore}}
	for _, next := range []*Report{{losses: loss}, {losses: loss, trial: true}, {}} {
		next.Said.Compared = true
		bucket.add(next)
	}
	if v := bucket.Verdict(); v.Proof != verdict.Bucket || len(v.Gaps) != 2 || v.Result != verdict.ProvenInPart {
		t.Errorf("%+v", v)
	}
}

func TestWhatASummarySays(t *testing.T) {
	for want, r := range map[string]*Report{
		"only a subfolder":               {Findings: []Finding{{fileCover, onlyPageDir}}},
		"The proof ends on 2 Jan 1970":   {To: exampleDay},
		"The remaining records show":     {Wall: &Wall{Held: true}, losses: []verdict.Loss{{}}},
		"limit the proof: erased texts.": {Said: Said{Lost: 1, excludedFiles: 1}},
	} {
		r.Said.Compared = true
		if got := r.Verdict().Summary; !strings.Contains(got, want) {
			t.Errorf("want %q in %q", want, got)
		}
	}
}
