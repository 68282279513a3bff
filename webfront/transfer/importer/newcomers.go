package importer

import (
	"slices"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
)

// A file from Slack admits Slack's members one by one. Administrators admit later colleagues, and a repeated import
// keeps those: the file decides only about the people whom it knows.

const whyNoNewcomers = "it admits only Slack's members to the public rooms. " +
	"Admit later colleagues with `parley category set NAME --allowed-members-add group:GROUP`, " +
	"or with '*' if the pool has no guests"

// isInFile reports whether a principal of the pool is one of the file's people.
func (p *pass) isInFile(who event.Principal) bool {
	if p.inFile == nil {
		p.inFile = make(map[event.Principal]bool, len(p.authors))
		for address := range p.authors {
			p.inFile[p.ids.Principal(address)] = true
		}
	}
	return p.inFile[who]
}

// withNewcomers adds to a list of the file the principals of the pool's list that the file does not know.
func (p *pass) withNewcomers(file, pool []event.Principal) []event.Principal {
	newcomers := slices.DeleteFunc(slices.Clone(pool), p.isInFile)
	return slices.Compact(exportformat.Ordered(slices.Concat(file, newcomers)))
}

// keepNewcomersRoles adds the roles that principals whom the file does not know have in a room.
func (p *pass) keepNewcomersRoles(s *chat.State, room event.RoomID, roles map[event.Principal]event.Role) {
	for access := range s.Access(room) {
		if !p.isInFile(access.Principal) {
			roles[access.Principal] |= access.Role
		}
	}
}

// noteNoNewcomers says how to admit people to the category of a new public room, once for each category.
func (p *pass) noteNoNewcomers(s *chat.State, id event.CategoryID) {
	category, exists := s.Category(id)
	isNewcomer := func(who event.Principal) bool { return !p.isInFile(who) }
	if !exists || slices.Contains(p.notedCategories, id) || slices.ContainsFunc(category.Info.Allowed, isNewcomer) {
		return
	}
	p.notedCategories = append(p.notedCategories, id)
	p.notes.name(exportformat.RowCategory, whyNoNewcomers, category.Info.Name)
}
