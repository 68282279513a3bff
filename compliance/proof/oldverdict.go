package proof

// This file and oldgaps.go have the verdict as the covers of releases 0.6 and 0.7 print it. Verifiers draw those covers
// again and compare their bytes, so nothing here may change. verdict.go has today's words.

import (
	"fmt"
	"slices"
	"strings"

	"parley/compliance/proof/contents"
	"parley/compliance/proof/internal/page"
	"parley/internal/export/culling"
	"parley/internal/export/verdict"
	"parley/internal/text/plain"
	"parley/log/event"
)

// oldCover has the words of an old cover about a genuine export or report.
type oldCover struct{ *Report }

func (r oldCover) verdict() verdict.Verdict {
	if r.Case != nil && r.Case.Page == page.Format5 {
		return r.verdict07()
	}
	return r.verdict06(r.gaps())
}

// verdict06 returns the verdict in the words of page.Format4.
func (r oldCover) verdict06(gaps gapList) verdict.Verdict {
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
		v.ConcludeInOldWords(genuine+records+" show that the information barrier held in its rooms, "+
			"but there is indirect access to review.", "")
	case r.Wall != nil:
		v.ConcludeInOldWords(genuine+records+" show that the information barrier held, "+
			"apart from any approved exceptions that it lists.", "")
	case r.Supervision != nil && !r.Supervision.Complete:
		v.Reject(genuine + "It shows that the supervisory review is not complete, and lists what is open.")
	case r.Supervision != nil:
		v.ConcludeInOldWords(genuine+records+" show that no sampled or flagged message still awaits its review.", "")
	default:
		v.ConcludeInOldWords("This export is genuine: nothing was added or changed since the server recorded it.",
			whole)
	}
	return v
}

func (r oldCover) coverage() sentences {
	period := fmt.Sprintf("From %s to %s.", verdict.Moment(r.From), verdict.Moment(r.To))
	var out sentences
	switch {
	case r.Wall != nil:
		return sentences{"The information barrier " + r.subject + ".", period}
	case r.Supervision != nil:
		return sentences{"The supervision " + r.subject + ".", period,
			fmt.Sprintf("Violations that its review has found, apart from reported messages: %d.",
				r.Supervision.violations)}
	default:
		out = sentences{fmt.Sprintf("An export of %s, in the format %s.",
			plain.Count(r.Said.Messages, "message"), r.Said.Adapter), r.casePeriod()}
	}
	for i, selected := range r.Said.Selected {
		only := "All people and rooms."
		if selected.Only != "" {
			only = guidAfterName.ReplaceAllString(selected.Only, `"`)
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
	}
	imported := 0
	for _, n := range r.Said.Imported {
		imported += n
	}
	out.count(imported, "Messages imported from another system, whose authors the server cannot confirm")
	out.addIf(len(r.Said.Unshown) > 0, r.unshown())
	return out
}

func (r oldCover) unshown() string { return "This format cannot show " + r.Said.Unshown.Events() + "." }

func (r oldCover) casePeriod() string {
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
func (r oldCover) vouchedFacts() (out sentences) {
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
	out.addIf(len(c.Groups) > 0, "Who was in the selected groups at the export. Former members are not included.")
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

func (r oldCover) details() sentences {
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
	}
	for _, rotation := range r.Rotations {
		out.addIf(rotation.RevokedFrom > 0, "The key "+verdict.Fingerprint(rotation.Old)+" was revoked. "+
			"A thief of that key could forge a proof, so check with the server's current key.")
	}
	name, id, _ := strings.Cut(r.signer, "+")
	return append(out, fmt.Sprintf("Signed by %s with the key %s, when its audit log had %d records.",
		name, id, r.Checkpoint.Size))
}

// verdict07 returns the verdict that also says which messages are not produced, who erased messages, and whether
// anything else is missing.
func (r oldCover) verdict07() verdict.Verdict {
	if r.Case == nil || r.Wall != nil || r.Supervision != nil {
		return r.verdict06(r.gaps())
	}
	gaps := r.withErasures(append(r.culledGaps(), r.gaps()...))
	for i := range gaps {
		if strings.HasPrefix(gaps[i].Text, oldSearchesBeyond) { // lawyers take "withheld content" for privilege
			gaps[i].Name = "omitted search words"
		}
	}
	v := r.verdict06(gaps)
	for i := range v.Selection {
		v.Selection[i] = r.clarified(v.Selection[i])
	}
	v.Summary = strings.Join(strings.Fields(v.Summary+" "+r.completeness(&v)+" "+r.Said.erasures.OldSummary()), " ")
	v.Selection = slices.Insert(v.Selection, 1, r.culledCoverage()...)
	var vouched sentences
	vouched.addIf(r.Said.Listed > 0, "That the listed messages lack the terms.")
	vouched.addIf(r.Said.WithheldMessages > 0, "Who received the withheld messages, and why they are withheld.")
	vouched.addIf(r.vouchesForErasures, "Who erased messages, when, and whether that was routine expiry.")
	v.Vouched = append(vouched, v.Vouched...)
	return v
}

// clarified returns a sentence about the selection, without what readers have misunderstood in its form of 0.6.
func (r oldCover) clarified(sentence string) string {
	if unshown := r.Said.Unshown; sentence == r.unshown() {
		out := sentences{sentence, "None of these is a message."}
		out.addIf(unshown["joined"]+unshown["parted"] > 0,
			"The kinds joined and parted mean that a device connected to a room or disconnected.")
		out.addIf(unshown["marked"] > 0, "The kind marked is a user's own marker, such as how far they had read.")
		return strings.Join(out, " ")
	}
	const inRooms = ", or received or read by them in rooms (%d)"
	rooms := 0
	for _, received := range r.Case.Received {
		if !slices.Contains(r.Case.Conversations, received.Room) {
			rooms++
		}
	}
	clause := ""
	if rooms > 0 {
		clause = fmt.Sprintf(inRooms, rooms)
	}
	return strings.Replace(sentence, fmt.Sprintf(inRooms, len(r.Case.Received)), clause, 1)
}

// completeness says that the gaps are all that is missing, if the proof shows that.
func (r oldCover) completeness(v *verdict.Verdict) string {
	switch {
	case !v.HasOnlyCountedGaps():
		return ""
	case len(r.Said.Unshown) > 0:
		return "Nothing else is missing, except records that this format cannot show."
	}
	return "Nothing else is missing from what was selected."
}

// withErasures adds the causes of erasures to some gaps, after the number of erased messages.
func (r oldCover) withErasures(gaps gapList) gapList {
	var more gapList
	more.listCount(verdict.Erased, r.Said.culledErased,
		"Listed or withheld messages whose texts were erased, so that nobody could search them")
	more.listCount(verdict.Erased, r.Said.culledMaybeErased,
		"Listed or withheld messages that may have been erased, so that nobody could search them")
	more = append(more, r.Said.erasures.OldGaps()...)
	isTotal := func(gap verdict.Gap) bool { return strings.HasPrefix(gap.Text, oldErasedMessages) }
	total := slices.IndexFunc(gaps, isTotal)
	if total < 0 {
		return append(gaps, more...)
	}
	return slices.Insert(gaps, total+1, more...)
}

func (r oldCover) culledGaps() (l gapList) {
	said, ofOthers := &r.Said, verdict.LeftOut
	if said.WithheldMessages > 0 {
		ofOthers = verdict.Withheld
	}
	if said.Listed > 0 {
		ofOthers = verdict.Listed
		l.list(verdict.Listed, fmt.Sprintf("Messages that are only listed, with author and time: %d (see %s). That "+
			"they lack the terms rests on the server's word alone.", said.Listed, culling.FileListed))
	}
	if said.WithheldMessages > 0 {
		l.list(verdict.Withheld, fmt.Sprintf("Messages that the sender withheld: %d (see %s). The proof cannot "+
			"show that the stated reasons are right.", said.WithheldMessages, culling.FilePrivilegeLog))
	}
	l.listCount(ofOthers, said.Sealed, "Topics, searches, uploads and other records whose content is left out, "+
		"because it could quote a listed or withheld message")
	return l
}

func (r oldCover) culledCoverage() (out sentences) {
	plan, said := r.Case.Culling, &r.Said
	if plan == nil {
		return nil
	}
	out = sentences{fmt.Sprintf("Selected messages: %d. Produced: %d. Only listed: %d. Withheld: %d.",
		said.Messages+said.Listed+said.WithheldMessages, said.Messages, said.Listed, said.WithheldMessages)}
	if plan.Terms != "" {
		out = append(out, "The terms: "+plain.Line(plan.Terms),
			fmt.Sprintf("According to the server, each hit is produced with its versions, its thread, and %s on "+
				"either side, within the selection, unless they are withheld. The sender can have added single "+
				"messages.", plain.Count(plan.Around, "message")),
			r.aboutFiles())
	}
	return out
}

func (r oldCover) aboutFiles() string {
	if !r.Case.Culling.SearchedFiles {
		return "The contents of attachments were not searched for the terms."
	}
	return fmt.Sprintf("According to the server, the contents of attachments were searched too. "+
		"Attachments that it had not wholly read, such as scans: %d.", r.Case.Culling.UnreadFiles)
}
