package verdict

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"parley/log/event"
)

// Gap is something that a proof lacks or may lack, although its reader could expect it.
type Gap struct {
	Kind    GapKind `json:"kind"`
	Text    string  `json:"text"`
	Partial bool    `json:"partial" doc:"the gap makes the result proven in part"`
	// Line is the clause that programs read from parley-verify for a partial gap.
	Line string `json:"-"`
	// Name, unless empty, replaces the words for Kind in the summary.
	Name string `json:"-"`
}

// GapKind is the cause of a gap.
type GapKind string

// The kinds of gap.
const (
	Restore        GapKind = "restore"
	Rollback       GapKind = "rollback"
	Recovery       GapKind = "recovery"
	LossUnknown    GapKind = "loss_unknown" // exports of releases up to 0.5 do not name every loss
	TrialCopy      GapKind = "trial_copy"
	DoubtedClock   GapKind = "doubted_clock"
	Erased         GapKind = "erased"
	Retired        GapKind = "retired"
	Withheld       GapKind = "withheld"
	Listed         GapKind = "listed" // an export by terms has no text of the messages that it lists
	MissingFiles   GapKind = "missing_files"
	RefusedMail    GapKind = "refused_mail"
	NotCompared    GapKind = "not_compared"
	MaybeNotAll    GapKind = "maybe_not_all"
	LeftOut        GapKind = "left_out"
	TimeNotCovered GapKind = "time_not_covered"
	Sampling       GapKind = "sampling"
)

// gapNames has each kind, with the words for it in a summary.
var gapNames = map[GapKind]string{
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

// GapKinds lists all kinds of gap.
func GapKinds() []GapKind { return slices.Sorted(maps.Keys(gapNames)) }

// TrialGap returns the gap of every proof from a trial copy.
func TrialGap() Gap {
	return Gap{Kind: TrialCopy, Text: "This comes from a trial copy of the server, which was made from a backup " +
		"for tests. It can contain test data, and lacks what the real server recorded after that backup. " +
		"Ask for a proof from the real server."}
}

// ClockGap returns the gap of a proof whose times are doubtful from some time on.
func ClockGap(sureUntil event.Time) Gap {
	return Gap{Kind: DoubtedClock, Text: "The server was switched off for a long time, or its clock was ahead. " +
		"So records from " + Moment(sureUntil) + " on can have wrong times, or be missing from this proof. " +
		"If that time matters, ask for a new proof that reaches to the present."}
}

// Conclude sets the result and the summary of a proof without findings, from its gaps. shown is a sentence that holds
// in spite of them. whole is one that holds only without gaps, and may be empty.
func (v *Verdict) Conclude(shown, whole string) {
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
		if name := cmp.Or(gap.Name, gapNames[gap.Kind], string(gap.Kind)); !slices.Contains(names, name) {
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

// HasOnlyCountedGaps reports whether the proof is proven and has gaps, and each gap says exactly what is missing.
func (v *Verdict) HasOnlyCountedGaps() bool {
	isOpenEnded := func(g Gap) bool {
		return !slices.Contains([]GapKind{Erased, Withheld, Listed, MissingFiles, LeftOut}, g.Kind)
	}
	return v.Result == Proven && len(v.Gaps) > 0 && !slices.ContainsFunc(v.Gaps, isOpenEnded)
}

// Reject sets the result NotProven, with some sentences that say why.
func (v *Verdict) Reject(why string) {
	v.Result, v.Summary = NotProven, NotProven.Title()+". "+why
}

// IsLoss reports whether the records of some time are or may be gone.
func (g *Gap) IsLoss() bool {
	return g.Partial && slices.Contains([]GapKind{Restore, Rollback, Recovery, Retired}, g.Kind)
}

// rank is low for the gaps that a reader must see first.
func (g *Gap) rank() int {
	switch {
	case g.Kind == TrialCopy:
		return 0
	case g.Partial:
		return 1
	}
	return 2
}
