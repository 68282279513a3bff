package proof

// This file has what the verdict on an export says beyond that on other proofs.

import (
	"fmt"
	"slices"
	"strings"

	"parley/internal/export/culling"
	"parley/internal/export/forwarded"
	"parley/internal/export/verdict"
	"parley/internal/export/versions"
	"parley/internal/text/plain"
)

// exportVerdict returns the verdict that also says which messages are not produced, who erased messages, and whether
// anything else is missing.
func (r *Report) exportVerdict() verdict.Verdict {
	v := r.verdictWith(r.withErasures(append(r.culledGaps(), r.gaps()...)))
	v.Summary = strings.Join(strings.Fields(v.Summary+" "+r.completeness(&v)+" "+r.Said.erasures.Summary()), " ")
	v.Selection = slices.Insert(v.Selection, 1, r.culledCoverage()...)
	var vouched sentences
	if n := r.forwards.originals; n > 0 {
		v.Selection = append(v.Selection, fmt.Sprintf("Forwarded messages whose originals are in %s: %d.",
			forwarded.FileCSV, n))
		vouched = append(vouched, "That the originals of forwards have all their versions, and their names and files.")
		vouched.count(r.forwards.vouched, "Originals of forwards from before parley 0.3")
	}
	if r.withVersions > 0 {
		v.Selection = append(v.Selection, fmt.Sprintf("Messages with further versions or replacement texts in %s: %d.",
			versions.FileCSV, r.withVersions))
		vouched = append(vouched,
			"The replacement texts in "+versions.FileCSV+", and that no version is missing there.")
	}
	vouched.addIf(r.listsSearches, "The searches in "+FileSearches+".")
	vouched.addIf(r.Said.Listed > 0, "That the listed messages lack the terms.")
	vouched.addIf(r.Said.WithheldMessages > 0, "Who received the withheld messages, and why they are withheld.")
	vouched.addIf(r.Case.countUnselected() > 0, "The rows of "+culling.FilePrivilegeLog+" for originals of "+
		"forwards and further versions.")
	vouched.addIf(r.vouchesForErasures, "Who erased messages, when, and whether that was routine expiry.")
	v.Vouched = append(vouched, v.Vouched...)
	return v
}

// withoutDirectAsRooms returns the description of a selection that does not count direct conversations as rooms too.
func (r *Report) withoutDirectAsRooms(sentence string) string {
	if r.Case == nil {
		return sentence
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
func (r *Report) completeness(v *verdict.Verdict) string {
	switch {
	case !v.HasOnlyCountedGaps():
		return ""
	case len(r.Said.Unshown) > 0:
		return "Nothing else is missing, except records that this format cannot show."
	}
	return "Nothing else is missing from what was selected."
}

// withErasures adds the causes of erasures to some gaps, after the number of erased messages.
func (r *Report) withErasures(gaps gapList) gapList {
	var more gapList
	more.listCount(verdict.Erased, r.Said.culledErased,
		"Listed or withheld messages whose texts were erased, so that nobody could search them")
	more.listCount(verdict.Erased, r.Said.culledMaybeErased,
		"Listed or withheld messages that may have been erased, so that nobody could search them")
	more = append(more, r.Said.erasures.Gaps()...)
	total := slices.IndexFunc(gaps, func(gap verdict.Gap) bool { return strings.HasPrefix(gap.Text, erasedMessages) })
	if total < 0 {
		return append(gaps, more...)
	}
	return slices.Insert(gaps, total+1, more...)
}

func (r *Report) culledGaps() (l gapList) {
	said, ofOthers := &r.Said, verdict.LeftOut
	if said.WithheldMessages+r.Case.countUnselected() > 0 {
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
	l.listCount(verdict.Withheld, r.Case.countUnselected(), "Originals of forwards and further versions that the "+
		"sender withheld (see "+culling.FilePrivilegeLog+")")
	l.listCount(ofOthers, said.Sealed, "Topics, searches, uploads and other records whose content is left out, "+
		"because it could quote a listed or withheld message")
	return l
}

func (r *Report) culledCoverage() (out sentences) {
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
			plan.AboutFiles())
		out.addIf(r.Case.listsUnsearched() && plan.UnreadFiles > 0, "These are named in "+culling.FileUnsearched+".")
	}
	return out
}
