package rooms

import (
	"fmt"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// withManager makes the creator a manager of the room (rule R2).
func withManager(access []event.Access, p event.Principal) []event.Access {
	out := make([]event.Access, 0, len(access)+1)
	found := false
	for _, a := range access {
		if a.Principal == p {
			a.Role |= event.RoleManager
			found = true
		}
		out = append(out, a)
	}
	if !found {
		out = append(out, event.Access{Principal: p, Role: event.RoleManager})
	}
	return out
}

// checkAccess refuses invalid roles, and lists all principals that cannot have theirs.
func (d Decider) checkAccess(id event.RoomID, info *event.RoomInfo, cat *state.CategoryRow,
	access []event.Access, restores bool) error {
	if len(access) > rules.MaxPrincipals {
		return refusal.InRoom(id, refusal.CodeTooLarge, "cannot set the roles of room %q: the list has %d principals; the maximum is %d", info.Name, len(access), rules.MaxPrincipals)
	}
	var bad refusal.Faults
	roles := make(map[event.Principal]event.Role, len(access))
	for i, a := range access {
		if err := rules.CheckPrincipal("", a.Principal); err != nil {
			bad.Add(i, refusal.AsRefusal(err).About(a.Principal))
		} else if _, twice := roles[a.Principal]; twice {
			bad.Add(i, refusal.InRoom(id, refusal.CodeInvalid, "%s is listed twice", a.Principal).About(a.Principal))
		}
		roles[a.Principal] = a.Role
	}
	if err := bad.Refusal(fmt.Sprintf("set the roles of room %q", info.Name)); err != nil {
		return err
	}
	for i, a := range access {
		f := d.checkRole(id, a)
		if f == nil && a.Role != 0 {
			f = d.UnlessRestoring(restores, d.checkRoleHasEffect(id, info, cat, a, roles))
		}
		if f != nil {
			bad.Add(i, f)
		}
	}
	return bad.Refusal(fmt.Sprintf("set the roles of room %q", info.Name))
}

// checkRole refuses an unknown role, and a role for an unknown principal (D3).
func (d Decider) checkRole(id event.RoomID, a event.Access) *refusal.Refusal {
	switch {
	case a.Role == 0:
		return nil
	case a.Role&^(event.RoleMember|event.RoleManager|event.RolePresenter) != 0:
		return refusal.InRoom(id, refusal.CodeInvalid, "%s has the role number %d, which does not exist", a.Principal, a.Role).About(a.Principal)
	case !d.State.Dir.Exists(a.Principal):
		return refusal.InRoom(id, refusal.CodeNotFound, "%s does not exist", a.Principal).Breaks("D3", a.Principal)
	}
	return nil
}

// checkRoleHasEffect refuses a role for a principal outside the category (R1), and for a presenter of a room that has
// none (R6) or who is not a member (R5). roles are all those that the command gives.
func (d Decider) checkRoleHasEffect(id event.RoomID, info *event.RoomInfo, cat *state.CategoryRow, a event.Access,
	roles map[event.Principal]event.Role) *refusal.Refusal {
	var buf [state.ReachHint]directory.Ref
	switch {
	case !cat.Info.Guests && d.State.IsGuest(a.Principal):
		const text = "%s is a guest, and guests can be members only of the rooms of a guest category"
		return refusal.InRoom(id, refusal.CodeForbidden, text, a.Principal.Address()).Breaks("R1", a.Principal)
	case !cat.Covers(a.Principal, d.State.Dir.ReachOf(a.Principal, buf[:0])):
		return outside(id, cat, a.Principal, d.State.Dir.ReachOf(a.Principal, nil))
	case a.Role&event.RolePresenter == 0:
		return nil
	case info.Type != event.RoomAuditorium:
		return refusal.InRoom(id, refusal.CodeInvalid, "%s cannot be a presenter, because only auditoriums have presenters", a.Principal).Breaks("R6", a.Principal)
	}
	var all event.Role
	for _, p := range d.State.Dir.Containing(a.Principal) {
		if r, changed := roles[p]; changed {
			all |= r
		} else {
			all |= d.State.Role(id, p)
		}
	}
	if all&event.RoleMember == 0 && info.Privacy != event.PrivacyOpen {
		return refusal.InRoom(id, refusal.CodeForbidden, "%s cannot be a presenter without being a member; add the role member", a.Principal).Breaks("R5", a.Principal)
	}
	return nil
}

// outside refuses a role for a principal that the category of the room does not cover (R1).
func outside(id event.RoomID, cat *state.CategoryRow, p event.Principal, in []directory.Ref) *refusal.Refusal {
	text := "category %q does not allow %s; an administrator can change that with `parley category set --allowed-members-add`"
	if cat.Denied.Has(p, in) {
		text = "category %q denies %s; an administrator can change that with `parley category set --denied-members-remove`"
	}
	return refusal.InRoom(id, refusal.CodeForbidden, text, cat.Info.Name, p).Breaks("R1", p)
}

// keptOut refuses a caller who may not enter a room: the category does not allow them (R1), or they are not a member (R5).
func (d Decider) keptOut(what string, id event.RoomID) *refusal.Refusal {
	r, u := d.State.RoomTable.Get(id), d.State.Dir.User(d.By)
	if r != nil && u != nil && !d.State.CategoryTable.Get(r.Info.Category).Covers(u.URI, d.State.Dir.Reach(u, nil)) {
		return refusal.InRoom(id, refusal.CodeForbidden, "cannot %s: the category of room %s does not allow %s; an administrator can change that", what, id, d.By).Breaks("R1", d.By)
	}
	return refusal.InRoom(id, refusal.CodeForbidden, "cannot %s: %s is not a member of room %s; a manager of the room can add them", what, d.By, id).Breaks("R5", d.By)
}
