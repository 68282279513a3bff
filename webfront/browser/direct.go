package browser

import (
	"parley/internal/access/apart"
	"parley/internal/access/gate"
	"parley/internal/answer"
	"parley/internal/objects"
	"parley/log/event"
	"parley/projections/chat"
)

// openDirect answers with the direct conversation of the user and some others, and puts it into the user's list.
func (c *call) openDirect() error {
	var in struct {
		With []string `json:"with"` // addresses
	}
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	cmd := new(chat.OpenDirect)
	for _, address := range in.With {
		p, err := objects.Address(c.front.cfg.Pool.State(), address)
		if err != nil {
			return err
		}
		cmd.With = append(cmd.With, p)
	}
	out, err := c.do(cmd, event.CommandID{})
	if err == nil {
		err = c.mark(&chat.ChangeMark{Room: out.Result.Room, Change: chat.MarkJoin})
	}
	if err != nil {
		return err
	}
	return c.showRoom(out.Result.Room)
}

// others returns the other people of a direct conversation, and those of them who have left, as far as information
// barriers let the user know. A room has none.
func others(st *chat.State, r *chat.Room, user event.Principal) (all, left []Person) {
	for _, partner := range gate.Partners(st, r, user) {
		p := person(partner.User, partner.Name)
		all = append(all, p)
		if partner.Left && apart.Nameable(st, user)(partner.User) {
			left = append(left, p)
		}
	}
	return all, left
}
