package people

import (
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/internal/table"
)

// RecordSides keeps the sides of information barriers that an account is on, because its removal ends its memberships.
func (b *Book) RecordSides(save table.Saver, account event.Principal, sides []string) {
	b.change(save, b.ID(account), func(o *Owner) {
		o.sidesKnown = true
		o.sides = strings.Join(sides, "\n")
	})
}

// MayHaveBeenOn reports whether a removed account was on one of some sides at its removal, or its sides are unknown.
func (b *Book) MayHaveBeenOn(address event.Principal, sides []event.Principal) bool {
	ids := b.Meant(address, Now)
	for _, id := range ids {
		addresses := b.Addresses(id)
		last := addresses[len(addresses)-1]
		if !last.sidesKnown {
			return true
		}
		for side := range strings.SplitSeq(last.sides, "\n") {
			if slices.Contains(sides, event.Principal(side)) {
				return true
			}
		}
	}
	return len(ids) == 0
}
