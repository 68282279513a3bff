package proof

// This file, verdictexport.go and gaps.go turn a Report into its verdict. New covers print these words under the
// pool's signature, so any sentence can be improved without a new feature.

import (
	"fmt"
	"regexp"
	"strings"

	"parley/compliance/proof/contents"
	"parley/compliance/proof/internal/page"
	"parley/internal/export/verdict"
	"parley/internal/text/plain"
	"parley/log/event"
)

// Verdict returns what the report means for its reader.
func (r *Report) Verdict() verdict.Verdict {
	if r.TooOld || !r.isGenuine() {
		return r.rejection()
	}
	v := r.genuineVerdict()
	if r.hasSignedCover {
		v.Vouched = append(v.Vouched, "The text of the cover page. Only its result was compared with this verdict.")
	}
	old := oldCover{r}
	if r.Case != nil && r.Case.Page == page.Format4 && old.verdict07().Summary != old.verdict().Summary {
		v.Details = append(v.Details, "The export's own cover page has the form of parley 0.6. It does not say who "+
			"erased messages, or whether anything else is missing.")
	}
	for _, badOutcome := range r.Findings {
		v.Findings = append(v.Findings, badOutcome.What)
	}
	if r.Case != nil && r.Case.Page != "" && !r.Case.hasVerdictCover() {
		for i := range v.Gaps {
			if gap := &v.Gaps[i]; gap.IsLoss() {
				gap.Text += " The export's own cover page is from an older version, which did not look for this."
			}
		}
	}
	if r.Followed {
		v.Selection = append(v.Selection, "The key that you gave was replaced, and vouches for the one that signed. "+
			"The fingerprint is that of your key.")
	}
	if r.viaRevokedKey && v.Result != verdict.NotProven {
		v.Summary = v.Result.Title() + ". But this check relies on a revoked key, and a thief of that key could have " +
			"forged the proof. Get the server's current key from the organisation, and check again."
	}
	return v
}

// rejection returns the verdict on a proof that is not genuine.
func (r *Report) rejection() verdict.Verdict {
	v := verdict.Verdict{Key: r.signer}
	switch {
	case r.TooOld:
		v.Reject("This proof says that a newer version of parley wrote it, so it could not be checked. " +
			"Do not rely on it until a newer verifier has checked it.")
	case len(r.Findings) == 1 && r.Findings[0].What == onlyPageDir:
		v.Reject("This is only a subfolder of an export. Check the zip file, or the folder that contains this one.")
	default:
		v.Reject("The files are not as the server signed them. Do not rely on them. Ask the sender for a new copy.")
	}
	for _, finding := range r.Findings {
		v.Findings = append(v.Findings, finding.String())
	}
	return v
}

// isGenuine reports whether nothing is wrong with the proof itself. A bad outcome of a report is one finding.
func (r *Report) isGenuine() bool {
	badOutcome := r.Wall != nil && !r.Wall.Held || r.Supervision != nil && !r.Supervision.Complete
	return len(r.Findings) == 0 || len(r.Findings) == 1 && badOutcome
}

// genuineVerdict returns the verdict on a genuine proof, without what depends on how it was packed or checked.
func (r *Report) genuineVerdict() verdict.Verdict {
	if r.Case != nil && r.Wall == nil && r.Supervision == nil {
		return r.exportVerdict()
	}
	return r.verdictWith(r.gaps())
}

// verdictWith returns what the verdicts on all kinds of proof have in common.
func (r *Report) verdictWith(gaps gapList) verdict.Verdict {
	v := verdict.Verdict{Proof: r.kind(), Key: r.signer, Selection: r.coverage(), Gaps: gaps,
		Vouched: r.vouchedFacts(), Details: r.details()}
	const genuine = "This report is genuine. "
	records := "The records"
	if len(r.losses) > 0 {
		records = "The remaining records"
	}
	whole := "Nothing is missing from what was selected."
	if len(r.Said.Unshown) > 0 {
		whole = "No selected message is missing."
	}
	switch {
	case r.Wall != nil && !r.Wall.Held:
		v.Reject(genuine + "It shows that the information barrier did not hold, and lists the breaches.")
	case r.WallIndirect > 0:
		v.Conclude(genuine+records+" show that the information barrier held in its rooms, "+
			"but there is indirect access to review.", "")
	case r.Wall != nil:
		v.Conclude(genuine+records+" show that the information barrier held, "+
			"apart from any approved exceptions that it lists.", "")
	case r.Supervision != nil && !r.Supervision.Complete:
		v.Reject(genuine + "It shows that the supervisory review is not complete, and lists what is open.")
	case r.Supervision != nil:
		v.Conclude(genuine+records+" show that no sampled or flagged message still awaits its review.", "")
	case r.Case != nil:
		v.Conclude("This export is genuine: nothing was added or changed since the server recorded it.", whole)
	case r.Said.Adapter == mailAdapter:
		v.Conclude("These mails are genuine: nothing was added or changed since the server sent them. "+
			"The check cannot show what the mail archive has stored.",
			whole+" The proof ends on "+verdict.Moment(r.To)+".")
	default:
		v.Conclude("This archive is genuine: nothing was added or changed since the server delivered it.",
			whole+" The proof ends on "+verdict.Moment(r.To)+".")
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
		return sentences{"The supervision " + r.subject + ".", period,
			fmt.Sprintf("Violations that its review has found, apart from reported messages: %d.",
				r.Supervision.violations)}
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
			only = guidAfterName.ReplaceAllString(r.withoutDirectAsRooms(selected.Only), `"`)
			if strings.HasPrefix(only, "by ") {
				only = "what was written or done " + only
			}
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
	out.addIf(r.Case != nil && r.Case.WithoutMatches, "Policy matches were not selected, whether or not there "+
		"are any. Nor were content policies, blocked texts, verdicts, and the records that can name "+
		"them: administrators' reads, refusals, reasons, approvals and legal holds, and group claims at sign-ins.")
	if c := r.Case; c != nil {
		out.addIf(len(c.OmittedKinds) > 0, "The export leaves out some records other than messages, such as users' "+
			"settings, because they can reveal other rooms, withheld texts, legal holds or supervision. "+
			"The field omitted_kinds in proof.json names their kinds.")
		out.count(len(c.SealedPurges), "Erasures for which the export does not say why they spared some messages")
		out = append(out, r.narrowingSentences()...)
	}
	imported := 0
	for _, n := range r.Said.Imported {
		imported += n
	}
	out.count(imported, "Messages imported from another system, whose authors the server cannot confirm")
	out.addIf(len(r.Said.Unshown) > 0, r.unshown())
	return out
}

func (r *Report) unshown() string {
	unshown := r.Said.Unshown
	out := sentences{"This format cannot show " + unshown.Events() + ".", "None of these is a message."}
	out.addIf(unshown["joined"]+unshown["parted"] > 0,
		"The kinds joined and parted mean that a device connected to a room or disconnected.")
	out.addIf(unshown["marked"] > 0, "The kind marked is a user's own marker, such as how far they had read.")
	return strings.Join(out, " ")
}

func (r *Report) casePeriod() string {
	from, to := "the first record", "the export"
	if r.Case.Since != 0 {
		from = verdict.Moment(r.Case.Since)
	}
	var reached event.Time // a period can have been asked for before it was over
	if r.Selection == nil || r.IsIndexed() {
		reached = max(r.To, r.After)
	}
	if until := earlierOf(r.Case.Until, reached); until != 0 {
		to = verdict.Moment(until)
	}
	return fmt.Sprintf("From %s to %s.", from, to)
}

// vouchedFacts lists what the verifier cannot work out from the events.
func (r *Report) vouchedFacts() (out sentences) {
	out.addIf(r.IsIndexed() || r.shortWall || r.Supervision != nil,
		"That the server's index of its records is right. Whoever has the whole audit log can check that.")
	out.addIf(r.shortWall, "Who was connected when the period began, and who had used which room before.")
	out.addIf(r.Supervision != nil, "That all unsupervised authors, erasures, roles and data losses are listed.")
	out.addIf(r.Supervision != nil && r.Supervision.queuesFiles, "Which messages have a file.")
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
		old := x.Vouched + x.WithoutPath
		out.addIf(old > 0, "The content of "+plain.Count(old, "old record")+
			". A full proof would reveal other records, which a version before parley 0.3 stored.")
	}
	out.addIf(c.WithRooms, "Which messages these people received. They need not have seen them.")
	out.addIf(len(c.Mentioned) > 0, "The names of the people whom messages mention.")
	out.addIf(len(c.Guests) > 0, "Which guests could read the messages.")
	if r.hasGroupsOfPeriod {
		out = append(out, "Who was in the selected groups during the period.")
	} else if len(c.Groups) > 0 {
		out = append(out, "Who was in the selected groups at the export. Former members are not included.")
	}
	out.addIf(len(c.Authors) > 0 || len(c.During) > 0 || r.Said.Adapter == contents.RSMF,
		"Which addresses belong to one person.")
	imported := r.Said.UnknownConversations + len(c.ImportedConversations) + len(c.ImportedDirect)
	out.addIf(imported > 0 || c.WithConversations && r.Selection != nil,
		"Which imported rooms were direct conversations, and whose.")
	out.addIf(c.ByPosting || r.IsIndexed(), "That no more messages of this period were imported later.")
	out.addIf(len(c.Restored) > 0, "That "+plain.Count(len(c.Restored), "room")+" had been removed and created again.")
	out.addIf(len(c.Hidden) > 0, "That users could no longer see "+plain.Count(len(c.Hidden), "message")+
		" of this export.")
	out.addIf(r.Said.Unheld > 0, "That no legal hold applied to "+plain.Count(r.Said.Unheld, "erased message")+".")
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
		out.addIf(r.IsIndexed() && len(c.Rooms)+len(c.Withheld) > 0,
			"If somebody searched several rooms at once, this export may lack the record of that search.")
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
