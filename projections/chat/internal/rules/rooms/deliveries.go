package rooms

import (
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

func (d Decider) ConfirmDelivery(c *chatcmd.ConfirmDelivery) (out rules.Decision, err error) {
	if _, err := d.Actor(); err != nil {
		return out, err
	}
	if len(c.Rooms) > MaxJoinRooms || len(c.Rooms) != len(c.UpTo) || len(state.Sorted(c.Rooms)) != len(c.Rooms) {
		return out, refusal.Refuse(refusal.CodeInvalid,
			"cannot confirm the delivery: name at most %d rooms, each once and with a message", MaxJoinRooms)
	}
	if d.State.Uses(event.Format06) { // the upgrade was finished while the command was on its way
		return out, nil
	}
	for i, id := range c.Rooms {
		room, _ := d.State.Room(id)
		stored := state.DeliveryTo(d.State.Mark(d.By, id).Deliveries, d.Endpoint)
		upTo := min(c.UpTo[i], room.LastMessage)
		if room.Info.Direct == 0 || d.State.Role(id, d.By) == 0 || upTo <= stored.UpTo {
			continue
		}
		out.Events = append(out.Events, d.Draft("", &event.Delivered{Endpoint: d.Endpoint, ForRoom: id, UpTo: upTo}))
	}
	return out, nil
}
