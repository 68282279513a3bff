package accounts

import (
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/directory/plan"
	"parley/projections/chat/internal/coverage"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// The provider's groups claim sets a person's memberships in the command that signs them in, so they read nothing with
// their earlier groups. Joining always applies. Leaving waits if it would end a safeguard, unless it changes sides.
// It also waits if the claim has gone missing for too many people.

// isOutdated reports whether a claim would undo a newer change. The sign-in that it belongs to must not go on: some
// providers repeat the groups of the sign-in at each renewal, which would put a mover back on the old side.
func (d Decider) isOutdated(user event.Principal, claim chatcmd.GroupsClaim, signedIn event.Offset) bool {
	return claim.Present && d.State.ClaimOvertaken(user, claim.AsOf, signedIn) &&
		d.State.ClaimIsNews(user, claim.Values)
}

// ClaimNeedsEvent reports whether a claim differs from what the pool knows of a user.
func ClaimNeedsEvent(s *state.State, user event.Principal, claim chatcmd.GroupsClaim) bool {
	return changesGroups(s, user, claim) || changesForm(s, user, claim)
}

// changesGroups is also true when a claim is back. What has waited only because it was missing need not wait any more.
func changesGroups(s *state.State, user event.Principal, claim chatcmd.GroupsClaim) bool {
	isBack := !claim.Missing && s.ClaimWasMissing(user) && len(s.WaitingChanges(user).Groups) > 0
	return claim.Present && (isBack || s.ClaimIsNews(user, claim.Values))
}

func changesForm(s *state.State, user event.Principal, claim chatcmd.GroupsClaim) bool {
	return claim.Form.Name != "" && !claim.Form.Equal(s.ClaimForm(user))
}

// followClaim appends to some events what a claim changes after them. The pool makes these changes, not the caller.
func (d Decider) followClaim(events []event.Draft, user event.Principal, claim chatcmd.GroupsClaim, atSignIn bool,
) ([]event.Draft, error) {
	origin := rules.Origin{By: event.NodePrincipal(d.Node), Node: d.Node, ID: d.ID}.AsPool()
	pool := Decider{&rules.Decider{State: d.State, Env: d.Env, Origin: origin}}
	if changesForm(d.State, user, claim) {
		events = append(events, pool.Draft("", &event.GroupsClaimSeen{User: user, Form: claim.Form}))
	}
	if !changesGroups(d.State, user, claim) {
		return events, nil
	}
	before, err := d.stateAfter(d.State, events)
	if err != nil {
		return nil, err
	}
	pool.State = before
	joins, leaves := before.CompareClaim(user, claim.Values)
	claimed := &event.GroupsClaimed{
		User: user, AtSignIn: atSignIn, Waiting: before.WaitingChanges(user), Missing: claim.Missing,
	}
	if claim.Missing && before.TooManyClaimsMissing(user, d.Env.At) {
		claimed.Waiting.Groups = leaves
	} else if claimed.Waiting.Groups, err = pool.leavesThatWait(user, joins, leaves); err != nil {
		return nil, err
	}
	changes, err := pool.changeMemberships(user, joins, state.Without(leaves, claimed.Waiting.Groups))
	if err != nil {
		return nil, err
	}
	after, err := d.stateAfter(before, changes)
	if err != nil {
		return nil, err
	}
	if err := d.claimKeepsAnAdministrator(before, after, user); err != nil {
		return nil, err
	}
	kept := pool.keepOversight(user, after, &claimed.Waiting)
	return slices.Concat(events, []event.Draft{pool.Draft("", claimed)}, kept, changes), nil
}

// ClaimConcernsPolicy reports whether a claim may change the chat policy of an account that is not disabled.
func ClaimConcernsPolicy(s *state.State, user event.Principal, claim chatcmd.GroupsClaim) bool {
	account := s.Dir.User(user)
	if account == nil || !account.Info.Active() || !s.Book.HasGroupGrants() || !changesGroups(s, user, claim) {
		return false
	}
	joins, leaves := s.CompareClaim(user, claim.Values)
	return slices.ContainsFunc(slices.Concat(joins, leaves), func(id event.GroupID) bool {
		return s.Book.Covers(event.GroupPrincipal(id))
	})
}

// FollowGroupsClaim leaves it to the sign-in to refuse a claim that is outdated, or about another person.
func (d Decider) FollowGroupsClaim(c *chatcmd.FollowGroupsClaim) (rules.Decision, error) {
	_, notBindable := d.binding(c.User, c.Issuer, c.Subject)
	isDue := notBindable == nil && ClaimConcernsPolicy(d.State, c.User, c.Groups)
	if !isDue || d.isOutdated(c.User, c.Groups, c.Groups.AsOf) {
		return rules.Decision{}, nil
	}
	events, err := d.followClaim(nil, c.User, c.Groups, true)
	return rules.Decision{Events: events}, err
}

func (d Decider) stateAfter(s *state.State, events []event.Draft) (*state.State, error) {
	after := s.Clone()
	return after, after.FoldDrafts(events, d.Env.At)
}

// leavesThatWait returns those of some groups that a user may not leave without an administrator, by id.
func (d Decider) leavesThatWait(user event.Principal, joins, leaves []event.GroupID) ([]event.GroupID, error) {
	complete, err := d.stateAfter(d.State, d.membershipEvents(user, joins, leaves))
	if err != nil {
		return nil, err
	}
	target := complete.SidesOf(complete.Dir.User(user))
	var waiting, oldSide, others []event.GroupID
	for _, id := range leaves {
		sides := d.State.SidesOfGroup(id)
		switch left := sides.A.But(target.A).Or(sides.B.But(target.B)); {
		case left.But(target.A.Or(target.B)).Any(): // the user would be on no side of some barrier
			waiting = append(waiting, id)
		case left.Any():
			oldSide = append(oldSide, id)
		default:
			others = append(others, id)
		}
	}
	present, err := d.stateAfter(d.State, d.membershipEvents(user, joins, oldSide))
	if err != nil {
		return nil, err
	}
	for _, id := range others {
		leave := d.membershipEvents(user, nil, []event.GroupID{id})
		losses, err := coverage.LossesOf(present, leave, d.Env.At, false)
		if err != nil {
			return nil, err
		}
		next, err := d.stateAfter(present, leave)
		if err != nil {
			return nil, err
		}
		if len(losses) > 0 || endsDenial(present, next, user) {
			waiting = append(waiting, id)
		} else {
			present = next
		}
	}
	return state.Sorted(waiting), nil
}

// endsDenial reports whether a category or a policy keeps a user out in one state, and not in a later one.
func endsDenial(before, after *state.State, user event.Principal) (ends bool) {
	if !before.Book.Choose(user).Allows() && after.Book.Choose(user).Allows() {
		return true
	}
	was, is := before.Dir.ReachOf(user, nil), after.Dir.ReachOf(user, nil)
	before.CategoryTable.Scan(func(g *state.CategoryRow) bool {
		ends = g.Denied.Has(user, was) && !g.Denied.Has(user, is)
		return !ends
	})
	return ends
}

// membershipEvents has the joins first, so that somebody who changes sides is on a side after each event.
func (d Decider) membershipEvents(user event.Principal, joins, leaves []event.GroupID) (events []event.Draft) {
	for i, id := range slices.Concat(joins, leaves) {
		changed := &event.GroupChanged{Group: id, Info: d.State.Dir.Group(id).Info}
		if i < len(joins) {
			changed.Added = []event.Principal{user}
		} else {
			changed.Removed = []event.Principal{user}
		}
		events = append(events, d.Draft("", changed))
	}
	return events
}

// changeMemberships is membershipEvents with the directory's limits, and ends the sessions that lose their right.
func (d Decider) changeMemberships(user event.Principal, joins, leaves []event.GroupID) ([]event.Draft, error) {
	const what = "apply the provider's groups"
	p := d.State.Plan()
	for _, id := range leaves {
		if f := p.RemoveMember(id, user); f != nil {
			return nil, state.Faulty(what, f)
		}
	}
	for _, id := range joins {
		if f := p.AddMember(id, user); f != nil {
			return nil, state.Faulty(what, f)
		}
	}
	events := d.membershipEvents(user, joins, leaves)
	for _, session := range rules.Lose(d.State, p) {
		events = append(events, d.Parted(&session, event.PartKicked))
	}
	return events, nil
}

// keepOversight lists a user by address in each supervision and content policy that they leave with their old side,
// and notes these as waiting.
func (d Decider) keepOversight(user event.Principal, after *state.State, waiting *event.WaitingChanges,
) (events []event.Draft) {
	leaves := func(list []event.Principal) bool {
		return coverage.Includes(d.State, list, user) && !coverage.Includes(after, list, user)
	}
	only := []event.Principal{user}
	for v := range d.State.Oversight.Supervisions() {
		if v.Removed || !leaves(v.Info.Users) && !leaves(v.Period.Users) {
			continue
		}
		set := &event.SupervisionSet{Supervision: v.ID, Name: v.Name, Info: v.Info}
		if leaves(v.Period.Users) {
			set.AtOnce = only
		}
		if leaves(v.Info.Users) {
			set.Info.Users = state.Sorted(slices.Concat(v.Info.Users, only))
			waiting.Supervisions = append(waiting.Supervisions, v.Name)
		}
		events = append(events, d.Draft("", set))
	}
	for policy := range d.State.Oversight.Policies() {
		if leaves(policy.Info.Users) {
			policy.Info.Users = state.Sorted(slices.Concat(policy.Info.Users, only))
			waiting.ContentPolicies = append(waiting.ContentPolicies, policy.Name)
			events = append(events, d.Draft("", &event.ContentPolicySet{Policy: policy.Name, Info: policy.Info}))
		}
	}
	return events
}

// AcceptGroups makes the waiting changes in the caller's name, so they need the same approvals as by hand.
func (d Decider) AcceptGroups(c *chatcmd.AcceptGroups) (rules.Decision, error) {
	waiting := d.State.WaitingChanges(c.User)
	if !waiting.Any() {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound,
			"no change of the groups of %s is waiting", c.User.Address()).About(c.User)
	}
	changesOversight := len(waiting.Supervisions)+len(waiting.ContentPolicies) > 0
	if changesOversight && rules.LacksRight(&d.Origin, roles.SupervisionChange) {
		return rules.Decision{}, refusal.Refuse(refusal.CodeForbidden,
			"accepting the groups of %s needs the role administrator", c.User.Address()).Breaks(state.RuleRole, d.By)
	}
	events, only := []event.Draft{d.Draft("", &event.GroupsAccepted{User: c.User})}, []event.Principal{c.User}
	for _, name := range waiting.Supervisions {
		v, _ := d.State.Oversight.SupervisionByName(name)
		v.Info.Users = state.Without(v.Info.Users, only)
		events = append(events, d.Draft("", &event.SupervisionSet{Supervision: v.ID, Name: v.Name, Info: v.Info}))
	}
	for _, name := range waiting.ContentPolicies {
		policy, _ := d.State.Oversight.Policy(name)
		policy.Info.Users = state.Without(policy.Info.Users, only)
		events = append(events, d.Draft("", &event.ContentPolicySet{Policy: policy.Name, Info: policy.Info}))
	}
	changes, err := d.changeMemberships(c.User, nil, waiting.Groups)
	if err != nil {
		return rules.Decision{}, err
	}
	return rules.Decision{Events: append(events, changes...)}, nil
}

// checkClaimValues refuses a claim value for a group of a directory. It also refuses one by which callers could take
// themselves off a side of a barrier, unless they may change barriers.
func (d Decider) checkClaimValues(what string, changes []event.Event) error {
	for _, e := range changes {
		v, ok := e.(*event.GroupChanged)
		if !ok || v.Info.ClaimValue == "" || v.Info.ClaimValue == d.State.Dir.Group(v.Group).Info.ClaimValue {
			continue
		}
		group := event.GroupPrincipal(v.Group)
		if source := v.Info.Origin.Directory; d.State.SourceTable.Get(source) != nil {
			return state.Faulty(what, plan.Refuse(plan.Conflict, "D1", group,
				"directory %q sets the members of group %q, so it cannot have a claim value", source, v.Info.Name))
		}
		sides := d.State.SidesOfGroup(v.Group)
		if sides.Any() && d.State.Dir.Contains(group, d.By) && rules.LacksRight(&d.Origin, roles.WallChange) {
			return refusal.Refuse(refusal.CodeForbidden, "nothing was changed: %s may not change the claim value of "+
				"their own side of an information barrier; ask another administrator", d.By).
				Breaks(state.RuleRole, d.By)
		}
	}
	return nil
}
