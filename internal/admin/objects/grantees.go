package objects

import (
	"strings"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/dn"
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
		group := event.GroupPrincipal(g.ID)
		if !strings.EqualFold(name, g.Info.Name) && inOtherDomain(s, name, g.Info.Origin) {
			return nil, notInDomain(s, "group", name, group)
		}
		groups = append(groups, group)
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
		unit := event.UnitPrincipal(u.ID)
		if inOtherDomain(s, name, u.Info.Origin) {
			return nil, notInDomain(s, "unit", name, unit)
		}
		units = append(units, unit)
	}
	return units, nil
}

// inOtherDomain reports whether a name is a distinguished name whose domain is neither that of the pool, nor that of
// the directory entry of the object. Other requests check the domain only of synced objects, because scripts name
// objects from files by the domain of Active Directory, which an import does not keep.
func inOtherDomain(s *chat.State, name string, origin event.Origin) bool {
	_, domain, err := dn.Split(strings.TrimSpace(name))
	if err != nil || domain == "" || strings.EqualFold(domain, s.Domain()) {
		return false
	}
	_, ofEntry, err := dn.Split(origin.DN)
	return err != nil || domain != ofEntry
}

func notInDomain(s *chat.State, noun, name string, namesake event.Principal) error {
	const text = "there is no %s %q, which is in another domain; if you mean %q, write that"
	return chat.Refuse(chat.CodeNotFound, text, noun, name, s.DistinguishedName(namesake))
}
