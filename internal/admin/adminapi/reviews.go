package adminapi

import (
	"fmt"

	"parley/log/event"
)

// The values of ReviewItem.Status.
const (
	ItemOpen      = "open"
	ItemEscalated = "escalated"
	ItemClosed    = "closed"
)

// ReviewItem is an item of the review queue, without what was written.
type ReviewItem struct {
	Item        string          `json:"item" doc:"its id, such as 1-4711"`
	Supervision string          `json:"supervision" doc:"name; empty: the queue of the compliance officers"`
	Sources     []string        `json:"sources" doc:"sample, file, flagged, overridden, blocked, reported or repeated"`
	Status      string          `json:"status" doc:"open, escalated or closed"`
	Verdict     event.Verdict   `json:"verdict,omitempty" doc:"the latest one"`
	Room        string          `json:"room" doc:"name; empty if the text is of no room"`
	RoomID      event.RoomID    `json:"room_id"`
	MessageID   uint64          `json:"message_id,omitempty" doc:"the version under review, if the text was posted"`
	Author      event.Principal `json:"author"`
	AuthorName  string          `json:"author_name"`
	At          string          `json:"at" doc:"when the text was written"`
	Due         string          `json:"due"`
	Overdue     bool            `json:"overdue"`
	BulkAllowed bool            `json:"bulk_allowed" doc:"it can be closed together with other items"`
	Kept        bool            `json:"kept" doc:"a violation keeps what is left of the text until its release"`

	Policies      []string        `json:"policies,omitempty" doc:"content policies that match; erased with the text"`
	Verdicts      []ReviewVerdict `json:"verdicts" doc:"oldest first; the last one counts"`
	Note          string          `json:"note,omitempty" doc:"of the last verdict, for people"`
	Actions       []ReviewAction  `json:"actions" doc:"what was done with the text, here or elsewhere; oldest first"`
	ActionSummary string          `json:"action_summary,omitempty" doc:"the kinds of these actions, for people"`
}

// ReviewAction is something that was done with the text of an item.
type ReviewAction struct {
	Action string          `json:"action" doc:"hidden, held, already held, released, removed, replaced or expired"`
	By     event.Principal `json:"by"`
	Name   string          `json:"name"`
	At     string          `json:"at"`
	Hold   string          `json:"hold,omitempty" doc:"the legal hold that was set or released"`
}

// String describes the action for people, without who and when.
func (a ReviewAction) String() string {
	if a.Hold != "" {
		return a.Action + " (" + a.Hold + ")"
	}
	return a.Action
}

// ReviewDetails is an item with what was written, and why it is in the queue.
type ReviewDetails struct {
	ReviewItem
	Written     string        `json:"written" doc:"what kind of text it is, such as message or topic"`
	Texts       []ReviewText  `json:"texts" doc:"the texts under review; none if they were erased"`
	Erased      bool          `json:"erased,omitempty"`
	RoomRemoved bool          `json:"room_removed,omitempty"`
	Matches     []ReviewMatch `json:"matches"`
	Report      *ReviewReport `json:"report,omitempty"`

	File   *ReviewFile       `json:"file,omitempty" doc:"whose contents are under review, unless it was blocked"`
	Unread event.FileOutcome `json:"unread,omitempty" doc:"why a file was not read completely, if a policy objects"`

	MayHide       bool   `json:"may_hide,omitempty" doc:"the caller can hide the message from users"`
	MayHold       bool   `json:"may_hold,omitempty" doc:"the caller can put the text under a legal hold"`
	MayRelease    bool   `json:"may_release,omitempty" doc:"the caller can release the text that a violation keeps"`
	ActionWarning string `json:"action_warning,omitempty" doc:"how these actions can reveal a reporter"`
}

// ReviewFile is the file of an item.
type ReviewFile struct {
	ID   event.FileID `json:"id"`
	Name string       `json:"name" doc:"its id and extension, if no message has it"`
	Size uint64       `json:"size"`
}

// ReviewText is one text of an item, cut where matches begin and end.
type ReviewText struct {
	Field string     `json:"field" doc:"text, title, file or more, as in a message; or passage, from a file"`
	Parts []TextPart `json:"parts" doc:"together they are the text"`
}

// TextPart is a part of a text.
type TextPart struct {
	Text  string `json:"text"`
	Match bool   `json:"match,omitempty" doc:"a term of a content policy matches it"`
}

// ReviewMatch names a term that occurs in an item.
type ReviewMatch struct {
	Policy string `json:"policy"`
	Term   string `json:"term" doc:"empty: the policy objects to an unreadable file"`
}

// ReviewReport says who has reported a message, and why. Only uninvolved compliance officers get it.
type ReviewReport struct {
	Reporter     event.Principal    `json:"reporter"`
	ReporterName string             `json:"reporter_name"`
	At           string             `json:"at"`
	Reason       event.ReportReason `json:"reason" doc:"misconduct, confidential, harassment or other"`
	ReviewNote
	Repeats string `json:"repeats,omitempty" doc:"this person's previous report of the same message"`
}

// ReviewNote is what a reporter or a reviewer has written.
type ReviewNote struct {
	Note       string `json:"note,omitempty"`
	NoteErased bool   `json:"note_erased,omitempty" doc:"there was a note"`
}

// ShownNote returns the note for people.
func (n ReviewNote) ShownNote() string {
	if n.NoteErased {
		return "(note erased)"
	}
	return n.Note
}

// ReviewVerdict is a decision on an item.
type ReviewVerdict struct {
	Verdict event.Verdict   `json:"verdict" doc:"no-issue, false-positive, violation or escalated"`
	By      event.Principal `json:"by"`
	Name    string          `json:"name"`
	At      string          `json:"at"`
	ReviewNote
	Bulk bool `json:"bulk,omitempty"`
}

// CloseItems is the body of POST /review/close.
type CloseItems struct {
	Items   []string `json:"items" doc:"at most 50 items that were displayed to the caller"`
	Verdict string   `json:"verdict" doc:"no-issue, false-positive or violation"`
	Note    string   `json:"note,omitempty" doc:"required for a violation (the action taken) or a correction (why)"`
}

// EscalateItem is the body of POST /review/items/{item}/escalate.
type EscalateItem struct {
	Note string `json:"note" doc:"what the next person should look at; required"`
}

// ItemsReviewed is the answer to a verdict or a release.
type ItemsReviewed struct {
	Items   []string      `json:"items"`
	Count   int           `json:"count" doc:"the number of items"`
	Verdict event.Verdict `json:"verdict"`
	Offset  event.Offset  `json:"offset"`
}

// ReviewQueue counts the items of a supervision, or of the compliance officers, that are not closed.
type ReviewQueue struct {
	ID          event.SupervisionID `json:"id" doc:"0: the queue of the compliance officers"`
	Supervision string              `json:"supervision" doc:"name; empty for the queue of the compliance officers"`
	Open        uint64              `json:"open" doc:"including escalated and overdue items"`
	Overdue     uint64              `json:"overdue"`
	Reports     int                 `json:"reports,omitempty" doc:"the reported messages that wait for the caller"`
}

// ReviewSummary is the part of a ComplianceOverview about all review queues.
type ReviewSummary struct {
	Open     uint64   `json:"open_review_items" doc:"items that are not closed"`
	Overdue  uint64   `json:"overdue_review_items"`
	Problems []string `json:"review_problems" doc:"for people, with what to do"`
	Unknown  string   `json:"review_unknown,omitempty" doc:"why the items could not be counted"`
}

// Findings returns the lines for `parley doctor`. Queues that are empty and in order have none.
func (s ReviewSummary) Findings() []Finding {
	const check = "review"
	if s.Unknown != "" {
		return []Finding{{Check: check, Skipped: true, Text: "not checked: " + s.Unknown}}
	}
	if len(s.Problems) == 0 && s.Open > 0 {
		return []Finding{{Check: check, OK: true, Text: fmt.Sprintf("open review items: %d; none is overdue", s.Open)}}
	}
	var found []Finding
	for _, problem := range s.Problems {
		found = append(found, Finding{Check: check, Text: problem})
	}
	return found
}
