package adminapi

import (
	"cmp"
	"maps"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
)

// UnmatchedValue is a value in groups claims that no group has as its claim value.
type UnmatchedValue struct {
	Value    string          `json:"value"`
	Accounts int             `json:"accounts" doc:"for which the pool has noted it"`
	Example  event.Principal `json:"example" doc:"one of these accounts"`
}

// UnmatchedValues returns the most frequent of the values that the pool has noted for enabled accounts.
func UnmatchedValues(s *chat.State) []UnmatchedValue {
	const most = 20
	isMapped := map[string]bool{}
	for group := range s.MappedGroups() {
		isMapped[group.Info.ClaimValue] = true
	}
	found := map[string]UnmatchedValue{}
	for binding := range s.Bindings() {
		for _, value := range s.ClaimForm(binding.User).Unmatched {
			if !isMapped[value] && s.Enabled(binding.User) {
				earlier := found[value]
				found[value] = UnmatchedValue{value, earlier.Accounts + 1, cmp.Or(earlier.Example, binding.User)}
			}
		}
	}
	all := slices.SortedFunc(maps.Values(found), func(a, b UnmatchedValue) int {
		return cmp.Or(cmp.Compare(b.Accounts, a.Accounts), cmp.Compare(a.Value, b.Value))
	})
	return all[:min(len(all), most)]
}
