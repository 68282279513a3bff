package chat

import (
	"cmp"
	"slices"
	"strings"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/rules/guests"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// maxRoomsOfInvitation is the most rooms in one AdmitGuest.
const maxRoomsOfInvitation = 50

// checkGuestCommand refuses a guest's command unless its row admits guests, and all but leaving after the end date.
func checkGuestCommand(s *state.State, r *Request, now event.Time) error {
	if r.Trusted || !s.IsGuest(r.By) {
		return nil
	}
	if !rowOf(r.Command).right.guests {
		return Refuse(CodeForbidden, "guests cannot do this").Breaks(guests.RuleAccount, r.By)
	}
	if _, leaves := r.Command.(*Part); leaves {
		return nil
	}
	return s.CheckGuestDate(r.By, now)
}

// admitGuest joins the events of the single commands in one decision, so that all of them take effect or none.
func (d decider) admitGuest(c *chatcmd.AdmitGuest) (all Decision, err error) {
	if err := d.checkAdmission(c); err != nil {
		return Decision{}, err
	}
	next := decider{&rules.Decider{State: d.State.Clone(), Env: d.Env, Origin: d.Origin}}
	for _, step := range d.stepsOfAdmission(c) {
		out, err := rowOf(step).decide(next, step)
		if err == nil {
			out, err = guests.Decider(next).WithGuests(out)
		}
		if err == nil {
			err = next.State.FoldDrafts(out.Events, d.Env.At)
		}
		if err != nil {
			return Decision{}, err
		}
		all.Events = append(all.Events, out.Events...)
	}
	return all, nil
}

func (d decider) checkAdmission(c *chatcmd.AdmitGuest) error {
	isGuest := d.State.IsGuest(c.User)
	switch {
	case rules.LacksRight(&d.Origin, roles.RoomChange):
		return Refuse(CodeForbidden, "%s", roles.Denial(string(d.By), roles.RoomChange)).Breaks(RuleRole, d.By)
	case !isGuest && (d.State.Dir.User(c.User) != nil || directory.Domain(c.User) == d.State.Domain()):
		return Refuse(CodeConflict, "%s is a colleague's address, and cannot be invited as a guest", c.User.Address()).
			Breaks(guests.RuleAccount, c.User)
	case c.Until <= d.Env.At:
		return Refuse(CodeInvalid, "a guest needs an end date in the future").InField("until")
	case len(c.Rooms) == 0 || len(c.Rooms) > maxRoomsOfInvitation:
		return Refuse(CodeInvalid, "a guest needs 1 to %d rooms", maxRoomsOfInvitation).InField("rooms")
	}
	for _, id := range c.Rooms {
		switch room := d.State.RoomTable.Get(id); {
		case room == nil || room.Info.Direct != 0:
			return Refuse(CodeNotFound, "there is no room %s", id).InField("rooms")
		case room.Info.Disabled:
			return Refuse(CodeConflict, "room %q is disabled", room.Info.Name).InField("rooms")
		case !d.State.IsGuestRoom(id):
			const text = "room %q is not in a guest category; create one with `parley category new --guests`, " +
				"and a room in it"
			return Refuse(CodeConflict, text, room.Info.Name).Breaks(guests.RuleRoom, c.User).InField("rooms")
		}
	}
	return nil
}

// stepsOfAdmission returns the commands for the rooms that a guest loses, the account, and the new rooms.
func (d decider) stepsOfAdmission(c *chatcmd.AdmitGuest) (steps []Command) {
	giveRole := func(room *state.Room, role event.Role) {
		access := []event.Access{{Principal: c.User, Role: role}}
		steps = append(steps, &ChangeRoom{ID: room.ID, Info: room.Info, Access: access})
	}
	if account := d.State.Dir.User(c.User); account == nil {
		localPart, _, _ := strings.Cut(c.User.Address(), "@")
		steps = append(steps, &CreateUser{User: c.User, Info: event.UserInfo{
			DisplayName: cmp.Or(c.Name, localPart), Email: c.User.Address(), Enabled: true, GuestUntil: c.Until,
		}})
	} else {
		info := account.Info
		hasEnded := !info.Enabled || info.GuestUntil <= d.Env.At
		for room := range d.State.RoomsOfGuest(c.User) {
			if hasEnded && room.Info.Direct == 0 && !slices.Contains(c.Rooms, room.ID) {
				giveRole(room, 0)
			}
		}
		info.DisplayName, info.Enabled, info.GuestUntil = cmp.Or(c.Name, info.DisplayName), true, c.Until
		steps = append(steps, &ChangeUser{User: c.User, Info: info})
	}
	for _, id := range state.Sorted(c.Rooms) {
		if role := d.State.Role(id, c.User); role&event.RoleMember == 0 {
			giveRole(d.State.RoomTable.Get(id), role|event.RoleMember)
		}
	}
	return steps
}
