package proof

// This file has the gaps that the covers of releases 0.6 and 0.7 print. Nothing here may change; see oldverdict.go.

import (
	"fmt"

	"parley/internal/export/verdict"
	"parley/internal/text/plain"
)

// gaps is the one list of what a proof of any kind lacks.
func (r oldCover) gaps() (l gapList) {
	if r.trial {
		l = append(l, verdict.OldTrialGap())
	}
	if r.Supervision != nil {
		l = append(l, r.Supervision.limits...)
	}
	r.addLosses(&l)
	for _, p := range r.WallNotInForce {
		l.limit(verdict.TimeNotCovered, fmt.Sprintf("The barrier was not in force from %s to %s.",
			verdict.Moment(p.Since), verdict.Moment(p.Until)), "")
	}
	if until := r.periodEnd(); r.SureUntil != 0 && (until == 0 || until >= r.SureUntil) {
		l = append(l, verdict.OldClockGap(r.SureUntil))
	}
	if r.Wall == nil && r.Supervision == nil {
		r.addUnchecked(&l)
		r.addUndelivered(&l)
		r.addOmitted(&l)
	}
	if r.Case != nil {
		r.addOmittedFromCase(&l)
	}
	return l
}

func (r oldCover) addLosses(l *gapList) {
	for _, loss := range r.losses {
		*l = append(*l, loss.OldGap())
	}
	if r.looksRestored {
		l.limit(verdict.Restore, "The server's key was replaced as in a restore from a backup, so messages "+
			"may be lost. Ask for a new export, which names any lost time.", "")
	} else if r.lossesUnstated && len(r.losses) == 0 && (r.Selection == nil || r.IsIndexed()) {
		l.list(verdict.LossUnknown, "This form of export does not say whether the server lost data in its period. "+
			"If that matters, ask for a zip file from parley 0.6 or later.")
	}
}

// addUnchecked adds what the verifier had no means to check.
func (r oldCover) addUnchecked(l *gapList) {
	said := &r.Said
	if r.Selection != nil && !r.IsIndexed() {
		l.limit(verdict.MaybeNotAll, "This kind of export proves what it contains, but not that this is all. "+
			"Messages could have been left out.", "")
	}
	if !said.Compared {
		l.limit(verdict.NotCompared, "This older kind of proof cannot show that the files contain every message.", "")
	}
	if said.Unread > 0 {
		why := said.UnreadWhy
		if said.Unsigned {
			why = "according to proof.json, which nobody has signed, " + why
		}
		l.limit(verdict.NotCompared,
			fmt.Sprintf("Deliveries whose contents could not be compared with the records: %d (%s).", said.Unread, why),
			"")
	}
	const text = " that are in the archive, but were later erased on the server, so their wording cannot be checked"
	limitOldCount(l, verdict.Erased, said.Lost, "Messages"+text)
	limitOldCount(l, verdict.Erased, said.LostOthers, "Topics, searches and other texts"+text)
}

// addUndelivered adds what should be in the files, and is not.
func (r oldCover) addUndelivered(l *gapList) {
	said := &r.Said
	limitOldCount(l, verdict.LeftOut, said.Omitted, "Imported messages that an earlier version did not archive")
	limitOldCount(l, verdict.MissingFiles, said.Shared.Filtered, "Attachments that the archive's filter left out")
	limitOldCount(l, verdict.MissingFiles, said.Shared.Unselected, "Attachments that this older kind of export lacks")
	limitOldCount(l, verdict.MissingFiles, said.Addressed.Missing, "Attachments that the server no longer had")
	limitOldCount(l, verdict.RefusedMail, len(r.Refused),
		"Mails that the archive lacks, because its server refused them")
}

const oldErasedMessages = "Messages whose texts were erased, so that only author and time remain"

// addOmitted adds what the files lack for a reason that the proof shows.
func (r oldCover) addOmitted(l *gapList) {
	said := &r.Said
	l.listCount(verdict.Erased, said.Erased, oldErasedMessages)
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

const oldSearchesBeyond = "Searches whose words are withheld because they covered other rooms"

func (r oldCover) addOmittedFromCase(l *gapList) {
	c, said := r.Case, &r.Said
	for _, withheld := range c.Withheld {
		l.list(verdict.Withheld, fmt.Sprintf("The sender withheld a room with %s, and the proof does not say why "+
			"(room %s).", plain.Count(withheld.Messages, "message"), withheld.Room))
	}
	l.listCount(verdict.Withheld, said.WithheldOutside, "Other records withheld because they can quote such a room")
	l.listCount(verdict.Withheld, said.Withheld, oldSearchesBeyond)
	if c.Later != nil {
		l.listCount(verdict.LeftOut, c.Later.Messages,
			"Messages of this period omitted because they were imported later")
	}
	if c.Newer != nil {
		l.listCount(verdict.LeftOut, c.Newer.Messages, "Messages whose later correction or withdrawal is not included")
	}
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

// limitOldCount is limitCount without the clause for programs, which no cover prints.
func limitOldCount(l *gapList, kind verdict.GapKind, n int, what string) {
	if n > 0 {
		l.limit(kind, fmt.Sprintf("%s: %d.", what, n), "")
	}
}
