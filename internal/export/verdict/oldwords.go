package verdict

// This file has the words that the covers of releases 0.6 and 0.7 print. Verifiers draw those covers again and compare
// their bytes, so nothing here may change. The other files have today's words, which are free to change.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/internal/text/plain"
	"parley/log/event"
)

// oldGapNames has each kind, with the words for it in a summary.
var oldGapNames = map[GapKind]string{
	Restore:        "possible loss in a restore",
	Rollback:       "possible loss in a rollback",
	Recovery:       "possible loss after disk failures",
	LossUnknown:    "data loss not ruled out",
	TrialCopy:      "not from the real server",
	DoubtedClock:   "a doubtful clock",
	Erased:         "erased texts",
	Retired:        "older files released for deletion",
	Withheld:       "withheld content",
	Listed:         "messages that are only listed",
	MissingFiles:   "missing attachments",
	RefusedMail:    "undelivered mails",
	NotCompared:    "unchecked contents",
	MaybeNotAll:    "no proof of completeness",
	LeftOut:        "omitted content",
	TimeNotCovered: "time not covered",
	Sampling:       "limits of the sample",
}

// OldTrialGap returns the gap of every proof from a trial copy.
func OldTrialGap() Gap {
	return Gap{Kind: TrialCopy, Text: "This comes from a trial copy of the server, which was made from a backup " +
		"for tests. It can contain test data, and lacks what the real server recorded after that backup. " +
		"Ask for a proof from the real server."}
}

// OldClockGap returns the gap of a proof whose times are doubtful from some time on.
func OldClockGap(sureUntil event.Time) Gap {
	return Gap{Kind: DoubtedClock, Text: "The server was switched off for a long time, or its clock was ahead. " +
		"So records from " + Moment(sureUntil) + " on can have wrong times, or be missing from this proof. " +
		"If that time matters, ask for a new proof that reaches to the present."}
}

// ConcludeInOldWords is Conclude for an old cover.
func (v *Verdict) ConcludeInOldWords(shown, whole string) {
	const maxNamed = 3
	slices.SortStableFunc(v.Gaps, func(a, b Gap) int { return a.rank() - b.rank() })
	v.Result = Proven
	var names []string
	for _, gap := range v.Gaps {
		if gap.Partial {
			v.Result = ProvenInPart
		} else if v.Result == ProvenInPart { // the remaining gaps do not limit the proof
			break
		}
		if name := cmp.Or(gap.Name, oldGapNames[gap.Kind], string(gap.Kind)); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) > maxNamed {
		names = append(names[:maxNamed], "and more")
	}
	reservation := whole
	switch listed := strings.Join(names, "; ") + "."; {
	case v.Result == ProvenInPart:
		reservation = "But these gaps limit the proof: " + listed
	case len(names) > 0:
		reservation = "Note these gaps: " + listed
	}
	v.Summary = strings.TrimSpace(v.Result.Title() + ". " + shown + " " + reservation)
}

// OldGap returns the loss as a gap.
func (l Loss) OldGap() Gap {
	kind, cause := Recovery, "was recovered after it had lost data"
	switch l.Cause {
	case Restore:
		kind, cause = Restore, "was restored from a backup"
	case Rollback:
		kind, cause = Rollback, "was rolled back to an older copy of its data"
	default:
	}
	since := "an unknown time"
	if l.Since != 0 {
		since = Moment(l.Since)
	}
	earlier := ""
	if l.Noticed {
		cause += ", or a copy of it ran at the same time"
		if l.Since != 0 {
			earlier = ", and possibly earlier ones"
		}
	}
	return Gap{Kind: kind, Partial: true,
		Text: fmt.Sprintf("The server %s. Messages and other records from %s to %s may be lost%s. "+
			"The proof cannot show how many.", cause, since, Moment(l.Until), earlier)}
}

// oldSorted returns the ordered erasures and the routine ones, each with the latest first.
func (all *Erasures) oldSorted() (ordered, routine []*erasureGroup) {
	for _, group := range slices.SortedFunc(maps.Values(all.groups), func(a, b *erasureGroup) int {
		return cmp.Or(cmp.Compare(b.erased.Until, a.erased.Until), cmp.Compare(a.oldSentence(), b.oldSentence()))
	}) {
		if group.retentionDays > 0 {
			routine = append(routine, group)
		} else {
			ordered = append(ordered, group)
		}
	}
	return ordered, routine
}

// OldGaps says who erased what and when. What somebody ordered comes first.
func (all *Erasures) OldGaps() (gaps []Gap) {
	const maxOrdered = 20
	add := func(text string) { gaps = append(gaps, Gap{Kind: Erased, Text: text}) }
	ordered, routine := all.oldSorted()
	listed := len(ordered)
	if listed > maxOrdered+1 {
		listed = maxOrdered
	}
	for _, group := range ordered[:listed] {
		add(group.oldSentence())
	}
	if earlier := ordered[listed:]; len(earlier) > 0 {
		add(oldEarlierErasures(earlier))
	}
	for _, group := range routine {
		add(group.oldSentence())
	}
	if all.unknown > 0 {
		add(fmt.Sprintf("This export does not say who erased %s, or when. If that matters, ask for a new export "+
			"from parley 0.7 or later.", plain.Count(all.unknown, "message")))
	}
	return gaps
}

// OldSummary says in one sentence whether the erasures were routine. It is empty if no message was erased, or
// if that depends on a possible erasure.
func (all *Erasures) OldSummary() string {
	sure, unsure := 0, all.unknown
	for _, group := range all.groups {
		if group.unsure {
			unsure += group.messages
		} else if group.retentionDays == 0 {
			sure += group.messages
		}
	}
	switch {
	case sure > 0:
		return fmt.Sprintf("Somebody erased %s, which was not routine expiry.", plain.Count(sure, "message"))
	case unsure > 0:
		return fmt.Sprintf("The proof does not show who erased %s.", plain.Count(unsure, "message"))
	case len(all.groups) > 0 && !all.maybeOrdered:
		return "Messages were erased only by routine expiry."
	}
	return ""
}

func (g *erasureGroup) oldSentence() string {
	what := fmt.Sprintf("%s %s, in %s, posted %s.",
		plain.Count(g.messages, "message"), during(g.erased, Moment), g.oldRoomNames(), during(g.posted, date))
	switch {
	case g.retentionDays > 0:
		return fmt.Sprintf("Routine expiry: a retention period of %s erased %s",
			plain.Count(g.retentionDays, "day"), what)
	case g.unsure:
		return fmt.Sprintf("Possibly not routine: %s may have erased %s The proof does not show which of several "+
			"removals took effect.", g.oldEraser(), what)
	}
	return fmt.Sprintf("Not routine: %s erased %s", g.oldEraser(), what)
}

// oldEarlierErasures sums up the groups that get no sentence of their own.
func oldEarlierErasures(groups []*erasureGroup) string {
	messages, erased := 0, groups[0].erased
	var people []string
	for _, group := range groups {
		messages, erased = messages+group.messages, widened(erased, group.erased.Since)
		people = append(people, group.oldEraser())
	}
	slices.Sort(people)
	format := "Not routine: %d more messages were erased %s, by %s."
	if slices.ContainsFunc(groups, func(group *erasureGroup) bool { return group.unsure }) {
		format = "Possibly not routine: %d more messages may have been erased %s, by %s."
	}
	return fmt.Sprintf(format, messages, during(erased, date), strings.Join(slices.Compact(people), ", "))
}

// oldEraser names who removed messages. A node does that only to complete the erasure of a person's data.
func (c *erasureCause) oldEraser() string {
	switch {
	case isPerson(c.by):
		return plain.Quote(c.by.Address())
	case c.order.At != 0:
		who := plain.Quote(c.order.By.Address())
		return fmt.Sprintf("the server (as %s had ordered on %s)", who, Moment(c.order.At))
	}
	return "the server (on an administrator's earlier order)"
}

func (g *erasureGroup) oldRoomNames() string {
	const maxNamed = 3
	var names []string
	for id, name := range g.rooms {
		if name == "" {
			names = append(names, string(id)+" (not named in this export)")
		} else {
			names = append(names, plain.Quote(name))
		}
	}
	slices.Sort(names)
	switch {
	case len(names) == 1:
		return "the room " + names[0]
	case len(names) > maxNamed:
		return fmt.Sprintf("the rooms %s and %d more", strings.Join(names[:maxNamed], ", "), len(names)-maxNamed)
	}
	return "the rooms " + strings.Join(names, ", ")
}
