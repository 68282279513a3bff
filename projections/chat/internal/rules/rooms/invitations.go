package rooms

import (
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// Limits of invitations.
const (
	MaxInvitations  = 1_000_000 // kept in a pool; above it nobody is invited
	invitedPerEvent = 10_000
)

// ReadInvitations says that By has seen the invitations up to an id (State.Invitations).
type ReadInvitations struct {
	UpTo uint64 `wire:"1"`
}

// invite adds invitations for the users who become members of a room, by name or through a group or unit. A domain and
// "everyone" invite nobody. Existing members and the caller are not invited. The category must allow invitations as
// well (R11).
func (d Decider) invite(events []event.Draft, room event.RoomID, info *event.RoomInfo, cat *state.CategoryRow,
	access []event.Access) []event.Draft {
	if !cat.Info.Invitations || info.Invitations != event.InvitationsInherit || info.Disabled {
		return events
	}
	shared := d.State.SharedIn(room)
	var buf [state.ReachHint]directory.Ref
	var list []event.Invitation
	consider := func(u *state.User) {
		in := d.State.Dir.Reach(u, buf[:0])
		if u.URI != d.By && cat.Covers(u.URI, in) && (d.State.Role(room, u.URI)|shared.Role(in))&event.RoleMember == 0 {
			list = append(list, event.Invitation{User: u.URI, ID: d.State.Box.Next(u.URI)})
		}
	}
	for _, a := range access {
		if a.Role&event.RoleMember == 0 || a.Principal == state.Everyone {
			continue
		}
		if _, whole := a.Principal.Domain(); whole {
			continue
		}
		if u := d.State.Dir.User(a.Principal); u != nil {
			consider(u)
			continue
		}
		for u := range d.State.Dir.UsersIn(a.Principal) {
			consider(u)
		}
	}
	slices.SortFunc(list, func(a, b event.Invitation) int { return strings.Compare(string(a.User), string(b.User)) })
	list = slices.Compact(list)
	if d.State.Box.Len()+len(list) > MaxInvitations {
		return events
	}
	for part := range slices.Chunk(list, invitedPerEvent) {
		events = append(events, d.Draft(room, &event.Invited{Invitations: part}))
	}
	return events
}

// ReadInvitations moves the mark of what By has seen. It never moves back.
func (d Decider) ReadInvitations(c *ReadInvitations) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	last, read := d.State.Box.Last(d.By)
	if c.UpTo > last {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot mark the invitations as read: %s has no invitation %d", d.By, c.UpTo).About(d.By)
	}
	if c.UpTo <= read {
		return rules.Decision{}, nil
	}
	return d.One("", &event.InvitationsRead{UpTo: c.UpTo}, rules.Result{})
}
