package disclosure

import (
	"errors"
	"fmt"
	"slices"

	"parley/compliance"
	"parley/internal/export/omission"
	"parley/log/event"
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

// ErrNeedsFormat07 says that a case in an earlier format selects an event that it must leave out.
var ErrNeedsFormat07 = errors.New("only the format of 0.7 can leave out an event that reveals a legal hold, " +
	"supervision or a withheld room")

// CheckEarlierFormat returns ErrNeedsFormat07 if a case must leave out a selected event.
func CheckEarlierFormat(c *compliance.Case, o *omission.Omission, selected *event.Envelope) error {
	if !o.Insists(selected) || IsReadingInShownRoom(c, selected) {
		return nil
	}
	return fmt.Errorf("%w (%s)", ErrNeedsFormat07, selected.Kind())
}

// IsReadingInShownRoom reports whether an event records the reading of a file, or the last message of one that was
// read, in a room that a case does not withhold. It reveals nothing then, so that an earlier format can have it. Every
// pool with files has such events.
func IsReadingInShownRoom(c *compliance.Case, e *event.Envelope) bool {
	switch v := e.Event.(type) {
	case *event.FileRead:
		return !slices.Contains(c.Withheld, v.ForRoom)
	case *event.FilesUnlinked:
		return !slices.Contains(c.Withheld, v.ForRoom)
	}
	return false
}
