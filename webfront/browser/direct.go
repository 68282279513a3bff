package browser

import (
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
)

// openDirect answers with the direct conversation of the user and some others, and puts it into the user's list.
// With notes, it is the conversation of the user alone.
func (c *call) openDirect() error {
	var in struct {
		directPeople
		Notes bool `json:"notes"`
	}
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	id, err := c.findOrCreateDirect(in.With, in.Notes)
	if err != nil {
		return err
	}
	return c.showRoom(id)
}

// directPeople is the request for a direct conversation.
type directPeople struct {
	With []string `json:"with"` // addresses
}

// findOrCreateDirect returns the direct conversation with some people, or the user's notes.
func (c *call) findOrCreateDirect(addresses []string, notes bool) (event.RoomID, error) {
	with, err := c.accounts(addresses)
	if err != nil {
		return "", err
	}
	out, err := c.do(&chat.OpenDirect{With: with, Notes: notes}, event.CommandID{})
	if err == nil {
		err = c.mark(&chat.ChangeMark{Room: out.Result.Room, Change: chat.MarkJoin})
	}
	return out.Result.Room, err
}

// accounts returns the users with some addresses, or names in the pool's domain.
func (c *call) accounts(addresses []string) (users []event.Principal, err error) {
	for _, address := range addresses {
		user, err := objects.Address(c.front.cfg.Pool.State(), address)
		if err != nil {
			return nil, err
		}
		users = append(users, user)
	}
	return users, nil
}
