// Package subjects finds the legal holds, content policies, supervisions and information barriers that no longer cover
// what they name. These controls name groups, units, categories and rooms by id, so one that is made again under its
// old name is not covered. All functions depend only on the room state.
package subjects

import (
	"fmt"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/roles"
)

// Problem is a gap of a control that somebody has to mend.
type Problem struct {
	Check string // its name in `parley doctor`
	Text  string // names the control, and the command that mends it
}

// Problems returns the problems of those controls that somebody may see.
func Problems(s *chat.State, may func(roles.Action) bool) (problems []Problem) {
	for _, c := range inForce(s) {
		if !may(c.right) {
			continue
		}
		for _, gap := range c.gaps(s) {
			problems = append(problems, Problem{c.check, fmt.Sprintf("%s %q: %s", c.noun, c.name, gap)})
		}
	}
	if may(roles.WallRead) {
		problems = append(problems, suspendedBots(s)...)
	}
	return problems
}

// AnyRemoved reports whether a control names a removed group, unit, category or room. It ignores accounts, so the
// answer does not reveal who is supervised. It ignores legal holds, which must go on naming what they keep.
func AnyRemoved(s *chat.State) bool {
	return slices.ContainsFunc(inForce(s), func(c Control) bool { return c.kind != legalHold && len(c.removed(s)) > 0 })
}

// Notes describes the gaps of a control, and the leavers in its list, who need no action.
func (c Control) Notes(s *chat.State) []string {
	notes := c.gaps(s)
	if left := c.leavers(s); len(left) > 0 && c.kind != barrier {
		notes = append(notes, fmt.Sprintf("there is no account for %s any more; a new account with the same "+
			"address is covered again", shortList(left)))
	}
	return notes
}

// gaps is the check that all controls share.
func (c Control) gaps(s *chat.State) []string {
	gaps := c.removed(s)
	if c.kind == legalHold { // it keeps the past, so it has an effect without any account
		return append(gaps, c.newOwners(s)...)
	}
	gaps = append(gaps, c.returners(s)...)
	if len(gaps) > 0 {
		return gaps
	}
	return c.withoutPeople(s)
}

func (c Control) removed(s *chat.State) (gaps []string) {
	var collectives, categories, rooms []string
	for _, p := range c.people {
		if directory.IsCollective(p) && !s.Directory().Exists(p) {
			collectives = append(collectives, string(p))
		}
	}
	for _, id := range c.categories {
		if _, exists := s.Category(id); !exists {
			categories = append(categories, "category "+string(id))
		}
	}
	for _, id := range c.rooms {
		if _, exists := s.Room(id); !exists {
			rooms = append(rooms, "room "+string(id))
		}
	}
	return slices.Concat(c.describeRemoved(collectives, "user"), c.describeRemoved(categories, "category"),
		c.describeRemoved(rooms, "room"))
}

// leavers returns the listed addresses that have no account.
func (c Control) leavers(s *chat.State) (addresses []string) {
	for _, p := range c.people {
		if !directory.IsCollective(p) && !s.Directory().Exists(p) {
			addresses = append(addresses, p.Address())
		}
	}
	return addresses
}

// returners finds the leavers whose account was made again under an address that is not covered.
func (c Control) returners(s *chat.State) (gaps []string) {
	for _, address := range c.leavers(s) {
		for _, id := range s.People().Meant(event.UserPrincipal(address), s.At()) {
			account := s.People().Account(id)
			covers := func(p event.Principal) bool { return s.Directory().Contains(p, account) }
			if account != "" && !slices.ContainsFunc(c.people, covers) {
				gaps = append(gaps, fmt.Sprintf("the account %s was made again as %s, which is not covered. %s",
					address, account.Address(), c.remedy("user")))
			}
		}
	}
	return gaps
}

// newOwners finds the accounts that have a custodian's address. A hold covers people, not addresses.
func (c Control) newOwners(s *chat.State) (gaps []string) {
	for _, address := range c.hold.People(s.People()).Addresses() {
		if _, hasAccount := s.User(address); hasAccount && !s.IsCustodian(c.hold, address) {
			gaps = append(gaps, fmt.Sprintf("%s was a custodian's address, and has a new owner who is not held; "+
				"if it is the same person, add the address to the list with %s",
				address.Address(), c.CommandLine("set", "--user", "LIST")))
		}
	}
	return gaps
}

func (c Control) withoutPeople(s *chat.State) (gaps []string) {
	hasPeople := func(p event.Principal) bool {
		for range s.Directory().UsersIn(p) {
			return true
		}
		return false
	}
	if c.kind == barrier {
		for _, side := range slices.DeleteFunc(slices.Clone(c.people), hasPeople) {
			gaps = append(gaps, fmt.Sprintf("it keeps nobody apart, because %s has no people. Add them, or "+
				"remove the barrier with %s", describe(s, side), c.CommandLine("rm")))
		}
	} else if len(c.people) > 0 && !slices.ContainsFunc(c.people, hasPeople) {
		gaps = append(gaps, "it covers nobody, because its list includes no account. "+c.remedy("user"))
	}
	return gaps
}
