package chat

// This file finds the changes of a guest's end date that are a side effect. A guest has one date for all rooms.

import (
	"slices"
	"strconv"
	"strings"

	"parley/internal/rules/chatcmd"
	"parley/internal/rules/effect"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// withChangedGuestEnd adds the effect of an invitation on an end date that is still to come.
//
// Rule G8: An administrator must confirm an invitation or an import that changes a guest's end date (`needs_force`).
func withChangedGuestEnd(d decider, c Command, out Decision) (Decision, error) {
	admission, admits := c.(*chatcmd.AdmitGuest)
	if !admits || !d.State.IsGuest(admission.User) {
		return out, nil
	}
	if old := d.State.Dir.User(admission.User).Info.GuestUntil; old > d.Env.At {
		out.Effects = append(out.Effects, changeOfGuestEnd(d.State, &d.Origin, admission.User, old, admission.Until)...)
	}
	return out, nil
}

// guestEndsChangedBetween returns the effects of the end dates that differ in a later state.
func guestEndsChangedBetween(before, after *state.State, by *Origin) (effects []effect.Effect) {
	for _, guest := range before.Guests() {
		if renamed, _ := after.Author(guest, before.At()); after.IsGuest(renamed) {
			from, to := before.Dir.User(guest).Info.GuestUntil, after.Dir.User(renamed).Info.GuestUntil
			effects = append(effects, changeOfGuestEnd(after, by, renamed, from, to)...)
		}
	}
	return effects
}

// changeOfGuestEnd returns one effect, or none for the same second: clients differ in how exactly they end a day.
func changeOfGuestEnd(s *state.State, by *Origin, guest event.Principal, from, to event.Time) []effect.Effect {
	old, next := refusal.ToSecond(from), refusal.ToSecond(to)
	if old == next {
		return nil
	}
	where := ""
	if names := knownRoomsOfGuest(s, by, guest); len(names) > 0 {
		where = ", also in " + plain.Count(len(names), "room") + ": " + strings.Join(names, ", ")
	}
	change := effect.OnAccount(effect.ChangeGuestEnd, by.By, guest, int64(to))
	return []effect.Effect{
		change.Described("change the end date of the guest %s from %s to %s%s", guest.Address(), old, next, where),
	}
}

// knownRoomsOfGuest returns the quoted names of an enabled guest's rooms. These are secret, and may be across an
// information barrier, so only an administrator who may read all messages gets them.
func knownRoomsOfGuest(s *state.State, by *Origin, guest event.Principal) (names []string) {
	if !s.Dir.User(guest).Info.Enabled || rules.LacksRight(by, roles.MessageRead) {
		return nil
	}
	for room := range s.RoomsOfGuest(guest) {
		if room.Info.Direct == 0 {
			names = append(names, strconv.Quote(room.Info.Name))
		}
	}
	slices.Sort(names)
	return names
}
