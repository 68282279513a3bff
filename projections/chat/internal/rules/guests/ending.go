package guests

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat/internal/barriers"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/rules/accounts"
	"parley/projections/chat/internal/state"
)

// WithEndedGuests disables the guests whom a decision takes out of their last room.
//
// It refuses to give a guest rooms of both sides of an information barrier. If a new barrier or a change of the
// directory has that effect, it disables the guest instead, because such changes must not wait for a guest.
//
// Rule G5: A guest's access ends at its date, and with the last room.
//
// Rule G6: No enabled guest has rooms on both sides of an information barrier.
func (d Decider) WithEndedGuests(out rules.Decision) (rules.Decision, error) {
	changes := func(e event.Draft) bool { return changesRoomsOfGuests(d.State, &e) }
	if !slices.ContainsFunc(out.Events, changes) {
		return out, nil
	}
	next := d.State.Clone()
	if err := next.FoldDrafts(out.Events, d.Env.At); err != nil {
		return rules.Decision{}, err
	}
	var ends rules.Decision
	for _, guest := range next.Guests() {
		info := next.Dir.User(guest).Info
		if !info.Enabled {
			continue
		}
		connected := connectedBarriers(next, guest)
		if connected.Any() && admits(out.Events, guest) {
			return rules.Decision{}, d.refuseConnection(next, guest, connected)
		}
		if connected.Any() || hasRoom(d.State, guest) && !hasRoom(next, guest) {
			info.Enabled = false
			ends.Events = append(ends.Events, d.Draft("", &event.UserChanged{User: guest, Info: info}))
		}
	}
	after := &rules.Decider{State: next, Env: d.Env, Origin: d.Origin}
	ends, err := accounts.Decider{Decider: after}.WithEndings(ends)
	if err != nil {
		return rules.Decision{}, err
	}
	out.Events = append(out.Events, ends.Events...)
	return out, nil
}

// changesRoomsOfGuests reports whether an event may change which rooms a guest has, or their sides.
func changesRoomsOfGuests(s *state.State, e *event.Draft) bool {
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		return isGuestCategory(s, v.Info.Category)
	case *event.RoomChanged:
		return isGuestCategory(s, v.Info.Category) || s.IsGuestRoom(e.Room)
	case *event.RoomRemoved:
		return s.IsGuestRoom(e.Room)
	case *event.UserChanged:
		return v.Info.GuestUntil != 0
	case *event.CategoryChanged, *event.RoomsSided, *event.WallSet:
		return s.HasGuests()
	}
	return false
}

// admits reports whether events change the people of a room, or a guest's own account.
func admits(events []event.Draft, guest event.Principal) bool {
	return slices.ContainsFunc(events, func(e event.Draft) bool {
		switch v := e.Event.(type) {
		case *event.RoomCreated, *event.RoomChanged:
			return true
		case *event.UserChanged:
			return v.User == guest
		}
		return false
	})
}

// hasRoom reports whether a guest is a member of more than direct conversations.
func hasRoom(s *state.State, guest event.Principal) bool {
	for r := range s.RoomsOfGuest(guest) {
		if r.Info.Direct == 0 {
			return true
		}
	}
	return false
}

// connectedBarriers returns the barriers that have rooms or conversations of a guest on both sides. Exempt and frozen
// rooms are on no side.
func connectedBarriers(s *state.State, guest event.Principal) barriers.Set {
	var all barriers.Sides
	for r := range s.RoomsOfGuest(guest) {
		standing := state.StandingOf(r)
		sides := standing.But(standing.Exempt.Or(standing.Both()))
		all.Add(&sides)
	}
	return all.Both()
}

// refuseConnection tells only administrators the barrier, whose name may be that of a deal.
func (d Decider) refuseConnection(next *state.State, guest event.Principal, connected barriers.Set) error {
	const text = "nothing was changed: the guest %s would be in rooms of both sides of "
	if !d.Trusted {
		return refuse(RuleBarrier, guest, text+"an information barrier", guest.Address())
	}
	return refuse(RuleBarrier, guest, text+"information barrier %q",
		guest.Address(), next.WallsIn(connected)[0].Info.Name)
}

// CheckNewTerms refuses a change of a guest's account that sets a past date, or that seems to restore the access, but
// would not. Invitations and imports do not come here, because they give rooms after the account.
func (d Decider) CheckNewTerms(guest event.Principal, next *event.UserInfo) error {
	if !d.State.IsGuest(guest) || next.GuestUntil == 0 {
		return nil
	}
	old := &d.State.Dir.User(guest).Info
	isOver, hasNewDate := next.GuestUntil <= d.Env.At, next.GuestUntil != old.GuestUntil
	switch {
	case isOver && hasNewDate:
		const text = "the end date %s has passed; to end the access now, run `parley user disable %s`"
		return refusal.Refuse(refusal.CodeInvalid, text, refusal.ToSecond(next.GuestUntil), guest.Address()).
			InField("guest_until")
	case next.Enabled && isOver: // the account may be enabled for a moment longer
		return refuseEnded(d.State, guest, "ended at "+refusal.ToSecond(next.GuestUntil))
	case old.Enabled:
	case next.Enabled && !hasRoom(d.State, guest):
		return refuseEnded(d.State, guest, "ended with the last room")
	case !next.Enabled && hasNewDate:
		return refuseEnded(d.State, guest, "has ended, and a new date alone does not restore it")
	}
	return nil
}

// refuseEnded names the command that restores a guest's access.
func refuseEnded(s *state.State, guest event.Principal, how string) error {
	remedy := "invite the guest again: `parley user invite --guest --room ROOM --until DATE %[1]s`"
	if hasRoom(s, guest) {
		remedy = "set a later date and enable the account: `parley user set %[1]s --guest-until DATE --disabled=false`"
	}
	return refuse(RuleEnd, guest, "the guest access of %[1]s %[2]s; "+remedy, guest.Address(), how)
}
