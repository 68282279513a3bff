package rooms

import (
	"bytes"
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// MaxHeldRooms is the maximum number of rooms in one ResolveHold.
const MaxHeldRooms = 500

// ResolveHold refuses a result that is outdated, because the hold would then keep too little.
func (d Decider) ResolveHold(c *chatcmd.ResolveHold) (rules.Decision, error) {
	hold, _ := d.State.HoldTable.Hold(c.Hold)
	resolution, withRooms := d.State.HoldTable.Resolution(c.Hold)
	sameCustodians := bytes.Equal(c.Custodians, holds.Fingerprint(hold.People(&d.State.PeopleTable)))
	if !withRooms || resolution.Revision != c.Revision || !sameCustodians {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict,
			"cannot record the rooms of legal hold %q: the hold has changed meanwhile; try again", c.Hold)
	}
	inOrder := c.UpTo == 0 || resolution.UpTo <= c.UpTo && c.UpTo <= d.State.Offset()
	if !inOrder || len(c.Rooms) > MaxHeldRooms || slices.ContainsFunc(c.Rooms, invalidRanges) {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid,
			"cannot record the rooms of legal hold %q: the ranges of events are not valid", c.Hold)
	}
	removed := func(held event.HeldRoom) bool { return d.State.RoomTable.Get(held.Room) == nil }
	rooms := slices.DeleteFunc(slices.Clone(c.Rooms), removed)
	return d.One("", &event.HoldResolved{Hold: c.Hold, UpTo: c.UpTo, Rooms: rooms}, rules.Result{})
}

func invalidRanges(held event.HeldRoom) bool {
	var before event.Offset
	for i, r := range held.Ranges {
		open := r.Last == 0 && i == len(held.Ranges)-1
		if r.First <= before || r.Last < r.First && !open {
			return true
		}
		before = r.Last
	}
	return len(held.Ranges) > holds.MaxRanges
}
