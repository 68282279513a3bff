package walls

import (
	"fmt"
	"slices"
	"strings"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// SetWall puts up a wall, or replaces the exemptions of the one with this ID. An empty ID gets a new one. Revision 0 skips the check
// for a concurrent change.
type SetWall struct {
	ID       event.WallID   `wire:"1"`
	Info     event.WallInfo `wire:"2"`
	Revision event.Offset   `wire:"3"`
	// for a new wall: rooms in which a side has written, which the state does not know. Wall is not read
	Past []event.Claim `wire:"4"`
}

// RemoveWall takes a wall down.
type RemoveWall struct {
	ID event.WallID `wire:"1"`
}

// ChooseSide gives frozen rooms to one side of a wall.
type ChooseSide struct {
	Wall  event.WallID
	Side  event.Side
	Rooms []event.RoomID
}

func (m *ChooseSide) Code(c *wire.Coder) { (*event.Claim)(m).Code(c) }

func (d Decider) SetWall(c *SetWall) (rules.Decision, error) {
	info, old := c.Info, d.State.WallTable.Get(c.ID)
	info.Name, info.Exempt = strings.TrimSpace(info.Name), state.Sorted(info.Exempt)
	if len(info.Exempt) > state.MaxExempt {
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge,
			"cannot exempt %d rooms from an information barrier; the maximum is %d", len(info.Exempt), state.MaxExempt)
	}
	for _, room := range info.Exempt {
		if d.State.RoomTable.Get(room) == nil {
			return rules.Decision{}, refusal.InRoom(room, refusal.CodeNotFound,
				"cannot exempt a room from information barrier %q: there is no room %s", info.Name, room)
		}
	}
	if old != nil {
		return d.exempt(old, &info, c.Revision)
	}
	id, err := d.FreshID("put up the information barrier", string(c.ID))
	if err == nil {
		err = d.checkWall(&info)
	}
	if err != nil {
		return rules.Decision{}, err
	}
	return d.One("", &event.WallSet{Wall: event.WallID(id), Info: info}, rules.Result{})
}

// checkWall refuses an invalid new wall.
//
// Rule W4: The sides of a new barrier must have nobody in common. The sides of a barrier cannot be changed. Only
// somebody who may change barriers can take their own account off a side.
func (d Decider) checkWall(info *event.WallInfo) error {
	if err := rules.CheckTitle("information barrier", info.Name, rules.MaxNameCharacters); err != nil {
		return refusal.AsRefusal(err).InField("name")
	}
	what := fmt.Sprintf("put up information barrier %q", info.Name)
	if _, taken := d.State.WallByName(info.Name); taken {
		return refusal.Refuse(refusal.CodeConflict, "cannot %s: another information barrier has this name", what).
			Breaks("R12", "").InField("name")
	}
	if d.State.WallTable.Len() >= state.MaxWalls {
		return refusal.Refuse(refusal.CodeTooLarge, "cannot %s: there are %d already, which is the maximum", what, state.MaxWalls)
	}
	for _, p := range []event.Principal{info.A, info.B} {
		if err := rules.CheckPrincipal("cannot "+what, p); err != nil {
			return err
		}
		if !d.State.Dir.Exists(p) {
			return refusal.Refuse(refusal.CodeNotFound, "cannot %s: %s does not exist", what, p).Breaks("D3", p)
		}
	}
	if info.A == info.B {
		return refusal.Refuse(refusal.CodeInvalid, "cannot %s between %s and itself; name two different sides", what, d.State.Called(info.A)).Breaks(state.RuleSides, info.A)
	}
	for _, p := range [][2]event.Principal{{info.A, info.B}, {info.B, info.A}} {
		if p[0] == state.Everyone {
			return refusal.Refuse(refusal.CodeInvalid, "cannot %s: everybody includes %s; name two different sides", what, d.State.Called(p[1])).Breaks(state.RuleSides, p[1])
		}
	}
	both := inBoth(d.State, info)
	if len(both) == 0 {
		return nil
	}
	var names []string
	for _, p := range both[:min(len(both), 5)] {
		names = append(names, p.Address())
	}
	if more := len(both) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return refusal.Refuse(refusal.CodeConflict, "cannot %s: in both %s and %s: %s; take each out of one side first", what, d.State.Called(info.A), d.State.Called(info.B),
		strings.Join(names, ", ")).Breaks(state.RuleSides, both[0])
}

// exempt replaces the exemptions of a wall. Both sides may have written in a room that loses one, so it is frozen.
func (d Decider) exempt(old *state.Wall, info *event.WallInfo, revision event.Offset) (rules.Decision, error) {
	if err := refusal.Changed("information barrier "+old.Info.Name, "wall get", revision, old.Revision); err != nil {
		return rules.Decision{}, err
	}
	if info.Name != old.Info.Name || info.A != old.Info.A || info.B != old.Info.B {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid,
			"cannot change the name or the sides of information barrier %q; put up another barrier, and remove this "+
				"one", old.Info.Name).Breaks(state.RuleSides, "")
	}
	if slices.Equal(info.Exempt, old.Info.Exempt) {
		return rules.Decision{}, nil
	}
	out, err := d.One("", &event.WallSet{Wall: old.ID, Info: *info}, rules.Result{})
	out.Events = append(out.Events, d.sided([]event.Claim{{Wall: old.ID, Side: event.SideBoth, Rooms: state.Without(old.Info.Exempt, info.Exempt)}}, false)...)
	return out, err
}

func (d Decider) RemoveWall(c *RemoveWall) (rules.Decision, error) {
	w := d.State.WallTable.Get(c.ID)
	if w == nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound,
			"cannot remove the information barrier: there is none with the id %q", c.ID)
	}
	return d.One("", &event.WallRemoved{Wall: w.ID, Name: w.Info.Name}, rules.Result{})
}

func (d Decider) ChooseSide(c *ChooseSide) (rules.Decision, error) {
	w, rooms := d.State.WallTable.Get(c.Wall), state.Sorted(c.Rooms)
	switch {
	case w == nil:
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound,
			"cannot choose a side: there is no information barrier with the id %q", c.Wall)
	case c.Side != event.SideA && c.Side != event.SideB:
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid,
			"cannot choose a side of information barrier %q: name %s or %s", w.Info.Name, d.State.Called(w.Info.A),
			d.State.Called(w.Info.B))
	}
	for _, id := range rooms {
		r := d.State.RoomTable.Get(id)
		if r == nil {
			return rules.Decision{}, refusal.InRoom(id, refusal.CodeNotFound, "cannot choose a side: there is no room %s", id)
		}
		if d.State.RoomSide(w.ID, id) != event.SideBoth {
			return rules.Decision{}, refusal.InRoom(id, refusal.CodeConflict,
				"cannot choose a side for room %q: information barrier %q has not frozen it, and a room never "+
					"changes sides", r.Info.Name, w.Info.Name).Breaks(state.RuleFrozen, "")
		}
	}
	return rules.Decision{Events: d.sided([]event.Claim{{Wall: w.ID, Side: c.Side, Rooms: rooms}}, true)}, nil
}

// inBoth returns the accounts that would be on both sides of a wall, ascending.
func inBoth(s *state.State, info *event.WallInfo) (both []event.Principal) {
	for u := range s.Dir.UsersIn(info.A) {
		if !u.URI.Parked() && s.Dir.Contains(info.B, u.URI) {
			both = append(both, u.URI)
		}
	}
	return state.Sorted(both)
}
