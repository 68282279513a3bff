package state

import (
	"strings"

	"parley/log/event"
	"parley/projections/chat/directory/dn"
	"parley/projections/chat/directory/plan"
)

// checkDomain refuses a distinguished name that has found a namesake: an object in another domain.
func (s *State) checkDomain(name string, found event.Principal) error {
	named := domainOf(name)
	if named == "" || found == event.DomainPrincipal(named) || strings.EqualFold(named, s.homeDomain(found)) {
		return nil
	}
	// SIP users get this text too, also across information barriers, so it must not contain the namesake's name.
	const text = "%q does not exist; its DC= parts may put it in another domain than the entry you mean"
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

// homeDomain returns the domain in the distinguished name of an account, a group or a unit. That is the domain of its
// directory entry, or else that of the nearest synced unit above it, or else the pool's.
func (s *State) homeDomain(p event.Principal) string {
	for range plan.MaxUnitDepth + 2 {
		origin, parent := s.placeOf(p)
		if domain := domainOf(origin.DN); domain != "" {
			return domain
		}
		if parent == "" {
			break
		}
		p = event.UnitPrincipal(parent)
	}
	return s.Head.Domain
}

// placeOf returns the directory entry of an account, a group or a unit, and the unit that contains it.
func (s *State) placeOf(p event.Principal) (event.Origin, event.UnitID) {
	if id, isUnit := p.Unit(); isUnit && s.Dir.Unit(id) != nil {
		return s.Dir.Unit(id).Info.Origin, s.Dir.Unit(id).Info.Parent
	}
	if id, isGroup := p.Group(); isGroup && s.Dir.Group(id) != nil {
		return s.Dir.Group(id).Info.Origin, s.Dir.Group(id).Info.Unit
	}
	if account := s.Dir.User(p); account != nil {
		return account.Info.Origin, account.Info.Unit
	}
	return event.Origin{}, ""
}
