package objects

import (
	"strings"

	"parley/log/event"
	"parley/projections/chat"
)

// NamesGroup reports whether a name in a list of authors means a group: group:NAME, or group:ID.
func NamesGroup(name string) bool { return strings.HasPrefix(Lower(strings.TrimSpace(name)), "group:") }

// MeansGroup is NamesGroup that also takes the bare name of a group, unless a person has had that name.
func MeansGroup(s *chat.State, name string) bool {
	if NamesGroup(name) {
		return true
	}
	if strings.ContainsAny(name, "@:") || s.Directory().GroupByName(strings.TrimSpace(name)) == nil {
		return false
	}
	who, _ := Address(s, name) // a name that is no address has no owners
	isAdmin := s.AdminRoles(event.Principal("admin:"+name)) != 0
	return !isAdmin && len(s.People().Owners(who)) == 0 && len(peopleCalled(s, name)) == 0
}

// AuthorsAndGroups is Authors for a list that may also name groups. A group that is named by its id need not exist.
func AuthorsAndGroups(s *chat.State, names []string) ([]event.Principal, error) {
	var groups []event.Principal
	var people []string
	for _, name := range names {
		if !MeansGroup(s, name) {
			people = append(people, name)
			continue
		}
		if !NamesGroup(name) {
			name = "group:" + strings.TrimSpace(name)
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
