package disclosure

import (
	"slices"

	"parley/compliance"
	"parley/internal/export/omission"
	"parley/log/event"
	"parley/projections/chat"
)

// OmissionOf returns what a case leaves out if its reader knows the format of 0.7.
func OmissionOf(c *compliance.Case) *omission.Omission {
	return omission.For(omission.Scope{
		SelectedOnly:      c.Asked().SelectedOnly,
		WithoutMatches:    c.Asked().WithoutMatches,
		WithholdsRooms:    len(c.Withheld) > 0,
		WithholdsMessages: c.Plan != nil,
		FollowsPeople:     len(c.People) > 0 && len(c.Rooms) == 0,
	})
}

// CheckEarlierFormat refuses a case in a format before 0.7, if it selects an event that it must leave out.
func CheckEarlierFormat(c *compliance.Case, o *omission.Omission, selected *event.Envelope) error {
	if !o.Insists(selected) || IsReadingInShownRoom(c, selected) {
		return nil
	}
	return chat.Refuse(chat.CodeConflict, "cannot export in an earlier format: it cannot leave out event %d (%s), "+
		"which can reveal a legal hold or a withheld room. Export with parley 0.7 and without --for-verifier or "+
		"--earlier-form, or give version=7 in the API", selected.Offset, selected.Kind())
}

// IsReadingInShownRoom reports whether an event records the reading of a file whose room a case does not withhold. It
// reveals nothing then, so that an earlier format can have it. Every pool with files has such events.
func IsReadingInShownRoom(c *compliance.Case, e *event.Envelope) bool {
	read, isReading := e.Event.(*event.FileRead)
	return isReading && !slices.Contains(c.Withheld, read.ForRoom)
}
