package dirsync

import (
	"cmp"
	"fmt"
	"slices"

	"parley/internal/admin/dirimport"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/directory/plan"
)

// visit says how far nest is with a group.
type visit uint8

const (
	unvisited visit = iota
	begun
	ended
)

// nest finds the groups that each item is to be in. Afterwards c.groups has each group before those that it will contain.
func (c *comparison) nest() {
	slices.SortFunc(c.groups, func(a, b *item) int { return cmp.Compare(a.id, b.id) }) // so that each run opens a cycle at the same place
	var inner []*item
	for _, g := range c.groups {
		c.visit(g, &inner)
	}
	slices.Reverse(inner)
	c.groups = inner
	limiting := deniedAndSides(c.before)
	for _, g := range c.groups {
		g.denied = slices.ContainsFunc(g.want, func(in *item) bool { return in.denied }) || c.isLimiting(g, limiting)
		if g.denied && g.entry != nil {
			c.putAmbiguous(g, g.entry, map[*dirimport.Object]bool{})
		}
	}
}

// putAmbiguous puts all people into a denied group whom a memberUid may mean. Like fill it looks into the groups that
// are replaced by their members; seen has the entries that it has looked into.
func (c *comparison) putAmbiguous(g *item, from *dirimport.Object, seen map[*dirimport.Object]bool) {
	seen[from] = true
	for _, m := range from.Ambiguous {
		if it := c.of[m]; it != nil && !slices.Contains(it.want, g) {
			it.want = append(it.want, g)
		}
	}
	for _, m := range from.Members {
		if g.opens && m.Kind == bulk.KindGroup && !seen[m] && (c.of[m] == nil || !slices.Contains(c.of[m].want, g)) {
			c.putAmbiguous(g, m, seen)
		}
	}
}

// visit gives a group its members, and adds it to done after the groups in it.
func (c *comparison) visit(g *item, done *[]*item) {
	if g.visit != unvisited {
		return
	}
	g.visit = begun
	if g.entry != nil {
		var kids []*item
		for _, m := range g.entry.Members {
			if m.Kind == bulk.KindGroup && c.of[m] != nil {
				kids = append(kids, c.of[m])
			}
		}
		slices.SortFunc(kids, func(a, b *item) int { return cmp.Compare(a.id, b.id) })
		for _, kid := range kids {
			c.visit(kid, done)
		}
		c.fill(g, g.entry, nil)
	}
	g.visit = ended
	*done = append(*done, g)
}

// fill puts the members of an entry into g. A group that cannot be a member, because it contains g or was set aside, is replaced by its
// members at any depth, so that g has the same people. opened has the groups that were replaced; nil for g's own entry.
func (c *comparison) fill(g *item, from *dirimport.Object, opened map[*dirimport.Object]bool) {
	inside := opened != nil
	for _, m := range from.Members {
		switch it := c.of[m]; {
		case m == g.entry || m.Kind == bulk.KindGroup && opened[m]:
		case m.Kind == bulk.KindGroup && (it == nil || it.own && (inside || it.visit == begun)):
			if !inside && it != nil {
				c.setAside(g.entry, "it and its member %s contain each other; it gets the people of that group in its place", m.DN)
			}
			if opened == nil {
				opened = map[*dirimport.Object]bool{}
			}
			opened[m], g.opens = true, true
			c.fill(g, m, opened)
		case it != nil && !c.contains(it, g):
			it.put(g)
		}
	}
	for _, m := range from.SkippedMembers {
		g.unread = g.unread || hidesMembers(m.Reason)
		if it := c.resolveSkipped(g, m); it != nil {
			it.put(g)
		}
	}
}

// hidesMembers reports whether a skipped value stands for any number of members.
func hidesMembers(reason dirimport.Reason) bool {
	switch reason {
	case dirimport.MembersHidden, dirimport.BadGroupNumber,
		dirimport.BadMemberURL, dirimport.RefusedMemberURL, dirimport.HiddenInMemberURL:
		return true
	}
	return false
}

// resolveSkipped returns the member of g that this directory has skipped and another one has, or nil.
func (c *comparison) resolveSkipped(g *item, m dirimport.SkippedMember) *item {
	if !c.mayHaveAccount(m) {
		return nil
	}
	return c.fromAbroad(g, m.Value)
}

func (it *item) put(g *item) {
	if n := len(it.want); n == 0 || it.want[n-1] != g {
		it.want = append(it.want, g)
	}
}

// contains reports whether a group of another directory contains g.
func (c *comparison) contains(it, g *item) bool {
	return !it.own && it.kind == bulk.KindGroup && g.was != "" && c.dir.Contains(it.was, g.was)
}

// fromAbroad returns the member of g that another directory has under a name, or nil.
func (c *comparison) fromAbroad(g *item, name string) *item {
	if c.abroad == nil {
		c.abroad = map[string]*item{}
		for _, it := range slices.Concat(c.groups, c.accounts) {
			if c.elsewhere(it) {
				c.abroad[dirimport.Normal(it.old.Origin.DN)] = it
			}
		}
	}
	if len(c.abroad) == 0 {
		return nil
	}
	if it := c.abroad[dirimport.Normal(name)]; it != nil && !c.contains(it, g) {
		return it
	}
	return nil
}

// denials returns the groups, units and domains that a category denies, or whose policy forbids chat. Each has one
// cause, in words that go before its name.
func denials(s *chat.State) map[event.Principal]string {
	out := map[event.Principal]string{}
	for cat := range s.Categories() {
		for _, p := range cat.Info.Denied {
			if directory.IsCollective(p) && p != event.Everyone {
				out[p] = fmt.Sprintf("category %q denies", cat.Info.Name)
			}
		}
	}
	for grant := range s.Policies().GroupGrants() {
		if granted, _ := s.Policies().Policy(grant.Scope); !granted.Info.Enabled {
			out[grant.User] = fmt.Sprintf("policy %q forbids chat to", grant.Scope)
		}
	}
	return out
}

// compareMembers finds who joins and leaves the groups of the directory.
func (c *comparison) compareMembers() {
	own := make([]*item, c.dir.Size())
	for _, g := range c.groups {
		if r, ok := c.dir.Find(g.was); ok && g.own {
			own[r] = g
		}
	}
	for _, it := range slices.Concat(c.groups, c.accounts) {
		in, others := c.dir.In(it.was), 2 // a unit and a domain count too
		for _, r := range in {
			if g := own[r]; g != nil {
				g.has = it
			} else if directory.IsGroup(c.dir.Principal(r)) {
				others++
			}
		}
		if len(it.want)+others > plan.MaxGroupsOf {
			c.tooMany(it)
		}
		for _, g := range it.want {
			if g.has != it {
				it.joins, g.touched = append(it.joins, g), true
			}
			g.has = nil
			g.planned++
		}
		for _, r := range in {
			if g := own[r]; g != nil && g.has == it {
				it.leaves, g.touched = append(it.leaves, g), true
			}
		}
		slices.SortFunc(it.leaves, func(a, b *item) int { return cmp.Compare(a.id, b.id) })
	}
}

// tooMany sets aside a member of more groups than a pool allows. An account is disabled, because one of the groups may be denied.
func (c *comparison) tooMany(it *item) {
	c.setAside(cmp.Or(it.entry, &dirimport.Object{DN: it.old.Origin.DN}), "it is in %d groups, more than a pool allows; it is in none, and an account counts as disabled", len(it.want))
	if it.entry != nil {
		c.overfull[it.entry] = true
	}
	if it.want = nil; it.kind == bulk.KindUser && it.own {
		it.now.Origin.Off = true
	}
}
