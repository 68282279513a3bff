// Package handover tells the sender of a proof the verdict that its recipient will get. It runs the recipient's own
// check on the finished files, so the two cannot differ.
package handover

import (
	"errors"
	"fmt"
	"slices"

	"parley/internal/export/proofcheck"
	"parley/internal/export/verdict"
)

// Checked is what the sender learns about a proof.
type Checked struct {
	Verdict *verdict.Verdict `json:"verdict,omitempty" doc:"what the recipient's parley-verify will say"`
	Advice  []string         `json:"advice,omitempty" doc:"what the sender can do about it"`
	// Uncopied counts the shared files whose contents the settings leave out.
	Uncopied int `json:"-"`
}

// maxFindings keeps the verdict on a thoroughly damaged archive readable.
const maxFindings = 20

// Check checks a proof with the first of the pool's public keys that fits. An error means that there is no verdict.
func Check(in proofcheck.Input, keys []string) (Checked, error) {
	for _, key := range keys {
		outcome := proofcheck.Check(in, proofcheck.Options{Key: []byte(key)})
		if outcome.Report != nil && outcome.Report.OtherKey {
			continue
		}
		if outcome.Err != nil { // such as a failing disk, which says nothing about the proof
			return Checked{}, outcome.Err
		}
		v := &outcome.Verdict
		if more := len(v.Findings) - maxFindings; more > 0 {
			v.Findings = append(v.Findings[:maxFindings:maxFindings], fmt.Sprintf("parley-verify lists %d more", more))
		}
		checked := Checked{Verdict: v, Advice: adviceOn(v)}
		if outcome.Report != nil {
			checked.Uncopied = outcome.Report.Said.Shared.Without
		}
		if outcome.Report != nil && len(outcome.Report.Rotations) > 0 {
			checked.Advice = append(checked.Advice, adviceOnKeys)
		}
		return checked, nil
	}
	return Checked{}, errors.New("none of the pool's known keys has signed it")
}

const adviceOnLoss = "Tell the recipient about the possible loss. Your archives may still have the lost messages."

const adviceOnKeys = "The pool's key has changed. A recipient who checks with an earlier key sees that key's " +
	"fingerprint. `parley pool key list` and the console's page for exports show all fingerprints."

// remedies has the gaps about which a sender can do more than their own texts say.
var remedies = map[verdict.GapKind]string{
	verdict.Restore:  adviceOnLoss,
	verdict.Rollback: adviceOnLoss,
	verdict.Recovery: adviceOnLoss,
	verdict.DoubtedClock: "The recipient's `parley-verify --to` will refuse the doubtful times. If the clock is " +
		"right, let an administrator run `parley pool resume`, and export again. If the gap stays, choose a later end.",
}

func adviceOn(v *verdict.Verdict) (advice []string) {
	if v.Proof == verdict.Supervision && v.Result == verdict.NotProven {
		advice = append(advice, "If the report lists open items, have them reviewed, and make a new report.")
	}
	for _, gap := range v.Gaps {
		if remedy, ok := remedies[gap.Kind]; ok && !slices.Contains(advice, remedy) {
			advice = append(advice, remedy)
		}
	}
	return advice
}

// IsClean reports whether the proof is proven, and has no gaps.
func (c Checked) IsClean() bool {
	return c.Verdict != nil && c.Verdict.Result == verdict.Proven && len(c.Verdict.Gaps) == 0
}

// HasLoss reports whether the records of some time that the proof covers may be gone.
func (c Checked) HasLoss() bool {
	return c.Verdict != nil && slices.ContainsFunc(c.Verdict.Gaps, func(gap verdict.Gap) bool { return gap.IsLoss() })
}

// IsDamaged reports whether the files fail the check. A genuine report of a breach is not proven, but not damaged.
func (c Checked) IsDamaged() bool {
	return c.Verdict != nil && c.Verdict.Result == verdict.NotProven && c.Verdict.Proof == ""
}
