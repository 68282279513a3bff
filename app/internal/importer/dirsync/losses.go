package dirsync

import (
	"fmt"
	"hash/crc32"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/policy"
)

// Pending is a mass disabling that waits for a confirmation.
type Pending = adminapi.PendingLeavers

// checksum stands for an account in Pending, which nodes exchange often. A collision adds a leaver to the question.
func (it *item) checksum() uint32 { return crc32.ChecksumIEEE([]byte(it.was)) }

func (it *item) waitsIn(pending Pending) bool {
	_, waits := slices.BinarySearch(pending.Waiting, it.checksum())
	return waits
}

// askOfDisabled notices a sync that disables many accounts.
func (c *comparison) askOfDisabled() {
	classes, tooMany := c.classifyLeavers()
	all := slices.Concat(classes...)
	off, passed := c.leaversInQuestion(classes, tooMany)
	text := fmt.Sprintf("%d accounts would be disabled", len(off))
	empty := !slices.ContainsFunc(c.accounts, func(it *item) bool { return it.entry != nil })
	if empty {
		off, text = all, "the directory has no accounts any more, so all would be disabled"
	}
	if len(off) == 0 {
		return
	}
	text += c.likelyCause(off, empty)
	c.stillPending = Pending{Passed: passed}
	for _, it := range off {
		c.stillPending.Waiting = append(c.stillPending.Waiting, it.checksum())
	}
	slices.Sort(c.stillPending.Waiting)
	c.ask("disabled", text, listed(off), func() { c.holdDisabling(off, empty) })
}

// askOfForbidden notices a sync after which the policies of groups and units forbid chat to many more accounts, or to
// the last administrators. Their tokens would end for good, as if they were disabled.
func (c *comparison) askOfForbidden() {
	if !c.before.Policies().HasGroupGrants() {
		return
	}
	var forbidden []*item
	chatting := 0
	for _, it := range c.accounts {
		if it.was == "" || !c.before.Enabled(it.was) {
			continue
		}
		chatting++
		if it.staysEnabled() && !c.after.Policies().Choose(it.now.Address).Allows() {
			forbidden = append(forbidden, it)
		}
	}
	if tooManyAccountsOf(len(forbidden), chatting) {
		c.askBeforeForbidding("forbidden", fmt.Sprintf("%d accounts", len(forbidden)), forbidden)
	}
	if len(c.after.Administrators(nil, c.Now)) > 0 { // a sync does not know the credentials in configuration files
		return
	}
	administrators := c.before.Administrators(nil, c.Now)
	isOther := func(it *item) bool { return !slices.Contains(administrators, it.was) }
	if last := slices.DeleteFunc(slices.Clone(forbidden), isOther); len(last) > 0 {
		c.askBeforeForbidding("last administrators", "the last accounts with the role administrator", last)
	}
}

func (c *comparison) askBeforeForbidding(topic, whom string, forbidden []*item) {
	text := "with their new groups or units, a policy would forbid chat to " + whom
	c.ask(topic, text, listed(forbidden), func() {
		for _, it := range forbidden {
			// What allowed chat before, and what forbids it afterwards.
			for _, choice := range []policy.Choice{
				c.before.Policies().Choose(it.was), c.after.Policies().Choose(it.now.Address),
			} {
				if directory.IsCollective(choice.Grantee) {
					c.holdPathsTo(it, choice.Grantee)
				}
			}
		}
	})
}

// likelyCause returns what to check before these accounts are disabled, as the end of the question, or "". A server
// answers a missing permission as it answers a deletion or a changed attribute.
func (c *comparison) likelyCause(off []*item, empty bool) string {
	switch {
	case slices.ContainsFunc(off, func(it *item) bool { return it.filtered != nil }):
		return fmt.Sprintf(" (the filter %.200s now leaves people out; check --filter, and that the bind account "+
			"has the permission to read its attributes)", c.Source.Info.Filter)
	case empty:
		return " (check --base, and that the bind account has the permission to read the people below it)"
	}
	return ""
}

// leaversInQuestion returns the leavers who wait, and the others who have not waited since the question arose.
// Those who leave later do not join a pending question until they are too many themselves, over all syncs together:
// otherwise a script could remove everybody a few at a time.
func (c *comparison) leaversInQuestion(classes [][]*item, tooMany func(int) bool) (off []*item, passed []uint32) {
	pending := c.Options.Pending
	earlier, later := make([][]*item, len(classes)), slices.Clone(pending.Passed)
	for i, class := range classes {
		for _, it := range class {
			if it.waitsIn(pending) {
				earlier[i] = append(earlier[i], it)
			} else {
				later = append(later, it.checksum())
			}
		}
	}
	slices.Sort(later)
	later = slices.Compact(later)
	off = inQuestion(tooMany, earlier...)
	switch {
	case len(off) == 0:
		return inQuestion(tooMany, classes...), nil
	case tooMany(len(later)):
		return inQuestion(tooMany, classes...), pending.Passed
	}
	return off, later
}

// classifyLeavers returns the accounts that the sync disables by kind of evidence, so that a few of one kind do not
// wait for many of another kind. It also returns how many are too many. Those whose entry says that they are disabled
// are in no class: they never wait, however many they are.
func (c *comparison) classifyLeavers() (classes [][]*item, tooMany func(int) bool) {
	var displaced, unknown, filtered, withUnit, alone []*item
	for _, it := range c.displaced {
		if c.dir.User(it.was).Info.Active() {
			displaced = append(displaced, it)
		}
	}
	active := 0
	for _, it := range c.accounts {
		if !it.own && it.filtered == nil || it.was == "" || !c.dir.User(it.was).Info.Active() {
			continue
		}
		active++
		switch {
		case !it.turnsOff() || it.filtered != nil && it.filtered.Off:
		case it.filtered != nil:
			filtered = append(filtered, it)
		case it.entry == nil:
			alone = append(alone, it)
		case !it.entry.Off || it.entry.Fault != "": // disabled as a precaution
			unknown = append(unknown, it)
		}
	}
	// Disabling the last two enabled accounts needs a confirmation too, although two are below every threshold.
	tooMany = func(n int) bool { return tooManyAccountsOf(n, active) || n == 2 && active <= 2 }
	if len(alone) > 0 {
		vanished := c.vanishedUnits(alone)
		isWithUnit := func(it *item) bool { return vanished[it.old.Unit] }
		rest := slices.DeleteFunc(slices.Clone(alone), isWithUnit)
		if !tooMany(len(rest)) { // otherwise small units have vanished for the same reason as the rest
			withUnit = slices.DeleteFunc(alone, func(it *item) bool { return !isWithUnit(it) })
			alone = rest
		}
	}
	return [][]*item{displaced, unknown, filtered, withUnit, alone}, tooMany
}

// vanishedUnits returns the units of missing accounts that are gone, or have lost several accounts and kept none.
func (c *comparison) vanishedUnits(missing []*item) map[event.UnitID]bool {
	lost := map[event.UnitID]int{}
	for _, it := range missing {
		lost[it.old.Unit]++
	}
	inhabited := map[event.UnitID]bool{}
	for _, it := range c.accounts {
		if it.entry != nil && lost[it.old.Unit] > 0 && it.now.Unit == it.old.Unit {
			inhabited[it.old.Unit] = true
		}
	}
	vanished := map[event.UnitID]bool{}
	for id, n := range lost {
		vanished[id] = c.unitIsGone(id) || n > 1 && !inhabited[id]
	}
	return vanished
}

func (c *comparison) unitIsGone(id event.UnitID) bool {
	unit := c.unit(id)
	return unit != nil && unit.own && unit.entry == nil
}

// unitLimitsAccess reports whether a unit is within one that a category denies or a barrier names.
func (c *comparison) unitLimitsAccess(id event.UnitID) bool {
	for limiting := range deniedAndSides(c.before) {
		if c.dir.Contains(limiting, event.UnitPrincipal(id)) {
			return true
		}
	}
	return false
}

// holdDisabling keeps accounts enabled. If some are missing, the units that are missing stay too, with their groups.
func (c *comparison) holdDisabling(off []*item, empty bool) {
	missing := false
	for _, it := range off {
		if it.entry != nil {
			c.distrust(it, false)
			continue
		}
		c.holdEntirely(it)
		missing = missing || it.own
	}
	if !missing {
		return
	}
	for _, it := range c.all() {
		hasVanished := empty || it.kind == bulk.KindUnit || c.unitIsGone(it.old.Unit)
		if it.own && it.entry == nil && hasVanished && (it.kind != bulk.KindUser || it.old.Origin.Off) {
			c.holdEntirely(it)
		}
	}
}

// askOfEmptied notices many groups that lose all their members.
func (c *comparison) askOfEmptied() {
	left := map[*item]bool{} // by somebody who stays: a leaver may have been the only member of many groups
	for _, it := range slices.Concat(c.groups, c.accounts) {
		for _, g := range it.leaves {
			left[g] = left[g] || !it.now.Origin.Off
		}
	}
	filled := 0
	var gone, present, ofLeavers []*item
	for _, g := range c.groups {
		if !g.own || g.was == "" || isEmpty(c.dir.Members(g.was)) {
			continue
		}
		filled++
		switch {
		case !isEmpty(c.after.Directory().Members(g.was)):
		case !left[g]:
			ofLeavers = append(ofLeavers, g)
		case g.entry == nil:
			gone = append(gone, g)
		default:
			present = append(present, g)
		}
	}
	emptied := inQuestion(func(n int) bool { return tooManyOf(n, filled) }, gone, present)
	if len(emptied) == 0 {
		return
	}
	c.ask("emptied", fmt.Sprintf("%d groups would lose all their members", len(emptied)), listed(emptied), func() {
		for _, g := range slices.Concat(emptied, ofLeavers) { // disabled members have no access to lose
			g.held.members = true
			if g.entry == nil {
				c.holdEntirely(g)
			}
		}
	})
}

// askOfRenamed notices a sync that gives many accounts a new address, which signs their users out. Disabled accounts
// count too, so that a leaver does not change the question.
func (c *comparison) askOfRenamed() {
	known := 0
	var renamed []*item
	for _, it := range c.accounts {
		if it.entry == nil || it.was == "" || it.was.Parked() {
			continue
		}
		known++
		if it.now.Address != it.old.Address {
			renamed = append(renamed, it)
		}
	}
	if !tooManyAccountsOf(len(renamed), known) {
		return
	}
	var concerns []string
	for _, it := range renamed {
		concerns = append(concerns, fmt.Sprintf("%s to %s", it.old.Address, it.now.Address))
	}
	c.ask("renamed", fmt.Sprintf("%d accounts would get a new address", len(renamed)), concerns, func() {
		for _, it := range renamed {
			c.holdAddress(it)
		}
	})
}
