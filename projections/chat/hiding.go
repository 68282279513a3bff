package chat

import "parley/log/event"

// HideMessages takes messages away from the users of a room. It erases nothing, so neither a hold nor a shortest retention refuses it.
// The caller lists the messages as for RemoveMessages.
type HideMessages struct {
	Room     event.RoomID    `wire:"1"`
	Messages []event.Posting `wire:"2"`
	Seen     event.Offset    `wire:"3"` // of the state in which the caller found them
}

func (d *decider) hideMessages(c *HideMessages) (Decision, error) {
	if d.s.rooms.Get(c.Room) == nil {
		return Decision{}, inRoom(c.Room, CodeNotFound, "cannot hide the messages: there is no room %s", c.Room)
	}
	e := &event.MessagesHidden{Messages: c.Messages}
	listed := event.ForUsers(&event.Envelope{Event: e}).Event.(*event.MessagesRemoved).Messages
	if err := d.checkListed("hide", c.Room, listed); err != nil {
		return Decision{}, err
	}
	if c.Seen < d.s.commandKeys.removal { // hidden messages are read from the log, which has a removed text until it is erased
		return Decision{}, inRoom(c.Room, CodeConflict, "cannot hide messages of room %s: messages were removed at the same time; try again", c.Room)
	}
	return d.one(c.Room, e, Result{Room: c.Room})
}

// messagesHidden puts the messages into the trail of their room, where purges and auditors find them.
func (s *State) messagesHidden(e *event.Envelope, v *event.MessagesHidden, save Saver) error {
	if err := s.messagesRemoved(e, event.ForUsers(e).Event.(*event.MessagesRemoved), save); err != nil {
		return err
	}
	s.holds.Hidden(save, e.Room, v.Messages)
	return nil
}
