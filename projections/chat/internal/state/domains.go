package state

import (
	"strings"

	"parley/log/event"
	"parley/projections/chat/directory/dn"
	"parley/projections/chat/directory/plan"
)

// checkDomain refuses a distinguished name that has found a namesake: an object that a directory sync has read from
// another domain. The pool's own domain fits every object, because the pool prints its names with it.
//
// Objects from files and commands keep no domain, and that of Active Directory often differs from the SIP domain. So
// every domain fits them, as in released versions.
func (s *State) checkDomain(name string, found event.Principal) error {
	named, synced := domainOf(name), domainOf(s.originOf(found).DN)
	if named == "" || synced == "" || named == synced || strings.EqualFold(named, s.Head.Domain) {
		return nil
	}
	if _, isUnit := found.Unit(); isUnit { // it can have the entries of several directories
		for source := range s.Sources() {
			if domainOf(source.Info.Base) == named {
				return nil
			}
		}
	}
	// SIP users get this text too, also across information barriers, so it must not contain the namesake's name.
	const text = "%q does not exist; if you mean an entry in another domain, correct the DC= parts"
	return unknown(plan.Refuse(plan.NotFound, "D3", "", text, name))
}

// domainOf returns the domain that the DC components of a distinguished name spell, and "" for other texts.
func domainOf(name string) string {
	_, domain, err := dn.Split(strings.TrimSpace(name))
	if err != nil {
		return ""
	}
	return domain
}

// originOf returns the directory entry of an account, a group or a unit. It is empty if there is none.
func (s *State) originOf(p event.Principal) event.Origin {
	if id, isUnit := p.Unit(); isUnit && s.Dir.Unit(id) != nil {
		return s.Dir.Unit(id).Info.Origin
	}
	if id, isGroup := p.Group(); isGroup && s.Dir.Group(id) != nil {
		return s.Dir.Group(id).Info.Origin
	}
	if account := s.Dir.User(p); account != nil {
		return account.Info.Origin
	}
	return event.Origin{}
}
