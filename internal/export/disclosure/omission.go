package disclosure

import (
	"parley/compliance"
	"parley/internal/export/omission"
)

// omissionOf returns what a case leaves out, so that it reveals only its subject.
func omissionOf(c *compliance.Case) *omission.Omission {
	return omission.For(omission.Scope{
		SelectedOnly:      c.Asked().SelectedOnly,
		WithoutMatches:    c.Asked().WithoutMatches,
		WithholdsRooms:    len(c.Withheld) > 0,
		WithholdsMessages: c.Plan != nil,
		FollowsPeople:     len(c.People) > 0 && len(c.Rooms) == 0,
	})
}
