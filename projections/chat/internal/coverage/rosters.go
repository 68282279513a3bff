package coverage

import (
	"slices"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/oversight"
	"parley/projections/chat/internal/state"
)

// This file finds who leaves a content policy, a supervision or a side of a barrier by a change of the directory.

// roster is the sorted principals to which a safeguard applies. The two states differ if an account is renamed.
type roster struct{ before, after []event.Principal }

// hasRosters reports whether such a safeguard depends on accounts, groups or units.
func hasRosters(s *state.State) bool {
	for p := range s.Oversight.Policies() {
		if len(p.Info.Users) > 0 {
			return true
		}
	}
	return hasSupervision(s) || s.WallTable.Len() > 0
}

func (c *comparison) compareRosters(people []person, groups, arrived []event.Principal) {
	if !hasRosters(c.before.State) {
		return
	}
	people = slices.DeleteFunc(slices.Clone(people), c.staysInPlace)
	authors := slices.Concat(people, c.successors(arrived))
	for old := range c.before.Oversight.Policies() {
		now, _ := c.after.Oversight.Policy(old.Name)
		c.addLeavers(effect.On(effect.LeavePolicy, effect.ContentPolicy, old.Name),
			nameOrKind("content policy", old.Name, c.named), authors, groups, roster{old.Info.Users, usersOf(&now)})
	}
	for old := range c.before.Oversight.Supervisions() {
		now, _ := c.after.Oversight.Supervision(old.ID)
		c.addLeavers(effect.On(effect.LeaveSupervision, effect.Supervision, old.Name),
			nameOrKind("supervision", old.Name, c.named), authors, groups, rostersOf(&old, &now)...)
	}
	// A removed account reads nothing, and a new one at its address has none of its rooms.
	remaining := slices.DeleteFunc(slices.Clone(people), func(p person) bool { return p.after == nil })
	for old := range c.before.Walls() {
		now, _ := c.after.Wall(old.ID)
		c.addLeavers(effect.On(effect.LeaveSide, effect.Barrier, old.ID),
			"a side of "+nameOrKind("barrier", old.Info.Name, c.named), remaining, nil,
			roster{[]event.Principal{old.Info.A}, []event.Principal{now.Info.A}},
			roster{[]event.Principal{old.Info.B}, []event.Principal{now.Info.B}})
	}
}

// successors pairs each renamed account with the account that gets its earlier address, as if they were one person. The
// pool cannot tell a new employee from somebody whose account is made again.
func (c *comparison) successors(arrived []event.Principal) (pairs []person) {
	for _, address := range arrived {
		successor := c.after.Dir.User(address)
		for _, owner := range c.before.PeopleTable.Owners(address) {
			earlier := c.before.Dir.User(c.before.PeopleTable.Account(owner.ID))
			if successor != nil && earlier != nil && earlier.Number() != successor.Number() {
				pairs = append(pairs, person{before: earlier, after: successor})
			}
		}
	}
	return pairs
}

// staysInPlace reports whether an account keeps its address, groups and units.
func (c *comparison) staysInPlace(p person) bool {
	var was, is [state.ReachHint]directory.Ref
	return p.after != nil && p.after.URI == p.before.URI &&
		slices.Equal(c.before.Dir.Reach(p.before, was[:0]), c.after.Dir.Reach(p.after, is[:0]))
}

// rostersOf returns who is supervised in the open period, and who will be in the next one.
func rostersOf(old, now *oversight.Supervision) []roster {
	rosters := []roster{{old.Period.Users, now.Period.Users}}
	if !old.Removed {
		rosters = append(rosters, roster{old.Info.Users, now.Info.Users})
	}
	return rosters
}

// addLeavers notes a loss if one of some people, or else one of some groups, leaves a roster of a safeguard.
func (c *comparison) addLeavers(loss effect.Effect, safeguard string, people []person, groups []event.Principal,
	rosters ...roster,
) {
	var leavers []event.Principal
	for _, p := range people {
		if slices.ContainsFunc(rosters, func(r roster) bool { return c.leaves(p, r) }) {
			leavers = append(leavers, p.before.URI)
		}
	}
	if len(leavers) > 0 {
		c.addFor(leavers, loss.Described("take %s out of %s", SomePeople(leavers), safeguard))
		return
	}
	for _, group := range groups {
		if slices.ContainsFunc(rosters, func(r roster) bool { return c.groupLeaves(group, r) }) {
			loss.Details = []string{string(group)}
			c.add(loss.Described("no longer put people who join %s under %s", c.before.Called(group), safeguard))
		}
	}
}

// leaves reports whether a person leaves a roster. A removed account does, unless a new one at its address would be on
// the roster.
func (c *comparison) leaves(p person, r roster) bool {
	later := p.before.URI
	if p.after != nil {
		later = p.after.URI
	}
	return Includes(c.before.State, r.before, p.before.URI) && !Includes(c.after.State, r.after, later)
}

// groupLeaves reports whether joining a group no longer puts somebody on a roster.
func (c *comparison) groupLeaves(group event.Principal, r roster) bool {
	isListed := func(s *state.State, list []event.Principal) bool {
		return s.Dir.Exists(group) && slices.ContainsFunc(list, func(p event.Principal) bool {
			return directory.IsGroup(p) && s.Dir.Contains(p, group)
		})
	}
	return isListed(c.before.State, r.before) && !isListed(c.after.State, r.after)
}
