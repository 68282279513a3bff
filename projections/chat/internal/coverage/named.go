package coverage

import (
	"slices"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/internal/oversight"
	"parley/projections/chat/internal/state"
)

// This file says whom an effect names. Those people cannot approve it.

// UnlessWholePool returns some principals. If their groups, units and domains contain everybody, it returns only the
// accounts that are listed one by one.
func UnlessWholePool(s *state.State, listed []event.Principal) []event.Principal {
	listed = state.Sorted(listed)
	if s.WithNotes().IsWholePool(listed) {
		return slices.DeleteFunc(listed, func(p event.Principal) bool { return !state.IsUser(p) })
	}
	return listed
}

// isWholePool reports whether some sorted principals contain every enabled account.
func isWholePool(s *state.State, list []event.Principal) bool {
	for u := range s.Dir.UsersIn(state.Everyone) {
		if s.IsEnabled(u) && !Includes(s, list, u.URI) {
			return false
		}
	}
	return len(list) > 0
}

// Includes reports whether a sorted list has a principal, or one that contains it.
func Includes(s *state.State, list []event.Principal, p event.Principal) bool {
	return oversight.ListsAny(list, append(s.Dir.Containing(p), state.Everyone))
}

// namedBy returns the people who are named by the safeguard of a loss.
func (c *comparison) namedBy(loss *effect.Effect) []event.Principal {
	return c.before.WithNotes().NamedBy(loss.Object)
}

// earlierAddresses returns the addresses that some accounts of the later state have in the earlier one.
func (c *comparison) earlierAddresses(later []event.Principal) (earlier []event.Principal) {
	for _, address := range later {
		if was := c.before.PeopleTable.Account(c.after.PeopleTable.ID(address)); was != "" {
			address = was
		}
		earlier = append(earlier, address)
	}
	return state.Sorted(earlier)
}
