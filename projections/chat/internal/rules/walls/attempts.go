package walls

import (
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/barriers"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/rules/rooms"
	"parley/projections/chat/internal/state"
)

// TryRoom changes nothing.
func (d Decider) TryRoom(c *chatcmd.TryRoom) (rules.Decision, error) {
	_, _, err := d.Admit("use the room", c.Room)
	return rules.Decision{}, err
}

// AttemptOf returns the record of a user's refused command, if it was for a room or a person across an information
// barrier. It does not matter which rule has refused it: a secret room is refused as missing.
func (d Decider) AttemptOf(c rules.Command, refused *refusal.Refusal) []event.Draft {
	user := d.State.Dir.User(d.By)
	if user == nil || refused.Code != refusal.CodeForbidden && refused.Code != refusal.CodeNotFound {
		return nil
	}
	if direct, ok := c.(*rooms.OpenDirect); ok {
		return d.conversationAttempt(user, direct.With)
	}
	room := d.State.RoomTable.Get(refused.Room)
	if room == nil {
		return nil
	}
	return d.attemptAt(d.State.WallsBarring(room, user), room.ID, event.AttemptRoom, nil)
}

func (d Decider) conversationAttempt(user *state.User, with []event.Principal) []event.Draft {
	var walls barriers.Set
	var across []event.Principal
	own := d.State.SidesOf(user)
	for _, p := range with {
		theirs := d.State.SidesOf(d.State.Dir.User(p))
		if between := own.Against(&theirs); between.Any() {
			walls = walls.Or(between)
			across = append(across, p)
		}
	}
	return d.attemptAt(walls, "", event.AttemptConversation, across)
}

// noteAttempt notes that the caller has tried to bring people into a room against some walls. A person may be nil.
func (g *guard) noteAttempt(room *state.Room, walls barriers.Set, people ...*state.User) {
	if g.Trusted { // the admin API records its own refusals
		return
	}
	var others []event.Principal
	for _, u := range people {
		if u != nil && u.URI != g.By {
			others = append(others, u.URI)
		}
	}
	if len(others) == 0 { // the caller is on both sides
		others = append(others, g.By)
	}
	id, what := room.ID, event.AttemptMembers
	if g.State.RoomTable.Get(id) == nil {
		id = ""
	}
	if room.Info.Direct != 0 {
		what = event.AttemptConversation
	}
	g.attempt = g.attemptAt(walls, id, what, others)
}

// attemptAt returns the record of an attempt that some walls have stopped, or nothing if there are none.
func (d Decider) attemptAt(walls barriers.Set, room event.RoomID, what event.Attempt, people []event.Principal,
) []event.Draft {
	if !walls.Any() {
		return nil
	}
	refused := &event.WallRefused{Attempt: what, People: state.Sorted(people)}
	for _, wall := range d.State.WallsIn(walls) {
		refused.Walls = append(refused.Walls, wall.ID)
	}
	return []event.Draft{d.Draft(room, refused)}
}
