package rooms

import (
	"slices"

	"parley/projections/chat/holds"
	"parley/projections/chat/internal/refusal"
)

// checkGroups refuses groups that a hold cannot begin to name. old is the active hold with that name, if there is one.
func (d Decider) checkGroups(old, next *holds.Hold) error {
	added := false
	for group := range next.Groups() {
		if !old.Released && slices.Contains(old.Info.Authors, group) {
			continue
		}
		if !d.State.Dir.Exists(group) {
			return refusal.Refuse(refusal.CodeNotFound, "cannot set legal hold %q: there is no %s", next.Name, group).
				About(group)
		}
		added = true
	}
	custodians := len(next.Info.Authors) + len(next.Members)
	for other := range d.State.HoldTable.All() {
		if !other.Released && other.Name != next.Name {
			custodians += len(other.Info.Authors) + len(other.Members)
		}
	}
	if added && custodians > maxHoldAuthors {
		return refusal.Refuse(refusal.CodeTooLarge,
			"cannot set legal hold %q: all holds together would have %d custodians, and the "+
				"maximum is %d; hold rooms or categories instead", next.Name, custodians, maxHoldAuthors)
	}
	return nil
}
