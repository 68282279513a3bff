package accounts

import (
	"cmp"
	"slices"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// WithGroupGrants adds to a decision what follows from the policies of groups and units: the sessions and the access
// end of those whom it moves under a policy that forbids chat. It compares the states before and after, so the
// command does not matter. Its cost grows with the people who move.
func (d Decider) WithGroupGrants(out rules.Decision) (rules.Decision, error) {
	if err := d.keepsPoliciesOfClaims(out.Events); err != nil {
		return rules.Decision{}, err
	}
	moved := d.movedByDirectory(out.Events)
	if len(moved) == 0 && !slices.ContainsFunc(out.Events, grantsToGroups) {
		return out, nil
	}
	next, err := d.stateAfter(d.State, out.Events)
	if err != nil {
		return rules.Decision{}, err
	}
	renamed := newAddresses(out.Events)
	if err := d.keepsPoliciesOfAdmins(next, renamed); err != nil {
		return rules.Decision{}, err
	}
	// Whoever comes into a group by two events is moved by the inner one, so the state before has them all.
	var forbidden []event.Principal
	for _, was := range d.State.AccountsIn(moved) {
		now := cmp.Or(renamed[was], was)
		if d.State.Enabled(was) && next.Dir.User(now) != nil && !next.Book.Choose(now).Allows() {
			forbidden = append(forbidden, now)
		}
	}
	for users := range slices.Chunk(state.Sorted(forbidden), rules.MaxPrincipals) {
		for _, user := range users {
			for x := range next.SessionsOf(user) {
				out.Events = append(out.Events, d.Parted(&x, event.PartKicked))
			}
		}
		out.Events = append(out.Events, d.Draft("", &event.ChatForbidden{Users: users}))
	}
	return out, nil
}

func grantsToGroups(draft event.Draft) bool {
	granted, ok := draft.Event.(*event.PolicyGranted)
	return ok && len(granted.GroupsAndUnits) > 0
}

// movedByDirectory returns the accounts, groups and units that events put into other groups or units, with the
// addresses that they had before. It returns nothing if no policy can depend on that.
func (d Decider) movedByDirectory(events []event.Draft) (moved []event.Principal) {
	if !d.State.Book.HasGroupGrants() {
		return nil
	}
	for i := range events {
		switch v := events[i].Event.(type) {
		case *event.UserRenamed:
			moved = append(moved, v.User)
		case *event.UserChanged:
			if old := d.State.Dir.User(v.User); old != nil && old.Info.Unit != v.Info.Unit {
				moved = append(moved, v.User)
			}
		case *event.GroupCreated: // a later event can put it into another group
			moved = append(moved, v.Members...)
		case *event.GroupChanged:
			moved = append(append(moved, v.Added...), v.Removed...)
		case *event.GroupRemoved:
			moved = append(moved, event.GroupPrincipal(v.Group))
		case *event.UnitChanged:
			if old := d.State.Dir.Unit(v.Unit); old != nil && old.Info.Parent != v.Info.Parent {
				moved = append(moved, event.UnitPrincipal(v.Unit))
			}
		}
	}
	return state.Sorted(moved)
}

// newAddresses returns the addresses that renamed accounts have after some events, by those that they had before.
func newAddresses(events []event.Draft) map[event.Principal]event.Principal {
	first := map[event.Principal]event.Principal{} // by the present address
	for i := range events {
		if v, ok := events[i].Event.(*event.UserRenamed); ok {
			first[v.To] = cmp.Or(first[v.User], v.User)
			delete(first, v.User)
		}
	}
	addresses := make(map[event.Principal]event.Principal, len(first))
	for now, was := range first {
		addresses[was] = now
	}
	return addresses
}

// keepsPoliciesOfAdmins is SparesAdmins for the policies that administrators get through groups and units.
func (d Decider) keepsPoliciesOfAdmins(next *state.State, renamed map[event.Principal]event.Principal) error {
	if !rules.LacksRight(&d.Origin, roles.AdminChange) {
		return nil
	}
	for admin := range d.State.Admins() {
		was, now := admin.Name, cmp.Or(renamed[admin.Name], admin.Name)
		if d.State.Book.Choose(was).Allows() != next.Book.Choose(now).Allows() {
			return refusal.Refuse(refusal.CodeForbidden, "%s may not change whether a policy lets administrator %s "+
				"chat: %s", d.By, was, roles.Needs(roles.AdminChange)).Breaks(state.RuleRole, was)
		}
	}
	return nil
}

// keepsPoliciesOfClaims is keepsPoliciesOfAdmins for the groups that administrators get at their next single sign-on.
// The pool does not know who has a claim value before then, so it assumes that an administrator has each.
func (d Decider) keepsPoliciesOfClaims(events []event.Draft) error {
	mayMatter := slices.ContainsFunc(events, grantsToGroups) ||
		d.State.Book.HasGroupGrants() && slices.ContainsFunc(events, changesGroup)
	if !mayMatter || !rules.LacksRight(&d.Origin, roles.AdminChange) {
		return nil
	}
	next, err := d.stateAfter(d.State, events)
	if err != nil {
		return err
	}
	before, after := policiesOfClaims(d.State), policiesOfClaims(next)
	allowedByDefault := next.Book.ChooseIn("", nil).Allows()
	for _, s := range []*state.State{next, d.State} {
		for group := range s.MappedGroups() {
			value := group.Info.ClaimValue
			allowed, wasDecided := before[value]
			allows, isDecided := after[value]
			getsBan := isDecided && !allows && (allowed || !wasDecided)
			losesPermission := allowed && !isDecided && !allowedByDefault
			if getsBan || losesPermission {
				return refusal.Refuse(refusal.CodeForbidden, "%s may not forbid chat to people with the claim value "+
					"%q, because they can be administrators: %s", d.By, value, roles.Needs(roles.AdminChange)).
					Breaks(state.RuleRole, event.GroupPrincipal(group.ID))
			}
		}
	}
	return nil
}

func changesGroup(draft event.Draft) bool {
	switch draft.Event.(type) {
	case *event.GroupCreated, *event.GroupChanged, *event.GroupRemoved:
		return true
	}
	return false
}

// policiesOfClaims returns for each claim value whose groups have a policy whether these groups allow chat.
func policiesOfClaims(s *state.State) map[string]bool {
	allows := map[string]bool{}
	for group := range s.MappedGroups() {
		ref, _ := s.Dir.Find(event.GroupPrincipal(group.ID))
		if choice := s.Book.ChooseIn("", s.Dir.Above(ref)); choice.Grantee != "" {
			others, isDecided := allows[group.Info.ClaimValue]
			allows[group.Info.ClaimValue] = choice.Allows() && (others || !isDecided)
		}
	}
	return allows
}
