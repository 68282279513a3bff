package dirsync

import (
	"cmp"
	"fmt"

	"parley/internal/admin/dirimport"
)

// A read skips nearly everybody if it skips at least minSkipped people, and skippedPerUsable for each usable one.
const (
	minSkipped       = 10
	skippedPerUsable = 9
)

// census counts the people of a read by what a sync can do with them.
type census struct {
	usable   int
	unusable dirimport.Tallies // enabled entries
	people   int               // unusable ones that do not look like service accounts
	noID     int               // unusable ones without an id
	lost     int               // unusable ones of known accounts

	emptied []*dirimport.Object // usable ones whose address was emptied
}

func (c *comparison) takeCensus() (n census) {
	for _, o := range c.list.Accounts {
		switch reason := cmp.Or(c.skipped[o], c.unaddressed[o]); {
		case reason == "" || reason == otherDirectory || reason == doubtfulFilter || reason == unreadableGroup:
			n.usable++
		case c.addressWasEmptied(o):
			n.usable++
			n.emptied = append(n.emptied, o)
		case !o.Off:
			n.unusable.Add(reason, o.DN)
			if o.Surname != "" || o.Email != "" || o.Address != "" {
				n.people++
			}
			if reason == noID {
				n.noID++
			} else if c.of[o] != nil {
				n.lost++
			}
		}
	}
	return n
}

// addressWasEmptied reports whether a known account has lost its address although the settings still name the
// attribute that gave it, as when Skype for Business is removed. So it is not the settings that are mistyped.
func (c *comparison) addressWasEmptied(o *dirimport.Object) bool {
	return c.unaddressed[o] == c.noAddress && c.of[o] != nil && c.place(c.of[o].old.Origin.AddressFrom) >= 0
}

// checkUsable sets Failure if the read is of no use because nearly nobody in it can have an account.
//
// Service accounts and built-in accounts have no address either. So as long as any entry is usable, only enabled
// entries count that look like people, and only if the pool has not been living with that result already.
func (c *comparison) checkUsable() {
	known := 0
	for _, it := range c.accounts {
		if it.old.Origin.Directory == c.Source.Name && !it.old.Origin.Off {
			known++
		}
	}
	if c.Failure = c.whyNobody(known); c.Failure != "" {
		c.unidentified = true
		return
	}
	n := c.takeCensus()
	if len(n.emptied) > 0 && len(n.emptied) == n.usable {
		c.Report.NoAddresses = fmt.Sprintf("none of the %d known people has an address any more (each is %s; "+
			"example: %.400s). They keep their accounts, but new people get none. Either the bind account lacks the "+
			"permission to read the attribute, or it was emptied. Grant the permission, or correct --address-from",
			len(n.emptied), c.noAddress, n.emptied[0].DN)
	}
	skipsNearlyAll := n.usable == 0 || n.people >= minSkipped && n.people >= skippedPerUsable*n.usable
	// If the known people are simply gone, the sync asks whether to disable them.
	skipsKnown := known > 2*n.usable && 2*(n.lost+n.noID) >= known
	if len(n.unusable) == 0 || !skipsNearlyAll || known > 0 && !skipsKnown {
		return
	}
	main := reasons(n.unusable)[0]
	c.unidentified = n.noID > 0
	c.Failure = fmt.Sprintf("%d of %d people are skipped (%d: %s, such as %s). Check --address-from and what the "+
		"bind account may read, or choose the people with --filter", n.unusable.Total(), n.unusable.Total()+n.usable,
		main.Count, main.Reason, main.Example)
}

// whyNobody returns why the permissions or the filter let the read find nobody, or "". known counts the enabled
// accounts that the pool has from the directory.
func (c *comparison) whyNobody(known int) string {
	if known == 0 && c.list.FilterDoubt != "" {
		return c.list.FilterDoubt
	}
	for _, t := range c.list.Skipped {
		switch {
		case len(c.list.Accounts) > 0:
		case t.Reason == dirimport.Unreadable:
			return fmt.Sprintf("no people were found, and the objectClass of %d entries cannot be read, such as "+
				"%.400s. Check what the bind account may read", t.Count, t.Example)
		case t.Reason == dirimport.Filtered && known == 0: // otherwise the sync asks whether to disable all
			return fmt.Sprintf("the filter leaves out all %d people, such as %.400s. Check --filter",
				t.Count, t.Example)
		}
	}
	return ""
}
