package coverage

import (
	"fmt"
	"slices"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/oversight"
	"parley/projections/chat/internal/state"
)

// A group with a claim value stands for people whom only the provider knows. So a change of the mapping counts as if
// anybody could join or leave the group, even if it has no members yet.

// Remappings returns an effect for each group through which some events change what a claim value means for a
// safeguard: the group gets another value, or comes under other safeguards.
func Remappings(s *state.State, events []event.Draft, now event.Time) (effects []effect.Effect, err error) {
	if !slices.ContainsFunc(events, func(e event.Draft) bool { return mayRemap(s, e.Event) }) {
		return nil, nil
	}
	after := s.Clone()
	if err := after.FoldDrafts(events, now); err != nil {
		return nil, err
	}
	c := newComparison(s, after, now, false)
	withCategories := c.before.differ() || c.after.differ()
	judged := map[event.GroupID]bool{}
	for _, g := range slices.Concat(slices.Collect(s.MappedGroups()), slices.Collect(after.MappedGroups())) {
		if judged[g.ID] {
			continue
		}
		judged[g.ID] = true
		was, is := c.before.mappingOf(g.ID, withCategories), c.after.mappingOf(g.ID, withCategories)
		e := effect.On(effect.RemapGroup, effect.Group, g.Info.Name, was.value, is.value)
		switch {
		case was.value != is.value && len(was.safeguards)+len(is.safeguards) > 0:
			e = e.Described("change the claim value of group %q from %q to %q, and with it to whom compliance "+
				"rules apply", g.Info.Name, was.value, is.value)
		case !slices.Equal(was.safeguards, is.safeguards):
			e = e.Described("change which compliance rules apply to people with the claim value %q (group %q)",
				is.value, g.Info.Name)
		default:
			continue
		}
		e.Named = UnlessWholePool(s, []event.Principal{event.GroupPrincipal(g.ID)})
		effects = append(effects, e)
	}
	return effects, nil
}

func mayRemap(s *state.State, e event.Event) bool {
	switch v := e.(type) {
	case *event.GroupCreated:
		return v.Info.ClaimValue != ""
	case *event.GroupChanged:
		if old := s.Dir.Group(v.Group); old != nil && old.Info.ClaimValue != v.Info.ClaimValue {
			return true
		}
		return slices.ContainsFunc(slices.Concat(v.Added, v.Removed), directory.IsGroup) && hasMappedGroup(s)
	case *event.GroupRemoved, *event.CategoryCreated, *event.CategoryChanged:
		return hasMappedGroup(s)
	}
	return false
}

func hasMappedGroup(s *state.State) bool {
	for range s.MappedGroups() {
		return true
	}
	return false
}

// mapping is the claim value of a group, and what depends on the group's members.
type mapping struct {
	value      string
	safeguards []string // sorted keys, only to be compared
}

func (x *coverages) mappingOf(id event.GroupID, withCategories bool) mapping {
	group := x.Dir.Group(id)
	if group == nil {
		return mapping{}
	}
	var keys []string
	above := x.GroupsAbove(id)
	note := func(kind string, key any, listed ...event.Principal) {
		if oversight.ListsAny(above, listed) {
			keys = append(keys, fmt.Sprintf("%s %v", kind, key))
		}
	}
	for w := range x.Walls() {
		note("side A", w.ID, w.Info.A)
		note("side B", w.ID, w.Info.B)
	}
	for v := range x.Oversight.Supervisions() {
		if inForce(v) {
			note("supervision", v.ID, slices.Concat(v.Period.Users, v.Info.Users)...)
		}
	}
	for policy := range x.Oversight.Policies() {
		note("policy", policy.Name, policy.Info.Users...)
	}
	for _, hold := range x.activeHolds {
		note("hold", hold.Name, hold.Info.Authors...)
	}
	if withCategories {
		for _, g := range x.byName {
			note("allowed", g.ID, g.Info.Allowed...)
			note("denied", g.ID, g.Info.Denied...)
		}
	}
	return mapping{group.Info.ClaimValue, state.Sorted(keys)}
}
