package dirsync

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"parley/internal/admin/dirimport"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/directory/plan"
)

// loadPool makes an item for everything that the pool has.
func (c *comparison) loadPool() {
	add := func(kind bulk.Kind, id string, p event.Principal, f fields) *item {
		it := &item{kind: kind, id: id, was: p, old: f, now: f, own: f.Origin.Directory == c.Source.Name}
		c.inPool[p] = it
		return it
	}
	for u := range c.dir.Units() {
		i := &u.Info
		c.units = append(c.units, add(bulk.KindUnit, string(u.ID), event.UnitPrincipal(u.ID), fields{Unit: i.Parent, Name: i.Name, Description: i.Description, Origin: i.Origin}))
	}
	for g := range c.dir.Groups() {
		i := &g.Info
		c.groups = append(c.groups, add(bulk.KindGroup, string(g.ID), event.GroupPrincipal(g.ID), fields{Unit: i.Unit, Name: i.Name, Description: i.Description, Email: i.Email, Origin: i.Origin}))
	}
	for u := range c.dir.Users() {
		i := &u.Info
		it := add(bulk.KindUser, "", u.URI, fields{Address: u.URI, Unit: i.Unit, Name: i.Name, DisplayName: i.DisplayName, Email: i.Email,
			Given: i.GivenName, Surname: i.Surname, Firm: i.Company, Title: i.Title, Origin: i.Origin})
		if i.ID.FromDirectory() {
			it.id = string(i.ID)
		}
		c.accounts = append(c.accounts, it)
	}
}

// elsewhere reports whether another directory of the pool has the item's entry.
func (c *comparison) elsewhere(it *item) bool {
	if it.own || it.old.Origin.DN == "" {
		return false
	}
	_, live := c.before.Source(it.old.Origin.Directory)
	return live
}

// isBot reports whether an item is a bot account. No entry gets one, because an administrator may have its token.
func (c *comparison) isBot(it *item) bool {
	account := c.dir.User(it.was)
	return account != nil && account.Info.Bot
}

// isGuest reports whether an item is a guest's account. No entry gets one, because an outsider has its password.
func (c *comparison) isGuest(it *item) bool { return c.before.IsGuest(it.was) }

// take makes the item that of an entry.
func (c *comparison) take(it *item, o *dirimport.Object) {
	it.entry, it.own, c.of[o] = o, true, it
	it.now = fields{Address: it.old.Address, Name: o.Name, Origin: event.Origin{Directory: c.Source.Name, DN: o.DN, Changed: it.old.Origin.Changed}}
	if in := c.of[o.In]; in != nil {
		it.now.Unit = event.UnitID(in.id)
	}
	switch f := &it.now; it.kind {
	case bulk.KindUnit:
		f.Description, f.Origin.Entry = o.Description, o.ID
	case bulk.KindGroup:
		f.Description, f.Email = o.Description, o.Email
	default:
		f.DisplayName, f.Email, f.Given, f.Surname, f.Firm = o.DisplayName, o.Email, o.GivenName, o.Surname, o.Company
		f.Origin.Off, f.Origin.SID, f.Origin.AddressFrom = o.Off, o.SID, it.old.Origin.AddressFrom
		f.Origin.PasswordChanged = it.old.Origin.PasswordChanged
		f.Origin.HomeChanged = it.old.Origin.HomeChanged
		f.Title = o.Title
		c.keepOutIfUnsure(it)
	}
}

// identified yields the entries that have an id of their own, each with the pool's item of that id or nil. Of two with the same id it
// takes the one that the pool has.
func (c *comparison) identified(entries []*dirimport.Object, pool []*item, each func(*dirimport.Object, *item)) {
	known, chosen := make(map[string]*item, len(pool)), make(map[string]*dirimport.Object, len(entries))
	for _, it := range pool {
		known[it.id] = it
	}
	for _, o := range entries {
		if it := known[o.ID]; chosen[o.ID] == nil || it != nil && it.old.Origin.DN == o.DN {
			chosen[o.ID] = o
		}
	}
	for _, o := range entries {
		switch it := known[o.ID]; {
		case o.ID == "":
			c.skipped[o] = noID
			c.setAside(o, "%s", o.Fault)
		case !event.UserID(o.ID).FromDirectory():
			c.skipped[o] = poolID
			c.setAside(o, "its id %s is of the kind that pools make", o.ID)
		case chosen[o.ID] != o:
			c.skipped[o] = repeatedID
			c.setAside(o, "it has the same id as %s", chosen[o.ID].DN)
		case it != nil && c.elsewhere(it):
			c.of[o] = it
			c.skipped[o] = otherDirectory
			c.setAside(o, "it comes from directory %q already", it.old.Origin.Directory)
		default:
			each(o, it)
		}
	}
}

// matchUnits finds units by their id. Those that were made by hand or from a file, and those above the base, are found by name.
func (c *comparison) matchUnits() {
	byEntry, byDN := map[string]*item{}, map[string]*item{}
	for _, it := range c.units {
		if byEntry[cmp.Or(it.old.Origin.Entry, it.id)] = it; it.own {
			byDN[it.old.Origin.DN] = it
		}
	}
	found, taken := map[*dirimport.Object]*item{}, map[*item]bool{}
	for _, o := range c.list.Units {
		if it := byEntry[o.ID]; it != nil && !taken[it] {
			found[o], taken[it] = it, true
		}
	}
	var placed []*item
	depth, ids := map[*dirimport.Object]int{}, map[string]bool{}
	for _, o := range c.list.Units {
		if depth[o] = depth[o.In] + 1; depth[o] > plan.MaxUnitDepth {
			c.of[o] = c.of[o.In]
			c.skipped[o] = tooDeep
			c.setAside(o, "units have at most %d levels; what is in it counts as being in the unit above", plan.MaxUnitDepth)
			continue
		}
		it := found[o]
		if it == nil {
			if it = c.unitByName(o, byDN[o.DN]); taken[it] {
				it = nil
			}
		}
		switch {
		case it == nil:
			it = &item{kind: bulk.KindUnit, id: o.ID}
			if o.ID == "" || ids[o.ID] || c.dir.Unit(event.UnitID(o.ID)) != nil {
				it.id = c.NewID()
			}
		case c.elsewhere(it):
			c.of[o], c.skipped[o] = it, otherDirectory
			continue
		}
		taken[it], ids[it.id] = true, true
		c.take(it, o)
		placed = append(placed, it)
	}
	c.units = append(placed, slices.DeleteFunc(c.units, func(it *item) bool { return it.entry != nil })...) // parents first
}

// unitByName returns the unit that an entry means although the pool does not know its id. same had its distinguished name at the last run.
func (c *comparison) unitByName(o *dirimport.Object, same *item) *item {
	if same != nil && (o.ID == "" || same.old.Origin.Entry == "") {
		return same
	}
	var parent event.UnitID
	if in := c.of[o.In]; in != nil {
		parent = event.UnitID(in.id)
	}
	if u := c.dir.UnitByName(parent, o.Name); u != nil {
		if it := c.inPool[event.UnitPrincipal(u.ID)]; !it.own && !c.elsewhere(it) {
			return it
		}
	}
	return nil
}

// matchGroups goes by id alone: whoever may make a group in the directory must not get the rights of one in the pool by its name.
func (c *comparison) matchGroups() {
	c.identified(c.list.Groups, c.groups, func(o *dirimport.Object, it *item) {
		if it == nil {
			it = &item{kind: bulk.KindGroup, id: o.ID}
			c.groups = append(c.groups, it)
		}
		c.take(it, o)
	})
}

// wish is the address that an entry is to have.
type wish struct {
	entry   *dirimport.Object
	known   *item // nil: a new id
	address event.Principal
	stated  bool // the entry has it; otherwise the account keeps it
}

// rank orders the wishes for one address: who may chat comes before who is disabled, and then who has it before who wants it.
func (w wish) rank() (n int) {
	if w.entry.Off {
		n = 2
	}
	if w.known == nil || w.known.was != w.address {
		n++
	}
	return n
}

func (c *comparison) matchAccounts() {
	var ranks [4][]wish
	c.identified(c.list.Accounts, c.accounts, func(o *dirimport.Object, it *item) {
		if it != nil && c.isBot(it) {
			c.skipped[o] = takenAddress
			c.setAside(o, "its id is that of the bot %s", it.was)
			return
		}
		if it != nil && c.isGuest(it) {
			c.skipped[o] = takenAddress
			c.setAside(o, "its id is that of the guest %s", it.was)
			return
		}
		hasNoAccount := it == nil || it.old.Origin.DN == ""
		reason := c.whyNotAdmitted(o)
		if reason != "" && hasNoAccount && o.Address != "" && !c.restrictsAccount(o, it) {
			c.skipped[o] = reason
			return
		}
		w := c.wish(o, it)
		if w.address == "" {
			return
		}
		if problem := cmp.Or(o.Fault, o.Doubt); problem != "" {
			c.setAside(o, "%s", problem)
		}
		if it != nil {
			c.take(it, o)
		}
		ranks[w.rank()] = append(ranks[w.rank()], w)
	})
	given := make(map[event.Principal]*dirimport.Object, len(c.list.Accounts))
	for _, w := range slices.Concat(ranks[:]...) {
		if other := given[w.address]; other != nil {
			c.setAside(w.entry, "its address %s is that of %s", w.address, other.DN)
		} else if c.grant(w) {
			given[w.address] = w.entry
			continue
		}
		if w.known == nil {
			c.skipped[w.entry] = takenAddress
		} else if given[w.known.was] == nil {
			given[w.known.was] = w.entry
		}
	}
}

// wish returns no address for an entry that gets no account. A known account keeps its address if the attribute that gave it is
// empty, as it is when Skype for Business has been removed: an attribute that comes later in the list does not rename it.
func (c *comparison) wish(o *dirimport.Object, it *item) wish {
	w := wish{o, it, c.chooseAddress(o, it), true}
	var unusable dirimport.Reason
	switch {
	case o.Address == "":
		unusable = c.noAddress
	case !isAddress(w.address):
		c.setAside(o, "%.200q in %s is not an address", o.Address, o.AddressFrom)
		unusable = badAddress
	case string(w.address) == c.before.PoolURI():
		c.setAside(o, "%s in %s is the address of the pool", o.Address, o.AddressFrom)
		unusable = takenAddress
	}
	switch {
	case unusable == "":
	case it == nil:
		w.address, c.skipped[o] = "", unusable
	default:
		w.address, c.unaddressed[o] = "", unusable
	}
	if it == nil || w.address == it.was {
		return w
	}
	if before := c.place(it.old.Origin.AddressFrom); w.address == "" || before >= 0 && before < c.place(o.AddressFrom) && !it.was.Parked() {
		w.address, w.stated = it.was, false
	}
	return w
}

// chooseAddress returns the address that an account has, while that is among the values of its entry, because LDAP
// promises no order of values. Otherwise it returns the best value.
func (c *comparison) chooseAddress(o *dirimport.Object, it *item) event.Principal {
	if it == nil && len(o.Addresses) > 1 {
		return c.firstAddress(o)
	}
	for _, address := range o.Addresses {
		p := event.UserPrincipal(address)
		if it != nil && p == it.was {
			return p
		}
	}
	return event.UserPrincipal(o.Address)
}

func isAddress(p event.Principal) bool {
	return plan.IsUser(p) && !p.Parked() && len(p.Address()) <= plan.MaxNameBytes &&
		!strings.ContainsAny(p.Address(), "*:")
}

// place returns the place of an attribute among those that can have the address, or -1.
func (c *comparison) place(attribute string) int {
	from := c.Source.Info.AddressFrom
	if len(from) == 0 {
		from = dirimport.DefaultAddress
	}
	return slices.IndexFunc(from, func(name string) bool { return strings.EqualFold(name, attribute) })
}

// grant gives an entry its address, unless an account keeps it that the run may not displace. An account without an id from a
// directory becomes that of the entry. One with another id is another person, whom the import parks.
func (c *comparison) grant(w wish) bool {
	it := w.known
	switch holder := c.inPool[w.address]; {
	case holder == nil || holder.own:
	case c.isBot(holder):
		c.setAside(w.entry, "its address %s is that of a bot; rename or remove the bot", w.address)
		return false
	case c.isGuest(holder):
		c.setAside(w.entry, "its address %s is that of a guest; rename or remove the guest", w.address)
		return false
	case holder.id == "" && it == nil:
		it, holder.adopted = holder, true
	case holder.id == "":
		c.setAside(w.entry, "its new address %s is that of an account which was made in the pool; rename or remove that one", w.address)
		return false
	case w.entry.Off || c.elsewhere(holder) && !holder.old.Origin.Off:
		c.setAside(w.entry, "its address %s is that of another person, with the id %s", w.address, holder.id)
		return false
	default:
		c.displaced = append(c.displaced, holder)
	}
	if it == nil {
		it = &item{kind: bulk.KindUser}
		c.accounts = append(c.accounts, it)
	}
	if it.entry == nil {
		c.take(it, w.entry)
	}
	if it.id, it.now.Address = w.entry.ID, w.address; w.stated {
		it.now.Origin.AddressFrom = w.entry.AddressFrom
	} else if w.entry.Email == "" && strings.EqualFold(it.old.Origin.AddressFrom, "mail") {
		it.now.Email = it.old.Email // like the address, which came from the same attribute
	}
	return true
}

// noteGone plans what becomes of those whose entries are gone. Nothing that has rights is removed, because the entry may come back.
func (c *comparison) noteGone() {
	for _, it := range c.all() {
		if !it.own || it.entry != nil {
			continue
		}
		if it.old.Origin.DN == "" {
			// An account stays in a unit that limits it, so that the limit is still known if the person comes back.
			if it.kind == bulk.KindUser && c.unitIsGone(it.old.Unit) && !c.unitLimitsAccess(it.old.Unit) {
				it.now.Unit = "" // a partial sync has left the account there, which would keep the unit for good
			}
			continue
		}
		it.now.Origin.DN, it.now.Origin.Changed = "", c.stampOfGone(it)
		if it.kind != bulk.KindUnit {
			it.now.Unit = ""
		}
		if it.kind == bulk.KindUser {
			it.now.Name, it.now.Origin.Off = "", true
		}
	}
}

// giveNames settles who has which name. In a pool the names of groups are unique, and several directories share one tree.
func (c *comparison) giveNames() {
	claimed := make(map[string]bool, len(c.accounts))
	var ranks [3][]*item
	for _, it := range c.all() {
		switch {
		case !it.own || it.now.Name == "":
		case it.entry == nil && !it.held.stays:
			ranks[2] = append(ranks[2], it)
		case it.now.Name == it.old.Name:
			ranks[0] = append(ranks[0], it)
		default:
			ranks[1] = append(ranks[1], it)
		}
	}
	for _, it := range slices.Concat(ranks[:]...) {
		switch {
		case c.claim(it, claimed):
		case it.kind == bulk.KindUser: // it needs none
			it.now.Name = ""
		default:
			if it.now.Name = it.alias(it.now.Name); it.entry != nil {
				c.setAside(it.entry, "the pool has another %s of that name, so it is called %q", it.kind, it.now.Name)
			}
		}
	}
}

// claim takes the item's name if it is free, or can be freed.
func (c *comparison) claim(it *item, claimed map[string]bool) bool {
	f := &it.now
	keys, holders := []string{directory.PlaceName(f.Unit, f.Name)}, make([]event.Principal, 2)
	if it.kind == bulk.KindUnit {
		keys[0] = "ou " + keys[0]
		if u := c.dir.UnitByName(f.Unit, f.Name); u != nil {
			holders[0] = event.UnitPrincipal(u.ID)
		}
	} else {
		holders[0] = c.dir.EntryByName(f.Unit, f.Name)
	}
	if it.kind == bulk.KindGroup {
		keys = append(keys, "group "+event.FoldName(f.Name))
		if g := c.dir.GroupByName(f.Name); g != nil {
			holders[1] = event.GroupPrincipal(g.ID)
		}
	}
	holders = slices.DeleteFunc(holders, func(p event.Principal) bool { return p == "" || p == it.was })
	if slices.ContainsFunc(keys, func(k string) bool { return claimed[k] }) || slices.ContainsFunc(holders, func(p event.Principal) bool { return !c.inPool[p].own }) {
		return false
	}
	for _, k := range keys {
		claimed[k] = true
	}
	for _, p := range holders {
		c.inPool[p].vacates = true
	}
	return true
}

// alias returns a name that no other group or unit has.
func (it *item) alias(name string) string {
	sum := sha256.Sum256([]byte(it.id))
	suffix := fmt.Sprintf(" (%x)", sum[:4])
	name = strings.TrimSuffix(name, suffix)
	return plain.Truncate(name, plan.MaxNameBytes-len(suffix)) + suffix
}
