package proof

// This file finds out whether the pool may have lost events of a proof's period, and whether it is a trial copy.

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"parley/internal/export/verdict"
	"parley/log/event"
)

// periodEnd returns the last time that a reader may take as covered. 0 is an open end.
func (r *Report) periodEnd() event.Time {
	if r.Case != nil {
		return r.Case.Until
	}
	return max(r.To, r.After-1)
}

// noteLoss adds a loss, unless the report has it.
func (r *Report) noteLoss(loss verdict.Loss) {
	if !slices.ContainsFunc(r.losses, func(known verdict.Loss) bool { return known.Event == loss.Event }) {
		r.losses = append(r.losses, loss)
	}
}

// findLosses sets the losses of a feed or a case, once its entries are read.
func (v *verifier) findLosses() {
	r := v.report
	if v.vouched != nil {
		r.losses, r.lossesUnstated = v.vouched.Losses, v.vouched.Losses == nil
	} else if c := r.Case; c != nil && !c.hasVerdictCover() { // release 0.5 gave no record from after the entries
		r.lossesUnstated = !v.listsLosses && c.Until != 0 && int64(v.proof.End) < v.proof.Size
	}
	for i := range v.before {
		e := &v.before[i]
		if e.Offset > v.proof.End && (e.Kind() == event.KindNodeStarted || e.Kind() == event.KindPoolRecovered) {
			v.losses.Follow(&e.Envelope)
		}
	}
	span := verdict.Span{First: r.First, Last: r.Last, Until: r.periodEnd(),
		WithLaterImports: r.Case != nil && r.Case.ByPosting}
	for _, loss := range v.losses.Losses {
		if loss.Noticed && v.vouched == nil && r.First > 1 && !loss.Touches(span) {
			loss.Since = 0 // the start on the old copy can precede the entries
		}
		if loss.Touches(span) {
			r.noteLoss(loss)
		}
	}
	if r.Case == nil { // nobody signs the context of a feed, so its sender could have left the records out
		for _, loss := range r.Checkpoint.Losses {
			if !loss.IsSuspected() && loss.Touches(span) {
				r.noteLoss(loss)
			}
		}
	}
	if r.lossesUnstated && v.indexed != nil && len(r.losses) == 0 {
		r.looksRestored = slices.ContainsFunc(r.Rotations, v.looksLikeRestore)
	}
}

// addDoubts adds the losses of the checkpoint that may reach into the period, although the log does not say so.
func (l *gapList) addDoubts(r *Report) {
	end := r.periodEnd()
	for _, loss := range r.Checkpoint.Losses {
		beginsLater := end != 0 && loss.Since > end
		isNamed := slices.ContainsFunc(r.losses, func(named verdict.Loss) bool { return named.Event == loss.Event })
		switch {
		case loss.IsSuspected() && !beginsLater:
			*l = append(*l, loss.SuspectedGap())
		case loss.Noticed && beginsLater && !isNamed:
			*l = append(*l, loss.EstimateGap())
		}
	}
}

// looksLikeRestore judges the only trace of a restore in a selection of release 0.5. A restore replaces the key in its
// second event, and nobody acts until a node has started.
func (v *verifier) looksLikeRestore(rotation Rotated) bool {
	const maxOpening = 64 // events from a restore to the first start, most of which pause feeds
	r, at := v.report, rotation.Offset
	if rotation.RevokedFrom != 0 || at <= r.First || at > r.Last+2 {
		return false
	}
	return at == r.Last+2 || slices.ContainsFunc(v.indexed.beforeStarts, func(quiet event.OffsetRange) bool {
		return quiet.First < at && at < quiet.Last && quiet.Last-at <= maxOpening
	})
}

// noteReportedLosses sets the losses of a barrier or a supervision. known has those that the pool states, or else those
// among the events. reported has the periods that the text of the report names, which count in any case.
func (r *Report) noteReportedLosses(known []verdict.Loss, reported []event.Period) {
	r.losses = r.lossesInPeriod(known)
	for _, period := range reported {
		isSame := func(loss verdict.Loss) bool { return loss.Until == period.Until || loss.Since == period.Since }
		if !slices.ContainsFunc(r.losses, isSame) {
			loss := verdict.Loss{Cause: verdict.Recovery, Since: period.Since, Until: period.Until}
			if i := slices.IndexFunc(known, isSame); i >= 0 {
				loss = known[i]
			}
			r.losses = append(r.losses, loss)
		}
	}
	slices.SortStableFunc(r.losses, func(a, b verdict.Loss) int { return cmp.Compare(a.Until, b.Until) })
}

func (r *Report) lossesInPeriod(all []verdict.Loss) []verdict.Loss {
	return slices.DeleteFunc(slices.Clone(all), func(l verdict.Loss) bool { return l.Until < r.From || l.Since > r.To })
}

// signsLosses ends the name in the signature line by which an export of release 0.6 or 0.7 says that it has the record
// of each loss in its period. Later exports have featureLosses instead.
const signsLosses = "/losses"

func lossesText(caseText []byte) []byte { return append([]byte("parley-losses-listed\n"), caseText...) }

func hasLossesSignature(checkpoint, caseText []byte, by note.Verifier) bool {
	return slices.ContainsFunc(signatures(checkpoint, signsLosses, by), func(signature string) bool {
		return isSignatureOf(signature, lossesText(caseText), by)
	})
}

// signsTrial ends the name in the signature line that marks a trial copy. Other programs ignore such a line.
const signsTrial = "/trial"

// TrialMark returns the line that a trial copy adds to the signatures of its checkpoints, and of the rotation to its
// key. Only that rotation leads from production's key to the copy's, so a sender cannot leave it out.
func TrialMark(by note.Signer) (string, error) {
	signature, err := by.Sign([]byte("parley-trial-copy\n"))
	if err != nil {
		return "", fmt.Errorf("cannot sign the mark of a trial copy: %w", err)
	}
	signature = append(binary.BigEndian.AppendUint32(nil, by.KeyHash()), signature...)
	return fmt.Sprintf("— %s%s %s\n", by.Name(), signsTrial, base64.StdEncoding.EncodeToString(signature)), nil
}

// noteSigner records who has signed the checkpoint. A damaged mark of a trial copy counts too.
func (r *Report) noteSigner(name string, keyHash uint32, checkpoint []byte) {
	mark := "— " + name + signsTrial + " "
	r.signer = keyName(name, keyHash)
	r.trial = bytes.Contains(checkpoint, []byte(mark)) ||
		slices.ContainsFunc(r.Rotations, func(x Rotated) bool { return strings.Contains(x.Signatures, mark) })
}
