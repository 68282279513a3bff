package dirsync

import (
	"maps"
	"slices"

	"parley/internal/admin/dirimport"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/bulk"
)

// limitingGroups is what a read shows of the denied groups, the sides of barriers, and the groups that are nested in
// those.
type limitingGroups struct {
	members    map[*dirimport.Object]bool   // of any of them; also the units that are denied or sides
	unreadable []map[*dirimport.Object]bool // the visible members of each group that may have more
	gone       []*item                      // those that had members, and of which the read shows nothing
}

// has reports whether an entry is in one of the groups, or at any depth in a unit that is denied or a side.
func (l limitingGroups) has(o *dirimport.Object) bool {
	for o != nil && !l.members[o] {
		o = o.In
	}
	return o != nil
}

// deniedAndSides returns the denials, and the sides of barriers.
func deniedAndSides(s *chat.State) map[event.Principal]string {
	limiting := denials(s)
	maps.Copy(limiting, sides(s))
	return limiting
}

// isLimiting reports whether a group of the pool is one of limiting before the sync, or is nested in one.
func (c *comparison) isLimiting(g *item, limiting map[event.Principal]string) bool {
	return g.was != "" && slices.ContainsFunc(c.dir.ReachOf(g.was, nil), func(r directory.Ref) bool {
		return limiting[c.dir.Principal(r)] != "" && directory.IsGroup(c.dir.Principal(r))
	})
}

// findLimitingGroups sets c.limiting. It runs before accounts are matched, so it follows the entries.
func (c *comparison) findLimitingGroups() {
	limiting, seen := deniedAndSides(c.before), map[*dirimport.Object]bool{}
	missing := map[string]bool{} // by normal DN: groups that had members at the last sync, and are deleted or hidden
	var groups []*dirimport.Object
	for _, g := range c.groups {
		switch {
		case !g.own || !c.isLimiting(g, limiting):
		case g.entry != nil:
			groups, seen[g.entry] = append(groups, g.entry), true
		case g.old.Origin.DN != "" && !isEmpty(c.dir.Members(g.was)):
			missing[dirimport.Normal(g.old.Origin.DN)] = true
			// If an entry contained it, that entry shows whether it is still a member.
			hasEntry := func(outer *item) bool { return outer.entry != nil && c.isLimiting(outer, limiting) }
			if limiting[g.was] != "" || !slices.ContainsFunc(c.groupsOf(g), hasEntry) {
				c.limiting.gone = append(c.limiting.gone, g)
			}
		}
	}
	for _, unit := range c.units {
		if unit.entry != nil && limiting[unit.was] != "" {
			seen[unit.entry] = true
		}
	}
	hidesPeople := func(m dirimport.SkippedMember) bool {
		return stopsNewcomers(m.Reason) || len(missing) > 0 && missing[dirimport.Normal(m.Value)]
	}
	for i := 0; i < len(groups); i++ {
		for _, m := range groups[i].Members {
			if m.Kind == bulk.KindGroup && !seen[m] && c.skipped[m] != otherDirectory {
				groups = append(groups, m)
			}
			seen[m] = true
		}
		for _, m := range groups[i].Ambiguous {
			seen[m] = true
		}
		if slices.ContainsFunc(groups[i].SkippedMembers, hidesPeople) {
			visible := map[*dirimport.Object]bool{}
			for _, m := range groups[i].Members {
				visible[m] = true
			}
			c.limiting.unreadable = append(c.limiting.unreadable, visible)
		}
	}
	c.limiting.members = seen
}

// newcomersWait is added to the question that holds them back.
const newcomersWait = "; the group may only be hidden, so no account is created or enabled until this is confirmed"

// holdNewcomers admits nobody while a question keeps the members of a denied group or a side that is gone. The group
// may only be hidden, and have new members.
func (c *comparison) holdNewcomers() {
	if !c.keepsMissingGroup() {
		return
	}
	for _, it := range c.accounts {
		if it.was == "" || it.turnsOn() {
			c.holdEntirely(it)
		}
	}
}

func (c *comparison) keepsMissingGroup() bool {
	return slices.ContainsFunc(c.limiting.gone, func(g *item) bool { return g.held.stays })
}

// stopsNewcomers reports whether anybody could be in a group through a member that is skipped for this reason. An entry
// whose class is hidden may be a group. A name without an entry is no such case: most are those of deleted people.
func stopsNewcomers(reason dirimport.Reason) bool {
	return hidesMembers(reason) || reason == dirimport.ClassesHidden
}

// whyNotAdmitted returns why no account may be created or enabled for an entry, or "".
func (c *comparison) whyNotAdmitted(o *dirimport.Object) dirimport.Reason {
	if c.list.FilterDoubt != "" {
		return doubtfulFilter
	}
	for _, visible := range c.limiting.unreadable {
		if !visible[o] {
			return unreadableGroup
		}
	}
	return ""
}

// restrictsAccount reports whether the pool has an account with the id or an address of an entry, and the entry takes
// access away from it. That does not wait until the person may be admitted.
func (c *comparison) restrictsAccount(o *dirimport.Object, byID *item) bool {
	losesAccess := func(it *item) bool { return o.Off || c.limiting.has(o) && !it.own && !it.old.Origin.Off }
	if byID != nil {
		return losesAccess(byID)
	}
	return slices.ContainsFunc(c.accountsOf(o), losesAccess)
}

// keepOutIfUnsure leaves the account of an entry disabled, or takes it over disabled, if the person may not be
// admitted.
func (c *comparison) keepOutIfUnsure(it *item) {
	isAdmitted := it.old.Origin.DN != "" && !it.old.Origin.Off
	if isAdmitted || it.entry.Off {
		return
	}
	if reason := c.whyNotAdmitted(it.entry); reason != "" {
		it.now.Origin.Off = true
		c.setAside(it.entry, "it is enabled in the directory, but %s, so its account is disabled", reason)
	}
}
