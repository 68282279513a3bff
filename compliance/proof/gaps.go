package proof

import (
	"fmt"

	"parley/compliance/proof/internal/review"
	"parley/internal/export/forwarded"
	"parley/internal/export/verdict"
	"parley/internal/text/plain"
)

type gapList []verdict.Gap

// list adds a gap that leaves the result as it is.
func (l *gapList) list(kind verdict.GapKind, text string) {
	*l = append(*l, verdict.Gap{Kind: kind, Text: text})
}

// limit adds a gap that makes the result "proven in part". line is verdict.Gap.Line.
func (l *gapList) limit(kind verdict.GapKind, text, line string) {
	*l = append(*l, verdict.Gap{Kind: kind, Text: text, Partial: true, Line: line})
}

// listCount is list for n things, unless there are none.
func (l *gapList) listCount(kind verdict.GapKind, n int, what string) {
	if n > 0 {
		l.list(kind, fmt.Sprintf("%s: %d.", what, n))
	}
}

// limitCount is limit for n things, unless there are none. line has a %d for n.
func (l *gapList) limitCount(kind verdict.GapKind, n int, what, line string) {
	if n > 0 {
		l.limit(kind, fmt.Sprintf("%s: %d.", what, n), fmt.Sprintf(line, n))
	}
}

// gaps is the one list of what a proof of any kind lacks.
func (r *Report) gaps() (l gapList) {
	if r.trial {
		l = append(l, verdict.TrialGap())
	}
	if r.Supervision != nil {
		l = append(l, r.Supervision.limits...)
	}
	l.addLosses(r)
	l.addDoubts(r)
	for _, p := range r.WallNotInForce {
		l.limit(verdict.TimeNotCovered,
			fmt.Sprintf("The barrier was not in force from %s to %s.",
				verdict.Moment(p.Since), verdict.Moment(p.Until)),
			fmt.Sprintf("the barrier was not in force from %s to %s, which is a part of the requested period",
				p.Since, p.Until))
	}
	if until := r.periodEnd(); r.SureUntil != 0 && (until == 0 || until >= r.SureUntil) {
		l = append(l, verdict.ClockGap(r.SureUntil))
	}
	if r.Wall == nil && r.Supervision == nil {
		l.addUnchecked(r)
		l.addUndelivered(r)
		l.addRetired(r)
		l.addOmitted(r)
	}
	if r.Case != nil {
		l.addOmittedFromCase(r)
	}
	return l
}

func (l *gapList) addLosses(r *Report) {
	for _, loss := range r.losses {
		gap := loss.Gap()
		if r.Supervision != nil && loss.Since != 0 {
			gap.Line = review.LossWarning(loss.Since, loss.Until)
		}
		*l = append(*l, gap)
	}
	if r.looksRestored {
		l.limit(verdict.Restore, "The server's key was replaced as in a restore from a backup, so messages "+
			"may be lost. Ask for a new export, which names any lost time.",
			"the key was replaced as in a restore, so events of this time may be lost")
	} else if r.lossesUnstated && len(r.losses) == 0 && (r.Selection == nil || r.IsIndexed()) {
		l.list(verdict.LossUnknown, "This form of export does not say whether the server lost data in its period. "+
			"If that matters, ask for a zip file from parley 0.6 or later.")
	}
}

// addUnchecked adds what the verifier had no means to check.
func (l *gapList) addUnchecked(r *Report) {
	said := &r.Said
	if r.Selection != nil && !r.IsIndexed() {
		l.limit(verdict.MaybeNotAll, "This kind of export proves what it contains, but not that this is all. "+
			"Messages could have been left out.",
			"it has only the selected events, so it proves what it has, and not that this is all")
	}
	if !said.Compared {
		l.limit(verdict.NotCompared, "This older kind of proof cannot show that the files contain every message.",
			"the contents of the files were not compared with the log: this proof has the first format, without texts")
	}
	if said.Unread > 0 {
		why := said.UnreadWhy
		if said.Unsigned {
			why = "according to proof.json, which nobody has signed, " + why
		}
		l.limit(verdict.NotCompared,
			fmt.Sprintf("Deliveries whose contents could not be compared with the records: %d (%s).", said.Unread, why),
			fmt.Sprintf("the contents of %d deliveries were not compared with the log: %s", said.Unread, why))
	}
	l.addUnreplayed(r)
	const text = " that are in the archive, but were later erased on the server, so their wording cannot be checked"
	const line = " were erased from the log after the delivery, so nothing is left to compare those in the files with"
	l.limitCount(verdict.Erased, said.Lost, "Messages"+text, "the texts of %d messages"+line)
	l.limitCount(verdict.Erased, said.LostOthers, "Topics, searches and other texts"+text,
		"the texts of %d events that are no messages, such as topics and searches,"+line)
}

// addUndelivered adds what should be in the files, and is not.
func (l *gapList) addUndelivered(r *Report) {
	said := &r.Said
	l.limitCount(verdict.LeftOut, said.Omitted, "Imported messages that an earlier version did not archive",
		"%d imported messages are missing, which earlier versions did not archive")
	l.limitCount(verdict.MissingFiles, said.Shared.Filtered, "Attachments that the archive's filter left out",
		"the archive lacks the contents of %d files that messages link to: "+
			"the feed has files=true, but its kinds leave out file_uploaded")
	l.limitCount(verdict.MissingFiles, said.Shared.Unselected, "Attachments that this older kind of export lacks",
		"it lacks the contents of %d files that its messages link to: "+
			"before format 0.3 an export has only those whose uploads it selects")
	l.limitCount(verdict.MissingFiles, said.Addressed.Missing, "Attachments that the server no longer had",
		"it lacks %d attachments, whose contents the pool did not have")
	l.limitCount(verdict.RefusedMail, len(r.Refused), "Mails that the archive lacks, because its server refused them",
		"the archive lacks %d mails, which its server refused for good")
}

// addRetired limits the result unless the proof still has all retired deliveries, or is of a later time.
func (l *gapList) addRetired(r *Report) {
	x := r.Retired
	if x.Last == 0 {
		return
	}
	text := fmt.Sprintf("The files delivered until %s are retired: %s allowed their deletion on %s.",
		verdict.Moment(x.Until), x.By.Address(), verdict.Moment(x.At))
	switch {
	case r.First == 1:
		l.list(verdict.Retired, text+" This proof still contains all files of its period.")
	case r.First > x.Last+1 && r.Proofs == 0: // nobody chooses a period for the copy of a bucket
		l.list(verdict.Retired, text+" This proof is of a later period.")
	default:
		l.limit(verdict.Retired, text+" This proof lacks what was recorded before "+verdict.Moment(r.From)+".",
			fmt.Sprintf("it lacks the retired deliveries before event %d", r.First))
	}
}

const erasedMessages = "Messages whose texts were erased, so that only author and time remain"

// addOmitted adds what the files lack for a reason that the proof shows.
func (l *gapList) addOmitted(r *Report) {
	said := &r.Said
	l.listCount(verdict.Erased, said.Erased, erasedMessages)
	l.listCount(verdict.Erased, said.ErasedOthers, "Topics, searches and other texts that were erased")
	l.listCount(verdict.MissingFiles, said.excludedFiles, "Attachments whose contents the sender did not include")
	l.listCount(verdict.MissingFiles, max(said.Shared.Removed, said.Addressed.Removed),
		"Attachments that are missing because they were deleted on the server")
	foreign := max(said.Shared.Foreign, said.Addressed.Foreign)
	if r.Case != nil {
		foreign = max(foreign, r.Case.FilesElsewhere)
	}
	l.listCount(verdict.MissingFiles, foreign, "Linked files that are missing because they belong to other rooms")
	l.listCount(verdict.LeftOut, said.LeftOut.Moved,
		"Messages that are omitted because their rooms were in another category then")
	if len(said.Lacks) > 0 {
		l.list(verdict.LeftOut, fmt.Sprintf("The format of the files cannot contain: %s.", said.Lacks))
	}
}

func (l *gapList) addOmittedFromCase(r *Report) {
	c, said := r.Case, &r.Said
	for _, withheld := range c.Withheld {
		l.list(verdict.Withheld, fmt.Sprintf("The sender withheld a room with %s, and the proof does not say why "+
			"(room %s).", plain.Count(withheld.Messages, "message"), withheld.Room))
	}
	l.listCount(verdict.Withheld, said.WithheldOutside, "Other records withheld because they can quote such a room")
	if said.Withheld > 0 { // lawyers take "withheld content" for privilege
		*l = append(*l, verdict.Gap{Kind: verdict.Withheld, Name: "omitted search words",
			Text: fmt.Sprintf("Searches whose words are withheld because they covered other rooms: %d.",
				said.Withheld)})
	}
	if c.Later != nil {
		l.listCount(verdict.LeftOut, c.Later.Messages,
			"Messages of this period omitted because they were imported later")
	}
	if c.Newer != nil {
		l.listCount(verdict.LeftOut, c.Newer.Messages, "Messages whose later correction or withdrawal is not included")
	}
	l.listCount(verdict.LeftOut, r.forwards.leftOut, "Linked messages that are left out, as "+forwarded.FileCSV+" says")
	l.listCount(verdict.LeftOut, said.Earlier,
		"Corrections whose originals are older than this period, and not included")
	for _, owner := range c.EarlierOwners {
		l.list(verdict.LeftOut, "An earlier owner of "+plain.Quote(owner.Had)+" is not included.")
	}
	mayBeEarlierForm := !c.hasVerdictCover() || r.trial || len(r.losses) > 0 // 0.6 and 0.7 gave these that cover
	if mayBeEarlierForm && !c.WithRooms && len(c.ImportedConversations) == 0 {
		l.listCount(verdict.LeftOut, said.UnlistedImports,
			"Imported rooms that may be direct conversations, where messages to these people may be missing")
	}
}
