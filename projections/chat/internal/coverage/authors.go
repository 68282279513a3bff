package coverage

import (
	"slices"
	"time"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/state"
	"parley/projections/internal/people"
)

// beforeAllMessages ends the periods that only say that somebody has had an address at some time.
const beforeAllMessages = event.Time(time.Microsecond)

// compareAuthors finds the custodians whose address gets an earlier owner by an import. What was imported under that
// address up to then becomes the earlier owner's, and leaves the hold.
func (c *comparison) compareAuthors(scope *scope) {
	var owners []people.Owner
	if scope.everything {
		owners = slices.Collect(c.after.PeopleTable.Former())
	}
	for _, address := range state.Sorted(scope.imported) {
		owners = append(owners, c.after.PeopleTable.Owners(address)...)
	}
	for i := range c.before.activeHolds {
		h := &c.before.activeHolds[i]
		var custodians []event.Principal
		for _, o := range owners {
			if o.Imported != 0 && o.Until >= max(h.Info.From, beforeAllMessages) &&
				c.before.HoldTable.HasCustodian(h.Name, o.Address, o.Until) &&
				!c.after.HoldTable.HasCustodian(h.Name, o.Address, o.Until) {
				custodian, _ := c.before.Author(o.Address, o.Until)
				custodians = append(custodians, custodian)
			}
		}
		if len(custodians) > 0 && c.coversImports(h) {
			custodians = state.Sorted(custodians)
			c.addFor(custodians, effect.On(effect.ChangeHeldAuthors, effect.Hold, h.Name).Described(
				"give imported messages of %s to an earlier owner of the address, and so take them out of %s",
				SomePeople(custodians), c.holdName(h.Name)))
		}
	}
}

// coversImports reports whether a hold reaches a room that has imported messages.
func (c *comparison) coversImports(h *holds.Hold) bool {
	for r := range c.before.Rooms() {
		if r.LastImported != 0 && slices.Contains(c.before.OfRoom(&r).holds, h.Name) {
			return true
		}
	}
	return false
}
