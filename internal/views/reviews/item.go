// Package reviews is the review queue: a projection of the items that content policies, reported messages and random
// samples lead to, with their verdicts. Its rows have ids and no texts. The package also closes periods on schedule.
package reviews

import (
	"strconv"
	"strings"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// Item is something to review.
type Item struct {
	chatcmd.ItemFacts `wire:"1"`

	MessageID uint64 `wire:"2"` // 0 if the text is no message
	// Text is the offset of the event with the text. It differs from the offset in the item's id only for a report.
	Text     event.Offset   `wire:"3"`
	Match    event.Offset   `wire:"4"` // of the event for event.MatchOf; 0: no content policy matched
	Period   uint64         `wire:"5"` // whose sample has the message; 0: it was not drawn
	Due      event.Time     `wire:"6"`
	Verdicts []event.Offset `wire:"7"` // of each event.MessageReviewed, ascending

	LastReviewer event.Principal `wire:"8"` // who gave the latest verdict
	// Repeats is the offset of the reporter's previous report of any version of the message, or 0.
	Repeats event.Offset `wire:"9"`
	// ForFile says that the message has a file, and that its supervision queues all such messages.
	ForFile bool `wire:"20"`
	// Upload is the offset of the FileUploaded if the item is about the contents of a stored file, else 0.
	Upload event.Offset `wire:"21"`
	// KeptBy is the offset of the verdict "violation" that keeps the text until its release, even if the verdict is
	// corrected. 0: nothing keeps the text of the closed item.
	KeptBy  event.Offset `wire:"22"`
	Release event.Offset `wire:"23"` // of the latest event.ViolationReleased, or 0
}

// IsOpen reports whether the item still needs a verdict. An escalated one does.
func (i *Item) IsOpen() bool { return !i.Verdict.Closes() }

// IsOverdue reports whether the item should have been closed before a time.
func (i *Item) IsOverdue(now event.Time) bool { return i.IsOpen() && i.Due < now }

// hasUnseenVerdict reports whether a colleague has decided the item after an event displayed it to a reviewer.
func (i *Item) hasUnseenVerdict(reviewer event.Principal, shown event.Offset) bool {
	return shown != 0 && len(i.Verdicts) > 0 && i.Verdicts[len(i.Verdicts)-1] > shown && i.LastReviewer != reviewer
}

// ParseID reads an item's id, such as 1-4711.
func ParseID(text string) (event.ReviewItem, error) {
	left, right, _ := strings.Cut(strings.TrimSpace(text), "-")
	supervision, leftErr := strconv.ParseUint(left, 10, 64)
	offset, rightErr := strconv.ParseUint(right, 10, 64)
	if leftErr != nil || rightErr != nil {
		return event.ReviewItem{}, chat.Refuse(chat.CodeInvalid,
			"%q is not the id of a review item, such as 1-4711; `parley review list` shows the ids", text)
	}
	return event.ReviewItem{Supervision: event.SupervisionID(supervision), Offset: event.Offset(offset)}, nil
}
