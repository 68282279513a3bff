package exporter

import (
	"slices"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/holds"
)

// omitted counts what belongs to the exported people and messages, and has no rows.
func (e *exporter) omitted() (o exportformat.Omitted) {
	kinds := exportformat.KindsOf[e.sel.Level]
	if slices.Contains(kinds, exportformat.RowUser) {
		for u := range e.s.Users() {
			if p := e.s.Profile(u.URI); p.Title != "" || p.Status != "" || p.Picture != 0 {
				o.Profiles++
			}
		}
		for range e.s.Bindings() {
			o.Bindings++
		}
	}
	if slices.Contains(kinds, exportformat.RowMessage) {
		for hold := range e.s.Holds().All() {
			if !hold.Released {
				o.Holds++
			}
		}
		for r := range e.s.Rooms() {
			category, _ := e.s.Category(r.Info.Category)
			longer := func(k event.Keep) bool { return k.Days > category.Info.KeepDays }
			if e.covers(category.ID) && slices.ContainsFunc(e.s.Shortest(r.ID).Keeps(e.s.At()), longer) {
				o.KeptRooms++
			}
		}
	}
	if !slices.Contains(kinds, exportformat.RowPolicy) {
		for policy := range e.s.Policies().Policies() {
			if !policy.Info.Enabled {
				o.ChatBans++
			}
		}
	}
	return o
}

func peopleOnSides(s *chat.State) (people []event.Principal) {
	walls := slices.Collect(s.Walls())
	for u := range s.Users() {
		if slices.ContainsFunc(walls, func(w chat.Wall) bool { return s.SideOf(w.ID, u.URI) != 0 }) {
			people = append(people, u.URI)
		}
	}
	return people
}

// roomRow returns the row of a room, with what its properties and roles do not show.
func (e *exporter) roomRow(r chat.Room) exportformat.Room {
	row := exportformat.RoomRow(e.s, r)
	isGone := func(who event.Principal) bool { return !e.s.Directory().Exists(who) } // a removed unit keeps its roles
	for _, list := range exportformat.RoleLists(&row) {
		*list = slices.DeleteFunc(*list, isGone)
	}
	roles := slices.Collect(e.s.Access(r.ID))
	if r.Info.Direct == 0 && !holds.IsImportedConversation(&r.Info, roles) {
		row.ImportedDirect = e.sel.ImportedDirect[r.ID] || e.s.Holds().IsConversation(r.ID)
	}
	row.FormerMembers = e.formerMembers(r.ID, row.Members)
	people := slices.Concat(row.Members, row.Managers)
	if r.Info.Privacy == event.PrivacyOpen || slices.ContainsFunc(people, directory.IsCollective) {
		people = e.onSides
	}
	for _, user := range people {
		if rights := e.s.RightsWithoutWalls(r.ID, user); !rights.Join && !rights.Manage {
			continue
		}
		for _, w := range e.s.Barring(r.ID, user) {
			row.Walls = append(row.Walls, w.Info.Name)
		}
	}
	slices.Sort(row.Walls)
	row.Walls = slices.Compact(row.Walls)
	return row
}
