package dirsync

import (
	"fmt"
	"slices"
	"strings"

	"parley/internal/admin/dirimport"
	"parley/log/event"
)

// firstAddress chooses among the several addresses of a person whom the pool does not know by id. If one of them is
// that of an account without an id, the choice decides who gets that account's rooms and messages, and whether it is
// ever disabled. So the person takes it unasked only if it is clearly theirs.
func (c *comparison) firstAddress(o *dirimport.Object) event.Principal {
	var free []event.Principal
	var clear, unclear []*item
	for _, address := range c.unsharedAddresses(o) {
		switch holder := c.inPool[address]; {
		case holder == nil || holder.id != "":
			free = append(free, address)
		case event.SameName(holder.old.DisplayName, o.DisplayName),
			isPersonal(address, o) && !event.OtherName(holder.old.DisplayName, o.DisplayName):
			clear = append(clear, holder)
		default:
			unclear = append(unclear, holder)
		}
	}
	// An account whose name has nothing in common with the person's is no reason to doubt a better choice.
	similar := slices.DeleteFunc(slices.Clone(unclear), func(it *item) bool {
		return shareNoWord(it.old.DisplayName, o.DisplayName)
	})
	personal := slices.IndexFunc(free, func(address event.Principal) bool { return isPersonal(address, o) })
	switch {
	case len(clear) > 0:
		if others := slices.Concat(clear[1:], similar); len(others) > 0 {
			c.doubtful[o] = fmt.Sprintf("%s would get the account %s, and not %s", o.DN, clear[0], others[0])
		}
		return clear[0].was
	case len(unclear) == 0 && len(free) > 0:
		return free[0]
	case personal >= 0 && len(similar) == 0:
		return free[personal]
	case personal >= 0 || len(similar) == 0 && len(free) > 0:
		address := free[max(personal, 0)]
		c.doubtful[o] = fmt.Sprintf("%s would get a new account %s, and not %s",
			o.DN, address, slices.Concat(similar, unclear)[0])
		return address
	}
	address := event.UserPrincipal(o.Address) // all its addresses are shared or invalid, unless there is an account
	if accounts := slices.Concat(similar, unclear); len(accounts) > 0 {
		address = accounts[0].was
	}
	if holder := c.inPool[address]; holder != nil && holder.id == "" {
		c.doubtful[o] = fmt.Sprintf("%s would get the account %s", o.DN, address)
	}
	return address
}

// unsharedAddresses returns the valid addresses of an entry that no other enabled entry has.
func (c *comparison) unsharedAddresses(o *dirimport.Object) (addresses []event.Principal) {
	if c.claimants == nil {
		c.claimants = map[event.Principal]int{}
		for _, other := range c.list.Accounts {
			if other.Off {
				continue
			}
			for _, address := range addressesOf(other) {
				c.claimants[address]++
			}
		}
	}
	own := 1
	if o.Off {
		own = 0
	}
	return slices.DeleteFunc(addressesOf(o), func(p event.Principal) bool {
		return !isAddress(p) || c.claimants[p] > own
	})
}

// addressesOf returns each address of an entry once, the best first.
func addressesOf(o *dirimport.Object) (addresses []event.Principal) {
	for _, address := range append([]string{o.Address}, o.Addresses...) {
		if p := event.UserPrincipal(address); address != "" && !slices.Contains(addresses, p) {
			addresses = append(addresses, p)
		}
	}
	return addresses
}

// isPersonal reports whether an address is made of the person's login or name, as jdoe@ and jane.doe@ are.
func isPersonal(address event.Principal, o *dirimport.Object) bool {
	local, _, _ := strings.Cut(address.Address(), "@")
	if slices.ContainsFunc(o.Logins, func(login string) bool { return strings.EqualFold(login, local) }) {
		return true
	}
	names := event.NameWords(o.DisplayName + " " + o.GivenName + " " + o.Surname)
	isName := func(word string) bool { return slices.Contains(names, word) }
	// isFromName accepts a name, also after another name or its initial.
	isFromName := func(word string) bool {
		return isName(word) || slices.ContainsFunc(names, func(name string) bool {
			return isName(strings.TrimPrefix(word, name)) || isName(strings.TrimPrefix(word, name[:1]))
		})
	}
	words := slices.DeleteFunc(event.NameWords(local), func(word string) bool { return len(word) == 1 }) // initials
	return len(words) > 0 && !slices.ContainsFunc(words, func(word string) bool { return !isFromName(word) })
}

// shareNoWord reports whether two display names are known, and have no word in common.
func shareNoWord(a, b string) bool {
	x, y := event.NameWords(a), event.NameWords(b)
	isShared := func(word string) bool { return slices.Contains(y, word) }
	return len(x) > 0 && len(y) > 0 && !slices.ContainsFunc(x, isShared)
}

// askOfDoubtful asks about the choices that firstAddress was not sure of.
func (c *comparison) askOfDoubtful() {
	var people []*item
	var concerns []string
	for o, choice := range c.doubtful {
		if it := c.of[o]; it != nil {
			people, concerns = append(people, it), append(concerns, choice+c.restrictionNote(it))
		}
	}
	if len(people) == 0 {
		return
	}
	const text = "these entries have several addresses, and it is not clear which account of the pool is theirs; " +
		"to choose one, give it the entry's display name"
	c.ask("doubtful", text, concerns, func() {
		for _, it := range people {
			c.holdAdoption(it)
		}
	})
}

// isImported reports whether an account that has no id from a directory was made by an import, and not by hand.
func (c *comparison) isImported(it *item) bool { return c.dir.User(it.was).Info.ID != "" }

// restrictionNote says, for a question, what an entry would take away from the imported account that it is to take
// over. It returns "" if that is nothing, or if it waits with many other accounts that would be disabled. Call it after
// askOfDisabled, while c.after has the complete sync.
func (c *comparison) restrictionNote(it *item) string {
	switch {
	case !it.adopted || !c.isImported(it) || it.waitsIn(c.stillPending):
		return ""
	case it.entry.Off || c.overfull[it.entry]:
		return " [the entry is disabled, so the account is disabled meanwhile]"
	case accessOf(it, c.before).escapes(accessOf(it, c.after), deniedAndSides(c.before)):
		return " [the entry is denied or on a side of a barrier, so the account is disabled meanwhile]"
	}
	return ""
}

// holdAdoption keeps an entry from taking an account over. If the entry would take access away, the account is disabled
// until the answer: the entry's groups might give it access too, and its unit is only for the directory's accounts.
func (c *comparison) holdAdoption(it *item) {
	it.held.disabled = c.restrictionNote(it) != ""
	c.holdEntirely(it)
}
