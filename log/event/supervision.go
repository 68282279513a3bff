package event

import "fmt"

// SupervisionID is the number of a supervision. Numbers start at 1, and are never reused.
type SupervisionID uint64

// OfficersQueue takes the place of a supervision for reports, and for matches outside any supervision.
const OfficersQueue SupervisionID = 0

// WholeSample is the sample rate that draws every message. Rates are in parts per million.
const WholeSample = 1_000_000

// SupervisionInfo defines a supervision. Addresses in it follow a UserRenamed, and a UserRemoved ends a reviewer.
type SupervisionInfo struct {
	Users     []Principal `wire:"1" hidden:"label" siem:"send"` // accounts, groups, units or domains
	Reviewers []Principal `wire:"2" hidden:"label" siem:"send"` // accounts, or "admin:NAME"
	Rate      uint64      `wire:"3" hidden:"label" siem:"send"` // of the sample, in parts per million
	AtLeast   uint64      `wire:"4" hidden:"label" siem:"send"` // messages of each author in the sample of a period

	EverySeconds uint64 `wire:"5" hidden:"label" siem:"send"` // the length of a period
	DueSeconds   uint64 `wire:"6" hidden:"label" siem:"send"` // an item is overdue after this time in the queue

	// Files puts every message with a file into the queue, because no content policy reads files.
	Files bool `wire:"7" json:",omitempty" since:"v0.6" hidden:"label" siem:"send"`
}

// SupervisionSet creates a supervision or replaces its definition. The reviewers change at once, and everything else
// with the next ReviewPeriodOpened.
//
//wiregen:kind 193
type SupervisionSet struct {
	Supervision SupervisionID   `wire:"1" siem:"send"`
	Name        string          `wire:"2" hidden:"label" siem:"send"`
	Info        SupervisionInfo `wire:"3" siem:"send"`

	// AtOnce has those of Users that the open period also covers from now on.
	AtOnce []Principal `wire:"22" json:",omitempty" since:"v0.6" hidden:"label" siem:"send"`
}

func (*SupervisionSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByAdmin, About: nobody, Topics: TopicSupervision, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsSupervision, Sentence: "Set the supervision “{{.Name}}”",
	}
}

// SupervisionRemoved makes the open period of a supervision its last one. Its items and its reviewers stay. A later
// SupervisionSet with the same number continues the supervision.
//
//wiregen:kind 194
type SupervisionRemoved struct {
	Supervision SupervisionID `wire:"1" siem:"send"`
	Name        string        `wire:"2" hidden:"label" siem:"send"`
}

func (*SupervisionRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByAdmin, About: nobody, Topics: TopicSupervision, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsSupervision, Sentence: "Removed the supervision “{{.Name}}”",
	}
}

// ReviewPeriodOpened begins a period, and commits the pool to the seed of its sample. From this event on, the
// supervision covers the users of its latest SupervisionSet.
//
//wiregen:kind 195
type ReviewPeriodOpened struct {
	Supervision SupervisionID `wire:"1" siem:"send"`
	Period      uint64        `wire:"2" siem:"send"` // counts from 1
	Ends        Time          `wire:"3" hidden:"label" siem:"send"`
	Rate        uint64        `wire:"4" hidden:"label" siem:"send"` // these three are as in SupervisionInfo
	AtLeast     uint64        `wire:"5" hidden:"label" siem:"send"`
	DueSeconds  uint64        `wire:"6" hidden:"label" siem:"send"`
	SeedSHA256  []byte        `wire:"7" hidden:"label"`
	Secret      Secret        `wirebody:"inline"` // body: the seed, encrypted with the pool's key

	Files bool `wire:"8" json:",omitempty" since:"v0.6" hidden:"label" siem:"send"` // as in SupervisionInfo
}

func (*ReviewPeriodOpened) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByOtherEvent, About: nobody, Topics: NoTopic, Content: NoContent, Body: KeptSecret,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsSupervision,
		Sentence: "Opened period {{.Period}} of supervision {{.Supervision}}",
	}
}

// ReviewPeriodClosed ends a period, and determines its sample. The population is the supervised messages up to Last
// that no earlier period had. The next event opens the next period, unless the supervision was removed. In that case,
// the population also includes the messages between Last and this event.
//
//wiregen:kind 196
type ReviewPeriodClosed struct {
	Supervision SupervisionID `wire:"1" siem:"send"`
	Period      uint64        `wire:"2" siem:"send"`
	Last        Offset        `wire:"3" siem:"send"`
	LastChain   []byte        `wire:"4" hidden:"label"` // the chain value after the event Last
	// Seed is empty if the pool could not decrypt it, as after a restore without the keys.
	Seed  []byte `wire:"5" hidden:"label"`
	Final bool   `wire:"6" json:",omitempty" siem:"send"` // the supervision was removed, so no period follows
}

func (*ReviewPeriodClosed) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsSupervision,
		Sentence: "Closed period {{.Period}} of supervision {{.Supervision}}",
	}
}

// ReportReason is why somebody reports a message.
type ReportReason string

// The reasons.
const (
	ReportMisconduct   ReportReason = "misconduct"
	ReportConfidential ReportReason = "confidential"
	ReportHarassment   ReportReason = "harassment"
	ReportOther        ReportReason = "other"
)

// Report says who has reported which version of a message.
type Report struct {
	Reporter  Principal    `wire:"1"`
	Room      RoomID       `wire:"2"`
	MessageID uint64       `wire:"3"`
	Original  uint64       `wire:"4"` // id of the message's first version
	Offset    Offset       `wire:"5"` // of the reported version
	Author    Principal    `wire:"6"`
	PostedAt  Time         `wire:"7"`
	Reason    ReportReason `wire:"8"`
	Note      string       `wire:"9"` // from Format06 on, a ReportNoted has it, so that it can be erased
}

// MessageReported says that somebody has reported a message to the compliance officers. Meta.By is the pool, and
// everything else is in a body that no proof, feed or dump shows.
//
//wiregen:kind 197
type MessageReported struct {
	Report Report `wirebody:"inline"`
}

func (*MessageReported) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: KeptSecret,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsSupervision, Sentence: "Recorded a report of a message",
	}
}

// ReviewItem identifies an item of the review queue.
type ReviewItem struct {
	Supervision SupervisionID `wire:"1" siem:"send"`
	// Offset is that of the event with the text, of the ContentMatched of a blocked text, or of a MessageReported.
	Offset Offset `wire:"2" siem:"send"`
}

// String returns the item's id for people, such as 1-4711.
func (i ReviewItem) String() string { return fmt.Sprintf("%d-%d", i.Supervision, i.Offset) }

// Verdict is a reviewer's decision.
type Verdict string

// The verdicts. All but VerdictEscalated close an item.
const (
	VerdictNoIssue       Verdict = "no-issue"
	VerdictFalsePositive Verdict = "false-positive"
	VerdictViolation     Verdict = "violation"
	VerdictEscalated     Verdict = "escalated"
)

// Closes reports whether a verdict closes its item.
func (v Verdict) Closes() bool {
	return v == VerdictNoIssue || v == VerdictFalsePositive || v == VerdictViolation
}

// MessageReviewed is the verdict of Meta.By on an item. The latest verdict on an item counts.
//
//wiregen:kind 198
type MessageReviewed struct {
	Item    ReviewItem `wire:"1" siem:"send"`
	Verdict Verdict    `wire:"2" hidden:"label" siem:"send"`
	Bulk    bool       `wire:"3" json:",omitempty" hidden:"label" siem:"send"` // one command closed several items
	// Shown is the offset of the MessagesShown that displayed the item to the reviewer.
	Shown Offset `wire:"4" json:",omitempty" hidden:"label"`
	// AsOfficer says that Meta.By is no reviewer of the supervision, and decided by their role.
	AsOfficer bool   `wire:"5" json:",omitempty" hidden:"label" siem:"send"`
	OfReport  bool   `wire:"6" json:",omitempty"`               // the item is a MessageReported
	Note      string `wire:"7" json:",omitempty" hidden:"body"` // for a report, a ReportNoted has it
}

func (*MessageReviewed) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByAdmin, About: nobody, Topics: TopicSupervision, Content: NoContent,
		Body:  ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsAnyRoom | RevealsSupervision,
		Sentence: "Reviewed item {{.Item}}: {{.Verdict}}",
	}
}

// ViolationReleased says that a violation no longer keeps its text. It names the verdict, because the id of the item
// would reveal the text.
//
//wiregen:kind 201
type ViolationReleased struct {
	Verdict Offset `wire:"1" hidden:"label" siem:"send"` // of the latest MessageReviewed with VerdictViolation
}

func (*ViolationReleased) traits() KindTraits {
	return KindTraits{
		Since: "v0.8", CausedBy: ByAdmin, About: nobody, Topics: TopicSupervision, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsSupervision, Sentence: "Released the text of a violation",
	}
}

// ReportNoted has the note of the verdict on a report, which is the event before it. Such a note may name the reporter,
// so it is as secret as the report. It is erased only from Format06 on.
//
//wiregen:kind 199
type ReportNoted struct {
	Note string `wirebody:"1"`
	// ByReporter says that it is the reporter's own note. The event before it is then the MessageReported.
	ByReporter bool `wirebody:"2" json:",omitempty" since:"v0.6"`
}

func (*ReportNoted) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByOtherEvent, About: nobody, Topics: NoTopic, Content: NoContent, Body: ErasableSecret,
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsSupervision, Sentence: "Added a note to a report",
	}
}

// WithoutReport returns an event as feeds and exports may show it: a report and a note on one have no fields.
func WithoutReport(e Event) Event {
	switch e.(type) {
	case *MessageReported, *ReportNoted:
		return New(e.Kind())
	}
	return e
}
