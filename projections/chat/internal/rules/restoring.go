package rules

import (
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/roles"
)

// A pool can hold what its rules would refuse today, because a rule can be tightened afterwards: the role of somebody
// whom a category denies, or messages in a room whose history is off. A command with the field Restores brings such a
// fact from an export file into another pool. The rules still decide each access: nobody whom the category does not
// admit can use a role, and users cannot read the messages while the history is off. But the role of a group, unit,
// domain or `*` does give access to those of its members whom the category admits, as it did in the exported pool. So
// the importer restores such a role only if the file also sets the category.

// UnlessRestoring returns the refusal of a rule that can be tightened afterwards, or nil if the command restores an
// export. broken may be nil.
func (d *Decider) UnlessRestoring(restores bool, broken *refusal.Refusal) *refusal.Refusal {
	if broken == nil || !restores || !d.Trusted || LacksRight(&d.Origin, roles.DataImport) {
		return broken
	}
	return nil
}
