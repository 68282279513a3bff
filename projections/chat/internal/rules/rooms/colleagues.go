package rooms

import (
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// RuleColleagues is the rule for adding members to an open room.
const RuleColleagues = "R22"

// MaxColleagues is the most people in one AddColleagues.
const MaxColleagues = 50

// MayAddColleagues reports whether a user may give AddColleagues for a room.
func MayAddColleagues(s *state.State, r *state.Room, user event.Principal) bool {
	return r.Info.Privacy == event.PrivacyOpen && s.Rights(r.ID, user).Post && s.Listed(r, user)
}

// AddColleagues decides the members that a user adds to an open room.
//
// Rule R22: A user who may post in an open room, and has it in their [room list](#lists-and-unread-messages), can add
// members, up to 50 at once. Each new member must be a person who may already enter the room.
func (d Decider) AddColleagues(c *chatcmd.AddColleagues) (rules.Decision, error) {
	const what = "add people"
	r, _, err := d.Admit(what, c.Room)
	if err != nil {
		return rules.Decision{}, err
	}
	if !MayAddColleagues(d.State, r, d.By) {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeForbidden,
			"cannot %s: the room must be open, and you must have joined it and be allowed to post; ask a manager",
			what).Breaks(RuleColleagues, d.By)
	}
	if len(c.Users) > MaxColleagues {
		return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeTooLarge,
			"cannot add %d people at once; the maximum is %d", len(c.Users), MaxColleagues)
	}
	var access []event.Access
	for _, user := range state.Sorted(c.Users) {
		rights := d.State.Rights(c.Room, user)
		if !rights.Join { // one answer for all reasons, so that it reveals no information barrier
			return rules.Decision{}, refusal.InRoom(c.Room, refusal.CodeForbidden,
				"cannot add %.100s: nobody with this address may enter the room",
				user.Address()).Breaks(RuleColleagues, user)
		}
		if !rights.Member {
			access = append(access, event.Access{Principal: user, Role: d.State.Role(c.Room, user) | event.RoleMember})
		}
	}
	if len(access) == 0 {
		return rules.Decision{Result: rules.Result{Room: c.Room}}, nil
	}
	out, err := d.One(c.Room, &event.RoomChanged{Info: r.Info, Access: access}, rules.Result{Room: c.Room})
	out.Events = d.invite(out.Events, c.Room, &r.Info, d.State.CategoryTable.Get(r.Info.Category), access)
	return out, err
}
