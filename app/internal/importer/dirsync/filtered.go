package dirsync

import (
	"fmt"
	"slices"
	"strings"

	"parley/internal/admin/dirimport"
	"parley/log/event"
)

// matchFiltered finds the accounts of the people whom the filter leaves out. It disables those that an import has made,
// and names the others that stay enabled.
func (c *comparison) matchFiltered() {
	c.filteredWithAccess = map[string]bool{}
	var enabled []string
	awaited := c.addressesOfWaiting()
	for _, o := range c.list.Filtered {
		for _, it := range c.accountsOf(o) {
			isSamePerson := it.id != "" && it.id == o.ID
			switch {
			case it.own:
				if isSamePerson && it.entry == nil {
					it.filtered = o
				}
			case it.filtered != nil:
			case c.elsewhere(it):
				c.filteredWithAccess[o.DN] = c.filteredWithAccess[o.DN] || c.dir.User(it.was).Info.Active()
			case !c.dir.User(it.was).Info.Active():
			case !isSamePerson && it.id == "" && awaited[it.was]:
			case isSamePerson || it.id == "" && c.isImported(it):
				it.filtered, it.now.Origin.Off = o, true
				c.setAside(o, "the filter leaves it out, so the imported account %s is to be disabled", it)
			default:
				c.filteredWithAccess[o.DN] = true
				enabled = append(enabled, it.String())
				c.setAside(o, "the filter leaves it out, but the account %s has its address and stays enabled, "+
					"because it was made by hand or has another id", it)
			}
		}
	}
	slices.Sort(enabled)
	if enabled = slices.Compact(enabled); len(enabled) > 0 {
		c.Report.FilteredEnabled = fmt.Sprintf("enabled accounts that no sync disables have the address of a person "+
			"whom the filter leaves out (%d, such as %s). Disable or rename them, or let the filter include the people",
			len(enabled), strings.Join(enabled[:min(len(enabled), 3)], ", "))
	}
}

// addressesOfWaiting returns the addresses of the enabled entries that get their accounts in a later sync.
func (c *comparison) addressesOfWaiting() map[event.Principal]bool {
	addresses := map[event.Principal]bool{}
	for o, reason := range c.skipped {
		if !o.Off && (reason == unreadableGroup || reason == doubtfulFilter) {
			for _, address := range addressesOf(o) {
				addresses[address] = true
			}
		}
	}
	return addresses
}

// accountsOf returns the accounts of the pool that have the id or an address of an entry.
func (c *comparison) accountsOf(o *dirimport.Object) (accounts []*item) {
	if u, known := c.before.UserByID(event.UserID(o.ID)); known && o.ID != "" {
		accounts = append(accounts, c.inPool[u.URI])
	}
	for _, address := range addressesOf(o) {
		if it := c.inPool[address]; it != nil && !slices.Contains(accounts, it) {
			accounts = append(accounts, it)
		}
	}
	return accounts
}

// mayHaveAccount reports whether a skipped member of a group could be somebody with an account, or contain such a
// person.
func (c *comparison) mayHaveAccount(m dirimport.SkippedMember) bool {
	return m.Unresolved() || m.Reason == dirimport.Filtered && c.filteredWithAccess[m.Value]
}

// touchGroupsOfFiltered lets the groups of people who have just been filtered out keep their time of change. If the
// filter names such a group, only that time shows that a server is from before the person joined it.
func (c *comparison) touchGroupsOfFiltered() {
	left := map[string]bool{}
	for _, it := range c.accounts {
		if it.filtered != nil && it.old.Origin.DN != "" && it.now.Origin.Off {
			left[it.filtered.DN] = true
		}
	}
	if len(left) == 0 {
		return
	}
	for _, g := range c.groups {
		if g.entry == nil {
			continue
		}
		for _, m := range g.entry.SkippedMembers {
			g.touched = g.touched || left[m.Value]
		}
	}
}
