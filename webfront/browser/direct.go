package browser

import (
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
)

// openDirect answers with the direct conversation of the user and some others, and puts it into the user's list.
func (c *call) openDirect() error {
	id, err := c.findOrCreateDirect()
	if err != nil {
		return err
	}
	return c.showRoom(id)
}

// directPeople is the request for a direct conversation.
type directPeople struct {
	With []string `json:"with"` // addresses
}

// findOrCreateDirect returns the direct conversation with the people in the body.
func (c *call) findOrCreateDirect() (event.RoomID, error) {
	var in directPeople
	if err := answer.Read(c.r, &in); err != nil {
		return "", err
	}
	with, err := c.accounts(in.With)
	if err != nil {
		return "", err
	}
	out, err := c.do(&chat.OpenDirect{With: with}, event.CommandID{})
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
