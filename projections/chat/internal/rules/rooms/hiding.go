package rooms

import (
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// HideMessages takes messages away from the users of a room. It erases nothing, so neither a hold nor a shortest retention refuses it.
// The caller lists the messages as for RemoveMessages.
type HideMessages struct {
	Room     event.RoomID    `wire:"1"`
	Messages []event.Posting `wire:"2"`
	Seen     event.Offset    `wire:"3"` // of the state in which the caller found them
}

func (d Decider) HideMessages(c *HideMessages) (rules.Decision, error) {
	if d.State.RoomTable.Get(c.Room) == nil {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeNotFound, "cannot hide the messages: there is no room %s", c.Room)
	}
	e := &event.MessagesHidden{Messages: c.Messages}
	listed := event.ForUsers(&event.Envelope{Event: e}).Event.(*event.MessagesRemoved).Messages
	if err := d.checkListed("hide", c.Room, listed); err != nil {
		return rules.Decision{}, err
	}
	if c.Seen < d.State.CommandKeys.Removal { // hidden messages are read from the log, which has a removed text until it is erased
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeConflict, "cannot hide messages of room %s: messages were removed at the same time; try again", c.Room)
	}
	return d.One(c.Room, e, rules.Result{Room: c.Room})
}
