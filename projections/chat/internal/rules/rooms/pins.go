package rooms

import (
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// RulePin is the rule of who may pin.
const RulePin = "R19"

// SetPin pins a message, or unpins it. If it is so already, there is no event.
type SetPin struct {
	Room event.RoomID `wire:"1"`
	To   Target       `wire:"2"`
	Undo bool         `wire:"3"`
}

// SetPin decides a pin. A pin ends with its message even if a legal hold on people keeps the message. An import that
// brings too many pins unpins the oldest.
//
// Rule R19: Everybody who may post in a room can pin and unpin its messages. The room's managers can pin and unpin too,
// if they may enter the room.
//
// Rule "Pins": A pin stays when its message is edited. The pin ends when the message is withdrawn, removed, replaced or
// expires.
func (d Decider) SetPin(c *SetPin) (rules.Decision, error) {
	what := map[bool]string{false: "pin the message", true: "unpin the message"}[c.Undo]
	rights, err := d.annotating(what, RulePin, c.Room, &c.To)
	switch {
	case err != nil:
		return rules.Decision{}, err
	case !rights.MayPin():
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeForbidden, "cannot %s: in an auditorium only presenters and managers may", what).Breaks(RulePin, d.By)
	case d.State.IsPinned(c.Room, c.To.MessageID) != c.Undo:
		return rules.Decision{Result: rules.Result{Room: c.Room}}, nil
	case !c.Undo && len(d.State.Pins(c.Room)) >= state.MaxPins:
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeTooLarge, "cannot %s: a room can have %d pins; unpin another one first", what, state.MaxPins).Breaks(RulePin, d.By)
	}
	return d.One(c.Room, &event.Pinned{Subject: c.To.Subject, Endpoint: d.Endpoint, Undone: c.Undo}, rules.Result{Room: c.Room})
}
