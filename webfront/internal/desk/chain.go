package desk

import (
	"cmp"
	"slices"
	"strings"

	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// ChainTo returns the shortest way from a user to an entry of a list, without the user; nil if there is none.
func ChainTo(s *chat.State, user event.Principal, list []event.Principal) []objects.WhoObject {
	d := s.Directory()
	from := map[event.Principal]event.Principal{user: ""}
	for queue := []event.Principal{user}; len(queue) > 0; queue = queue[1:] {
		at := queue[0]
		if slices.Contains(list, at) {
			chain := []objects.WhoObject{}
			for ; at != user; at = from[at] {
				chain = append(chain, objects.WhoIs(s, at))
			}
			slices.Reverse(chain)
			return chain
		}
		var above []event.Principal
		for _, r := range d.In(at) {
			above = append(above, d.Principal(r))
		}
		if at == user {
			above = append(above, event.DomainPrincipal(directory.Domain(user)), event.Everyone)
		}
		for _, p := range above {
			if _, seen := from[p]; !seen && d.Contains(p, user) { // a unit has groups, but not their members
				from[p] = at
				queue = append(queue, p)
			}
		}
	}
	return nil
}

// Through says a chain in words.
func Through(chain []objects.WhoObject) string {
	var parts []string
	for _, o := range chain {
		if o.Kind == "everyone" {
			return ", like everyone"
		}
		parts = append(parts, "the "+o.Kind+" "+cmp.Or(o.Name, strings.TrimPrefix(string(o.Principal), "domain:")))
	}
	if parts == nil {
		return ""
	}
	return ", through " + strings.Join(parts, ", which is in ")
}
