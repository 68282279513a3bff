package dirsync

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/bulk"
)

// restraint says which changes of an item go ahead while a sync waits for a confirmation.
type restraint uint8

const (
	anyChange restraint = iota
	// noNewAccess: nobody is created or enabled, and only denied groups and sides of barriers are joined.
	noNewAccess
	// keepLimits: nobody leaves such a group either, or moves to another unit or domain.
	keepLimits
	// leaveOnly: accounts are disabled, and leave groups that only give rights. That cannot give anybody access.
	leaveOnly
	disableOnly
)

// held says what is held back of an item.
type held struct {
	restraint  restraint
	partly     bool // it will not be in exactly the groups and units that the directory says
	members    bool // a group keeps the members that it has
	address    bool // an account keeps its address, so no other one can take it
	dropped    bool // it is not created
	stays      bool // it is not removed, although its entry is gone
	distrusted bool // what the directory says of the account is no reason for any access
	disabled   bool // an account is disabled, although all its other changes wait
}

func (it *item) isDropped() bool { return it.held.dropped }

// markPartly notes that an item will be between the old and the new state.
func (it *item) markPartly() {
	it.held.partly = true
	it.held.restraint = max(it.held.restraint, noNewAccess)
}

// unit returns the item of a unit, or nil for the top.
func (c *comparison) unit(id event.UnitID) *item {
	if c.unitsByID == nil {
		c.unitsByID = make(map[event.UnitID]*item, len(c.units))
		for _, it := range c.units {
			c.unitsByID[event.UnitID(it.id)] = it
		}
	}
	return c.unitsByID[id]
}

// parents returns the groups and the unit that an item will be directly in. The unit of a group gives its members
// nothing, and is left out.
func (c *comparison) parents(it *item) []*item {
	parents := slices.DeleteFunc(c.groupsOf(it), func(g *item) bool { return slices.Contains(it.leaves, g) })
	parents = append(parents, it.joins...)
	if in := c.unit(it.now.Unit); in != nil && it.kind != bulk.KindGroup {
		parents = append(parents, in)
	}
	return parents
}

// withAncestors returns an item with all groups and units that contain it before or after the sync.
func (c *comparison) withAncestors(it *item) []*item {
	found, seen := []*item{it}, map[*item]bool{it: true}
	for i := 0; i < len(found); i++ {
		next := slices.Concat(c.parents(found[i]), found[i].leaves)
		if in := c.unit(found[i].old.Unit); in != nil && found[i].kind != bulk.KindGroup {
			next = append(next, in)
		}
		for _, parent := range next {
			if !seen[parent] {
				seen[parent] = true
				found = append(found, parent)
			}
		}
	}
	return found
}

// holdJoins keeps an item out of the groups that it was to join and that are chosen.
func (c *comparison) holdJoins(it *item, chosen func(group *item) bool) {
	if slices.ContainsFunc(it.joins, chosen) {
		it.joins = slices.DeleteFunc(it.joins, chosen)
		it.markPartly()
	}
}

// holdLeaves keeps an item in the groups that it was to leave and that are chosen.
func (c *comparison) holdLeaves(it *item, chosen func(group *item) bool) {
	it.leaves = slices.DeleteFunc(it.leaves, func(g *item) bool {
		if !chosen(g) {
			return false
		}
		it.markPartly()
		c.keepIfGone(g)
		return true
	})
}

// holdMove keeps an item in its unit. A new item has none to stay in, and is not created.
func (c *comparison) holdMove(it *item) {
	if it.was == "" {
		c.holdEntirely(it)
		return
	}
	it.now.Unit = it.old.Unit
	if it.entry != nil && it.old.Origin.DN != "" {
		it.now.Origin.DN = it.old.Origin.DN
	}
	c.keepIfGone(c.unit(it.old.Unit))
	if it.kind != bulk.KindGroup {
		it.markPartly()
	}
}

// holdAddress lets an account keep its address. A new account has none to keep, and is not created.
func (c *comparison) holdAddress(it *item) {
	if it.was == "" {
		c.holdEntirely(it)
		return
	}
	it.held.address = true
	if it.now.Address == it.old.Address {
		return
	}
	if directory.Domain(it.now.Address) != directory.Domain(it.old.Address) {
		it.markPartly()
	}
	it.now.Address, it.now.Origin.AddressFrom = it.old.Address, it.old.Origin.AddressFrom
}

// keepIfGone does not record that a group or unit is gone while something stays in it. Otherwise it would look like
// an older copy when the directory is repaired.
func (c *comparison) keepIfGone(it *item) {
	if it != nil && it.own && it.entry == nil && !it.held.stays {
		c.holdFields(it)
	}
}

// keepOldFields drops the planned fields of an item, except the time of a changed password. That time only takes
// access away, because nodes refuse older Kerberos tickets.
func (it *item) keepOldFields() {
	passwordChanged := it.now.Origin.PasswordChanged
	it.now = it.old
	if it.own && !it.adopted {
		it.now.Origin.PasswordChanged = max(it.old.Origin.PasswordChanged, passwordChanged)
	}
}

// holdFields keeps all fields of an item that the pool has, and its unit.
func (c *comparison) holdFields(it *item) {
	it.held.stays = true
	if it.now.Unit != it.old.Unit {
		c.holdMove(it)
	}
	if it.kind == bulk.KindUser {
		c.holdAddress(it)
	}
	it.keepOldFields()
	it.now.Origin.Off = it.old.Origin.Off || it.held.disabled
	c.keepIfGone(c.unit(it.old.Unit))
}

// holdEntirely holds back all changes of an item, and of a group also those of its members.
func (c *comparison) holdEntirely(it *item) {
	all := func(*item) bool { return true }
	c.holdJoins(it, all)
	c.holdLeaves(it, all)
	it.held.members = true
	if it.was == "" {
		it.held.dropped = true
		it.markPartly()
		return
	}
	c.holdFields(it)
	if it.kind == bulk.KindUser {
		it.held.distrusted = true
		it.markPartly()
	}
	if it.adopted {
		it.own = false
	}
}

// distrust lets an entry take access away from its account, and change nothing else. mayDisable says whether that
// includes disabling it.
func (c *comparison) distrust(it *item, mayDisable bool) {
	planned, disables := it.now, mayDisable && it.turnsOff()
	switch {
	case it.adopted && disables: // it cannot be disabled in the directory without coming from there
		return
	case it.adopted || it.was == "" || it.old.Origin.Off:
		c.holdEntirely(it)
		return
	}
	c.holdAddress(it)
	it.held.distrusted = true
	it.markPartly()
	it.keepOldFields()
	it.now.Unit = planned.Unit // gains.go decides about that
	if disables {
		it.now.Origin.Off = true
		it.now.Origin.Changed = max(it.old.Origin.Changed, planned.Origin.Changed)
		it.now.Origin.HomeChanged = planned.Origin.HomeChanged
	}
}

// holdPathsTo holds back the changes that take an account into or out of a group, unit or domain, at any depth.
func (c *comparison) holdPathsTo(account *item, p event.Principal) {
	if p == event.DomainPrincipal(directory.Domain(account.old.Address)) ||
		p == event.DomainPrincipal(directory.Domain(account.now.Address)) {
		c.holdAddress(account)
	}
	after := c.after.Directory()
	_, isUnit := p.Unit()
	for _, it := range c.withAncestors(account) {
		switch {
		case directory.IsGroup(p):
			c.holdLeaves(it, func(g *item) bool { return c.dir.Contains(p, g.was) })
			c.holdJoins(it, func(g *item) bool { return after.Contains(p, g.principal()) })
		case !isUnit || it.kind == bulk.KindGroup || it.now.Unit == it.old.Unit || it.was == "":
		case c.dir.Contains(p, event.UnitPrincipal(it.old.Unit)) || after.Contains(p, event.UnitPrincipal(it.now.Unit)):
			c.holdMove(it)
		}
	}
}
