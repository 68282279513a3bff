package rooms

import (
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/rules"
)

// ListMembers also admits those who may not enter the room, because they may see its managers.
func (d Decider) ListMembers(c *chatcmd.ListMembers) (rules.Decision, error) {
	if _, _, err := d.Admit("list the members", c.Room); err != nil {
		return rules.Decision{}, err
	}
	return d.One(c.Room, &event.MembersListed{Endpoint: d.Endpoint}, rules.Result{Room: c.Room})
}
