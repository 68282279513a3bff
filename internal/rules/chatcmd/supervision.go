package chatcmd

import (
	"parley/log/event"
)

// SetSupervision creates a supervision or replaces its definition. The name of a removed one continues that one.
type SetSupervision struct {
	Name     string                `wire:"1"`
	Info     event.SupervisionInfo `wire:"2"`
	Revision event.Offset          `wire:"3"` // that the caller has seen; 0: any
	Create   bool                  `wire:"4"` // the supervision must not exist yet
	Seed     SealedSeed            `wire:"5"` // for a first period; unused if one is open
}

// RemoveSupervision makes the open period of a supervision its last one.
type RemoveSupervision struct {
	Name string `wire:"1"`
}

// CloseReviewPeriod closes a period whose time is over, and opens the next one.
type CloseReviewPeriod struct {
	Supervision event.SupervisionID `wire:"1"`
	Period      uint64              `wire:"2"`
	Last        event.Offset        `wire:"3"` // a committed event, because only those have a chain value
	Chain       event.Chain         `wire:"4"` // after that event
	Seed        []byte              `wire:"5"` // empty: the node cannot decrypt it
	Next        SealedSeed          `wire:"6"`
}

// ReportMessage reports a message to the compliance officers. The caller is the reporter. The room state does not know
// old messages, so the node has looked up the version that the caller can read.
type ReportMessage struct {
	Report event.Report `wire:"1"`
	// Seen is the last event that the look-up has seen. It is sent only from event.Format08 on.
	Seen event.Offset `wire:"2"`
}

// ReleaseViolation lets purges and the erasure of a person take the text that a violation keeps.
type ReleaseViolation struct {
	Facts   ItemFacts    `wire:"1"`
	Verdict event.Offset `wire:"2"` // that keeps the text; 0: none does
	AsOf    event.Offset `wire:"3"` // as in ReviewItems
}

// ReviewItems gives one verdict on some items. A verdict on a closed item corrects the earlier one.
type ReviewItems struct {
	Items   []ReviewedItem `wire:"1"`
	Verdict event.Verdict  `wire:"2"`
	Note    string         `wire:"3"`
	AsOf    event.Offset   `wire:"4"` // the facts of the items include all events up to this one
}

// ItemFacts is what the rules need to know of a review item. The queue is not in the room state, so the node sends it.
type ItemFacts struct {
	ID        event.ReviewItem   `wire:"1"`
	Room      event.RoomID       `wire:"2"` // empty for a text outside rooms
	Author    event.Principal    `wire:"3"`
	WrittenAt event.Time         `wire:"4"`
	Outcome   event.MatchOutcome `wire:"5"` // empty if no content policy matched
	Reporter  event.Principal    `wire:"6"` // empty unless the item is a report
	QueuedAt  event.Time         `wire:"7"`

	Verdict     event.Verdict   `wire:"8"` // the latest one, if any
	EscalatedBy event.Principal `wire:"9"` // who escalated the item last, if anybody did
	EscalatedAt event.Time      `wire:"10"`
	WasClosed   bool            `wire:"11"` // by any verdict, so the next one is a correction
}

// IsReport reports whether the item is a reported message.
func (f *ItemFacts) IsReport() bool { return f.Reporter != "" }

// NeedsOwnVerdict reports whether the item is excluded from bulk closing.
func (f *ItemFacts) NeedsOwnVerdict() bool {
	return f.IsReport() || f.Outcome == event.OutcomeBlocked || f.Verdict != ""
}

// SealedSeed commits the pool to a random seed that nobody knows yet.
type SealedSeed struct {
	SHA256 []byte       `wire:"1"`
	Secret event.Secret `wire:"2"`
}

// ReviewedItem is an item in a ReviewItems.
type ReviewedItem struct {
	Facts ItemFacts    `wire:"1"`
	Shown event.Offset `wire:"2"` // of an event that displayed the item to the caller; 0: there is none
}

// CauseOutdatedReviews is the cause of the refusal of a purge or a removal whose AsOf precedes a report.
// No API shows it.
const CauseOutdatedReviews = "outdated_reviews"

// CauseOutdatedHolds is the cause of the refusal of a purge that was planned under other legal holds. No API shows it.
const CauseOutdatedHolds = "outdated_holds"

// CauseOutdatedMessage is the cause of the refusal of a report whose message may have been removed since its look-up.
const CauseOutdatedMessage = "outdated_message"
