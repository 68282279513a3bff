package disclosure

import (
	"maps"
	"slices"

	"parley/compliance"
	"parley/compliance/proof"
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

// narrowingOf returns the fields of proof.json that narrow the rooms, people and period of a case.
func narrowingOf(asked *compliance.Asked) proof.Narrowing {
	n := proof.Narrowing{FromEvent: asked.FromEvent, ByAuthor: asked.ByAuthor,
		WithoutAdministration: asked.WithoutAdministration}
	for _, room := range slices.Sorted(maps.Keys(asked.RoomRanges)) {
		n.RoomRanges = append(n.RoomRanges, proof.ReceivedRoom{Room: room, Ranges: asked.RoomRanges[room]})
	}
	return n
}
