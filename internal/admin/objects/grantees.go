package objects

import (
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// UsersNamed returns the users to whom a request grants a policy. It refuses unknown ones only if it has a hint,
// because the rules list all of them.
func UsersNamed(s *chat.State, list []string) ([]event.Principal, error) {
	users := []event.Principal{}
	for _, name := range list {
		user, err := Address(s, name)
		_, exists := s.User(user)
		switch {
		case !exists && s.Directory().GroupByName(name) != nil:
			const text = "there is no user %q; for the group of that name, use --group %[1]q"
			return nil, chat.Refuse(chat.CodeNotFound, text, name).About(user)
		case err != nil:
			return nil, err
		case !exists && isLogonName(user):
			return nil, NoUser(user)
		}
		users = append(users, user)
	}
	return users, nil
}

// GroupsNamed returns the groups to which a request grants a policy.
func GroupsNamed(s *chat.State, list []string) (groups []event.Principal, err error) {
	for _, name := range namesIn(list, func(name string) (directory.Group, error) { return findGroup(s, name) }) {
		g, err := findGroup(s, name)
		if err != nil {
			return nil, err
		}
		groups = append(groups, event.GroupPrincipal(g.ID))
	}
	return groups, nil
}

// UnitsNamed returns the organisational units to which a request grants a policy.
func UnitsNamed(s *chat.State, list []string) (units []event.Principal, err error) {
	for _, name := range list {
		u, err := findUnit(s, name)
		if err != nil {
			return nil, err
		}
		units = append(units, event.UnitPrincipal(u.ID))
	}
	return units, nil
}
