package contents

import (
	"slices"

	"parley/log/event"
)

// Withholds reports whether a case selects the next event, and leaves it out because of a withheld room.
func (c *Cut) Withholds(e *event.Head) bool {
	return c.Selection.withholds(c.scene, e) && c.Selection.has(c.scene, e)
}

// shows reports whether the files have what happens in a room.
func (x *Selection) shows(s *Scene, room event.RoomID) bool {
	return x.room(s, room) && !x.isWithheld(room)
}

func (x *Selection) isWithheld(room event.RoomID) bool { return slices.Contains(x.Withheld, room) }

// withholds reports whether an event is in a withheld room, or has a free text that can name or quote one. The
// list is a part of the format.
func (x *Selection) withholds(s *Scene, e *event.Head) bool {
	if len(x.Withheld) == 0 {
		return false
	}
	switch v := e.Event.(type) {
	case *event.MessageSearched:
		isShown := func(room event.RoomID) bool { return x.shows(s, room) }
		return slices.ContainsFunc(v.Rooms, x.isWithheld) && !slices.ContainsFunc(v.Rooms, isShown)
	case *event.AdminRead, *event.AdminRefused, *event.ReasonGiven, *event.HoldSet, *event.HoldReleased,
		*event.HoldResolved, *event.ApprovalAsked, *event.ApprovalGiven, *event.ApprovalDropped,
		*event.SettingPublished, *event.ContentPolicySet, *event.ContentPolicyRemoved, *event.ContentMatched,
		*event.ContentScreened, *event.MessageReviewed:
		return true
	}
	return x.isWithheld(e.Room)
}

// canRevealMatches reports whether a case without policy matches leaves an event out. The list is a part of the format.
func canRevealMatches(e event.Event) bool {
	switch e.(type) {
	case *event.ContentMatched, *event.ContentPolicySet, *event.ContentPolicyRemoved, *event.MessageReviewed,
		*event.MessagesShown, *event.GroupsClaimed, *event.AdminRead, *event.AdminRefused, *event.ReasonGiven,
		*event.HoldSet, *event.HoldReleased, *event.HoldResolved,
		*event.ApprovalAsked, *event.ApprovalGiven, *event.ApprovalDropped, *event.ContentScreened:
		return true
	}
	return false
}
