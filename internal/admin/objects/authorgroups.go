package objects

import (
	"strings"

	"parley/log/event"
	"parley/projections/chat"
)

// NamesGroup reports whether a name in a list of authors means a group: group:NAME, or group:ID.
func NamesGroup(name string) bool { return strings.HasPrefix(Lower(strings.TrimSpace(name)), "group:") }

// AuthorsAndGroups is Authors for a list that may also name groups. A group that is named by its id need not exist.
func AuthorsAndGroups(s *chat.State, names []string) ([]event.Principal, error) {
	var groups []event.Principal
	var people []string
	for _, name := range names {
		if !NamesGroup(name) {
			people = append(people, name)
			continue
		}
		group := event.Principal(Lower(strings.TrimSpace(name)))
		if id, _ := group.Group(); !event.IsGUID(string(id)) {
			var err error
			if group, err = Principal(s, name); err != nil {
				return nil, err
			}
		}
		groups = append(groups, group)
	}
	authors, err := Authors(s, people)
	return append(authors, groups...), err
}
