package proof

// This file and gaps.go turn a Report into its verdict. Covers print these words, so see package verdict before you
// change any.

import (
	"fmt"
	"regexp"
	"strings"

	"parley/compliance/proof/contents"
	"parley/internal/export/verdict"
	"parley/internal/text/plain"
	"parley/log/event"
)

// Verdict returns what the report means for its reader.
func (r *Report) Verdict() verdict.Verdict {
	v := r.coverVerdict()
	if r.Case != nil && r.Case.Page != "" && r.Case.Page != PageFormat4 {
		for i := range v.Gaps {
			if gap := &v.Gaps[i]; gap.IsLoss() {
				gap.Text += " The export's own cover page is from an older version, which did not look for this."
			}
		}
	}
	if !r.isGenuine() {
		v = verdict.Verdict{Key: r.signer}
		v.Reject("The files are not as the server signed them, or do not cover what was asked for. " +
			"Do not rely on them. Ask the sender for a new copy.")
	}
	if r.TooOld {
		v.Reject("A newer version of parley wrote this proof. That is no sign of an alteration. " +
			"Check it with a newer verifier.")
	}
	for _, finding := range r.Findings {
		v.Findings = append(v.Findings, finding.String())
	}
	if r.Followed && r.isGenuine() {
		v.Details = append(v.Details, "The key that you gave was replaced, and vouches for the one that signed.")
	}
	return v
}

// isGenuine reports whether nothing is wrong with the proof itself. A bad outcome of a report is one finding.
func (r *Report) isGenuine() bool {
	badOutcome := r.Wall != nil && !r.Wall.Held || r.Supervision != nil && !r.Supervision.Complete
	return len(r.Findings) == 0 || len(r.Findings) == 1 && badOutcome
}

// coverVerdict returns the verdict on a genuine proof, without what depends on how it was packed or checked.
func (r *Report) coverVerdict() verdict.Verdict {
	v := verdict.Verdict{Proof: r.kind(), Key: r.signer, Selection: r.coverage(), Gaps: r.gaps(),
		Vouched: r.vouchedFacts(), Details: r.details()}
	const genuine, whole = "This report is genuine. ", "Nothing is missing from what was selected."
	switch {
	case r.Wall != nil && !r.Wall.Held:
		v.Reject(genuine + "It shows that the information barrier did not hold, and lists the breaches.")
	case r.WallIndirect > 0:
		v.Conclude(genuine+"The records show that the information barrier held in its rooms, "+
			"but there is indirect access to review.", "")
	case r.Wall != nil:
		v.Conclude(genuine+"The records show that the information barrier held, "+
			"apart from any approved exceptions that it lists.", "")
	case r.Supervision != nil && !r.Supervision.Complete:
		v.Reject(genuine + "It shows that the supervisory review is not complete, and lists what is open.")
	case r.Supervision != nil:
		v.Conclude(genuine+"The records show that no sampled or flagged message still awaits its review.", "")
	case r.Case != nil:
		v.Conclude("This export is genuine: nothing was added or changed since the server recorded it.", whole)
	default:
		v.Conclude("This archive is genuine: nothing was added or changed since the server delivered it.", whole)
	}
	return v
}

func (r *Report) kind() verdict.ProofKind {
	switch {
	case r.Wall != nil:
		return verdict.Barrier
	case r.Supervision != nil:
		return verdict.Supervision
	case r.Selection != nil:
		return verdict.SelectedExport
	case r.Case != nil:
		return verdict.Export
	case r.Proofs > 0:
		return verdict.Bucket
	}
	return verdict.Archive
}

func (r *Report) isIndexed() bool { return r.Selection != nil && r.Selection.Indexed }

type sentences []string

func (s *sentences) addIf(applies bool, text string) {
	if applies {
		*s = append(*s, text)
	}
}

func (s *sentences) count(n int, what string) { s.addIf(n > 0, fmt.Sprintf("%s: %d.", what, n)) }

var (
	preciseTime   = regexp.MustCompile(`(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)\.\d{9}Z`)
	guidAfterName = regexp.MustCompile(`" \([0-9a-f-]{36}\)`)
)

func (r *Report) coverage() sentences {
	period := fmt.Sprintf("From %s to %s.", verdict.Moment(r.From), verdict.Moment(r.To))
	var out sentences
	switch {
	case r.Wall != nil:
		return sentences{"The information barrier " + r.subject + ".", period}
	case r.Supervision != nil:
		return sentences{"The supervision " + r.subject + ".", period}
	case r.Case != nil:
		out = sentences{fmt.Sprintf("An export of %s, in the format %s.",
			plain.Count(r.Said.Messages, "message"), r.Said.Adapter), r.casePeriod()}
	default:
		out = sentences{fmt.Sprintf("The archive %s, with %s.",
			plain.Quote(r.Feed), plain.Count(r.Files, "file")), period}
	}
	for i, selected := range r.Said.Selected {
		only := "All people and rooms."
		if selected.Only != "" {
			only = guidAfterName.ReplaceAllString(selected.Only, `"`)
			only = "Only " + preciseTime.ReplaceAllString(only, "$1 $2 UTC") + "."
		}
		if i > 0 {
			only = fmt.Sprintf("From record %d on: %s", selected.From, only)
		}
		out = append(out, only)
	}
	if c := r.Case; c != nil && len(c.People) > 0 {
		out.addIf(!c.WithConversations, "What others wrote to these people was not selected.")
		out.addIf(c.WithConversations && !c.WithRooms, "What others wrote in rooms was not selected.")
	}
	imported := 0
	for _, n := range r.Said.Imported {
		imported += n
	}
	out.count(imported, "Messages imported from another system, whose authors the server cannot confirm")
	out.addIf(len(r.Said.Unshown) > 0, "This format cannot show "+r.Said.Unshown.Events()+".")
	return out
}

func (r *Report) casePeriod() string {
	from, to := "the first record", "the export"
	if r.Case.Since != 0 {
		from = verdict.Moment(r.Case.Since)
	}
	var reached event.Time // a period can have been asked for before it was over
	if r.Selection == nil || r.isIndexed() {
		reached = max(r.To, r.After)
	}
	if until := earlierOf(r.Case.Until, reached); until != 0 {
		to = verdict.Moment(until)
	}
	return fmt.Sprintf("From %s to %s.", from, to)
}

// vouchedFacts lists what the verifier cannot work out from the events.
func (r *Report) vouchedFacts() (out sentences) {
	out.addIf(r.isIndexed() || r.shortWall || r.Supervision != nil,
		"That the server's index of its records is right. Whoever has the whole audit log can check that.")
	out.addIf(r.shortWall, "Who was connected when the period began, and who had used which room before.")
	out.addIf(r.Supervision != nil, "That all unsupervised authors, erasures, roles and data losses are listed.")
	out.addIf(r.Said.Addressed.Events > 0, "Who the recipients of the messages are, and their names and addresses.")
	c := r.Case
	if c == nil {
		return out
	}
	if x := r.Selection; x != nil {
		out = append(out, "The names of people and rooms, and which texts and files were erased.")
		out.addIf(!r.lossesUnstated, "That each known data loss in this period is listed.")
		out.addIf(len(c.Withheld) > 0, "How many messages are withheld.")
		out.addIf(r.Said.Addressed.Attached > 0, "Which files are attached.")
		out.count(x.Vouched+x.WithoutPath, "The content of records from, or next to, the time before parley 0.3")
	}
	out.addIf(c.WithRooms, "Which messages these people received. They need not have seen them.")
	out.addIf(len(c.Groups) > 0, "Who was in the selected groups at the export. Former members are not included.")
	out.addIf(len(c.Authors) > 0 || len(c.During) > 0 || r.Said.Adapter == contents.RSMF,
		"Which addresses belong to one person.")
	imported := r.Said.UnknownConversations + len(c.ImportedConversations) + len(c.ImportedDirect)
	out.addIf(imported > 0 || c.WithConversations && r.Selection != nil,
		"Which imported rooms were direct conversations, and whose.")
	out.addIf(c.ByPosting || r.isIndexed(), "That no more messages of this period were imported later.")
	out.count(len(c.Restored), "Which rooms were removed and created again")
	out.count(len(c.Hidden), "Which messages were hidden from users")
	out.count(r.Said.Unheld, "That no legal hold applied to erased messages")
	return out
}

func (r *Report) details() sentences {
	out := sentences{
		"No proof shows who sat at the keyboard, or that the right things were selected. " +
			"Compare the selection with your request.",
		"No proof alone shows that the server's owner never signed another history. " +
			"That needs a checkpoint that you kept from before, or the signature of a witness.",
	}
	out.count(r.Said.Addressed.FewerDirect, "Direct messages that are not addressed to every member")
	out.addIf(r.WallOmitsIndirect, "This older report does not look for indirect access or refused attempts.")
	if c := r.Case; c != nil {
		out = append(out, "Each correction and each withdrawal counts as a message.")
		out.addIf(r.isIndexed() && len(c.Rooms)+len(c.Withheld) > 0, "It can lack searches in several rooms at once.")
		out.addIf(r.Selection == nil, "The proof also reveals who did what and when in all other rooms, "+
			"and who their members are.")
		out.addIf(r.Selection == nil && r.Unsalted > 0, "Its records from before parley 0.3 reveal names and "+
			"topics, and confirm a guess at a message.")
	} else if r.Said.Compared {
		out = append(out, "The sender of an archive could omit records from outside its period: "+
			"earlier names and settings, or the later discovery of a rollback.")
	}
	for _, rotation := range r.Rotations {
		out.addIf(rotation.RevokedFrom > 0, "The key "+verdict.Fingerprint(rotation.Old)+" was revoked. "+
			"A thief of that key could forge a proof, so check with the server's current key.")
	}
	name, id, _ := strings.Cut(r.signer, "+")
	return append(out, fmt.Sprintf("Signed by %s with the key %s, when its audit log had %d records.",
		name, id, r.Checkpoint.Size))
}
