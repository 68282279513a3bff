package disclosure

import (
	"parley/compliance"
	"parley/internal/export/omission"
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
