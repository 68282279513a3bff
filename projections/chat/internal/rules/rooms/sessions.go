package rooms

import (
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// MaxJoinRooms bounds the rooms of one join, part or search.
const MaxJoinRooms = 1000

// Join opens sessions of (By, Endpoint) in rooms. With Batch, rooms that are refused are listed in Result.Refused and
// the others are joined; without it one refusal fails the command.
type Join struct {
	Rooms []event.RoomID `wire:"1"`
	Batch bool           `wire:"2"`
}

// Part ends the sessions of (By, Endpoint) on Origin.Node in these rooms.
type Part struct {
	Rooms  []event.RoomID   `wire:"1"`
	Reason event.PartReason `wire:"2"`
}

func checkRooms(what string, rooms []event.RoomID) error {
	for _, id := range rooms {
		if err := rules.CheckLine("cannot "+what+": the id of a room", string(id), rules.MaxNameBytes); err != nil {
			return err
		}
	}
	if len(rooms) == 0 {
		return refusal.Refuse(refusal.CodeInvalid, "cannot %s: no room is given", what)
	}
	if len(rooms) > MaxJoinRooms {
		return refusal.Refuse(refusal.CodeTooLarge, "cannot %s %d rooms in one command; the maximum is %d", what, len(rooms), MaxJoinRooms)
	}
	return nil
}

func (d Decider) MayJoin(id event.RoomID) error {
	_, rights, err := d.Admit("join", id)
	if err != nil {
		return err
	}
	if !rights.Join && !d.Trusted {
		return d.keptOut("join", id)
	}
	return nil
}

// Join opens sessions (rules R1, R5 and R7). Joining again succeeds without an event.
//
// Rule "Sessions": A *session* is one device in one room. The sessions of a connection or a node end when that
// connection or node is lost.
// Source: SDK ChatRoomSession.BeginJoin.
func (d Decider) Join(c *Join) (rules.Decision, error) {
	if err := checkRooms("join", c.Rooms); err != nil {
		return rules.Decision{}, err
	}
	if err := d.AtHome(); err != nil {
		return rules.Decision{}, err
	}
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	var out rules.Decision
	asked := make(map[event.RoomID]struct{}, len(c.Rooms))
	for _, id := range c.Rooms {
		if _, twice := asked[id]; twice {
			continue
		}
		asked[id] = struct{}{}
		if err := d.MayJoin(id); err != nil {
			if !c.Batch {
				return rules.Decision{}, err
			}
			out.Result.Refused = append(out.Result.Refused, *refusal.AsRefusal(err))
			continue
		}
		if d.State.Joined(id, d.By, d.Endpoint, d.Node) {
			continue
		}
		if out.Events == nil {
			out.Events = make([]event.Draft, 0, len(c.Rooms))
		}
		out.Events = append(out.Events, d.Draft(id, &event.Joined{Endpoint: d.Endpoint, Incarnation: d.Incarnation}))
	}
	return out, nil
}

// Part ends sessions. A user who asks to leave a room must be in it; the end of a connection ends whatever sessions
// exist.
func (d Decider) Part(c *Part) (rules.Decision, error) {
	if err := checkRooms("leave", c.Rooms); err != nil {
		return rules.Decision{}, err
	}
	reason := c.Reason
	if reason == "" {
		reason = event.PartAsked
	}
	if err := rules.CheckLine("the reason", string(reason), rules.MaxNameBytes); err != nil {
		return rules.Decision{}, err
	}
	var out rules.Decision
	asked := make(map[event.RoomID]struct{}, len(c.Rooms))
	for _, id := range c.Rooms {
		if _, twice := asked[id]; twice {
			continue
		}
		asked[id] = struct{}{}
		if x, open := d.State.FindSession(id, d.By, d.Endpoint, d.Node); open {
			out.Events = append(out.Events, d.Parted(&x, reason))
			continue
		}
		if reason != event.PartAsked {
			continue
		}
		err := refusal.InRoom(id, refusal.CodeNotJoined, "cannot leave: %s is not in room %s", d.By, id)
		if len(c.Rooms) == 1 {
			return rules.Decision{}, err
		}
		out.Result.Refused = append(out.Result.Refused, *refusal.AsRefusal(err))
	}
	return out, nil
}
