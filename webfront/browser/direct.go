package browser

import (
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
