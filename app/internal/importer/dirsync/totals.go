package dirsync

import (
	"cmp"
	"fmt"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/dirimport"
	"parley/projections/chat/directory/bulk"
)

// Reasons for skipping an entry or a member that depend on the pool. Package dirimport has the others.
const (
	noID           dirimport.Reason = "no lasting id, or the bind account may not read it"
	poolID         dirimport.Reason = "an id of the kind that pools make"
	repeatedID     dirimport.Reason = "the same id as another entry"
	otherDirectory dirimport.Reason = "comes from another directory of the pool already"
	tooDeep        dirimport.Reason = "a unit that is nested too deeply"
	badAddress     dirimport.Reason = "an address that is not valid"
	takenAddress   dirimport.Reason = "an address that is taken"
	doubtfulFilter dirimport.Reason = "gets no access while the filter cannot be checked"

	unreadableGroup dirimport.Reason = "gets no access while the members of a denied group or of a side of an " +
		"information barrier cannot all be read"

	tooManyGroups  dirimport.Reason = "in more groups than a pool allows"
	ownMember      dirimport.Reason = "the group itself"
	inSkippedGroup dirimport.Reason = "in a group that is skipped"
	circular       dirimport.Reason = "a group of another directory that contains this group"
	listedTwice    dirimport.Reason = "listed twice, such as by name and as its primary group"
	unplanned      dirimport.Reason = "left out for no known reason"
)

// countEntries accounts for every entry that the server has sent.
func (c *comparison) countEntries() {
	skipped := slices.Clone(c.list.Skipped)
	for _, o := range slices.Concat(c.list.Units, c.list.Groups, c.list.Accounts) {
		if reason, is := c.skipped[o]; is && !o.Implied() {
			skipped.Add(reason, o.DN)
		}
	}
	imported := 0
	for _, it := range c.all() {
		if it.entry != nil && !it.entry.Implied() {
			imported++
		}
	}
	c.Report.Entries = totals(c.list.Entries, imported, skipped)
	c.Report.UnknownState = c.unknownStates()
}

// unknownStates counts the accounts whose state is hidden, and says what the plan does with them.
func (c *comparison) unknownStates() []adminapi.SkipReason {
	var hidden dirimport.Tallies
	for _, it := range c.accounts {
		if it.entry == nil || it.entry.StateHidden == "" {
			continue
		}
		result := "disabled"
		if !it.now.Origin.Off {
			result = "still enabled, and would be disabled"
		}
		attributes := it.entry.StateHidden
		hidden.Add(dirimport.Reason(fmt.Sprintf("%s, because the bind account may not read %s. %s",
			result, attributes, dirimport.PermissionFor(attributes))), it.entry.DN)
	}
	return reasons(hidden)
}

// countMembers accounts for every member of every group that the server has sent. The total is from the read, and
// what is imported from the planned memberships.
func (c *comparison) countMembers() {
	total, imported := 0, 0
	var skipped dirimport.Tallies
	for _, group := range c.list.Groups {
		total += len(group.Members) + len(group.SkippedMembers)
		g := c.of[group]
		_, groupIsSkipped := c.skipped[group]
		// Most groups have no other source of members than their list. A denied group also keeps its leavers.
		onlyListed := !groupIsSkipped && !g.opens && !g.denied && len(group.SkippedMembers) == 0
		if onlyListed && g.planned == len(group.Members) {
			imported += g.planned
			continue
		}
		count := func(member string, reason dirimport.Reason) {
			if reason == "" {
				imported++
				return
			}
			if !groupIsSkipped && reason != listedTwice {
				g.partial = true
			}
			if at := slices.IndexFunc(skipped, func(t dirimport.Tally) bool { return t.Reason == reason }); at >= 0 {
				skipped[at].Count++ // without making the text of an example
				return
			}
			skipped.Add(reason, fmt.Sprintf("%.200s in %.200s", member, group.DN))
		}
		for _, m := range group.Members {
			if groupIsSkipped {
				count(m.DN, inSkippedGroup)
			} else {
				count(m.DN, c.whyNotIn(g, m))
			}
		}
		for _, m := range group.SkippedMembers {
			if !groupIsSkipped && c.resolveSkipped(g, m) != nil {
				count(m.Value, "")
			} else {
				count(m.Value, m.Reason)
			}
		}
	}
	c.Report.Members = totals(total, imported, skipped)
}

// whyNotIn returns why a member that a group lists makes no membership, or "" if it makes one.
func (c *comparison) whyNotIn(g *item, member *dirimport.Object) dirimport.Reason {
	it := c.of[member]
	switch {
	case it == nil:
		return cmp.Or(c.skipped[member], unplanned)
	case it == g:
		return ownMember
	case it.countedIn == g:
		return listedTwice
	case slices.Contains(it.want, g):
	case c.overfull[member]:
		return tooManyGroups
	case c.contains(it, g):
		return circular
	case it.kind != bulk.KindGroup || !g.opens: // otherwise its people are in g in its place
		return unplanned
	}
	it.countedIn = g
	return ""
}

func totals(total, imported int, skipped dirimport.Tallies) adminapi.DirectoryTotals {
	return adminapi.DirectoryTotals{Total: total, Imported: imported, Skipped: skipped.Total(),
		Reasons: reasons(skipped)}
}

// reasons returns the tallies for a report, the largest first.
func reasons(tallies dirimport.Tallies) (out []adminapi.SkipReason) {
	for _, t := range tallies {
		example := fmt.Sprintf("%.400s", t.Example)
		out = append(out, adminapi.SkipReason{Reason: string(t.Reason), Count: t.Count, Example: example})
	}
	slices.SortStableFunc(out, func(a, b adminapi.SkipReason) int { return cmp.Compare(b.Count, a.Count) })
	return out
}
