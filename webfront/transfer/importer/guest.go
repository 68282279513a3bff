package importer

import (
	"fmt"
	"maps"
	"slices"

	"parley/internal/export/exportformat"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
)

// A converted file is a guest in the pool. Its source knows the directory only in part and as it once was, and people may have
// worked here since an earlier piece came. So it adds what is missing, and changes nothing that is there.

// Reasons of notes.
const (
	whyKept     = "the pool has it with other settings or roles, which stay; --overwrite takes those of the file"
	whyReplaced = "the pool had it with other settings or roles, and --overwrite takes those of the file"
	whyGiven    = "--overwrite gives it, although the pool's room lacked it"
	whyTaken    = "--overwrite takes it away, because the file lacks it"
	whyDenied   = "the file lacks it, but no import lifts a denial; `parley category set` does"
	whyRenamed  = "the pool has something else with its name, so it has the source's name after its own"
	whyMade     = "the pool did not have it, so it was made from the file"
	whyUnknown  = "neither the pool nor the file has the account or group"
	whyOutside  = "the category of the room does not allow the account or group"
	whyNoMember = "a presenter must be a member of an auditorium"
)

// overwrites reports whether the file's add-ins, categories and rooms replace those of the pool that have their id or name.
func (p *pass) overwrites() bool { return p.guest == "" || p.t.Overwrite && !p.noRights }

// change returns the command that changes an object of the pool, or nil if that stays as it is.
func (p *pass) change(kind, name string, c chat.Command) chat.Command {
	switch {
	case p.guest == "":
	case p.noRights:
		return nil
	case p.overwrites():
		p.notes.name(kind, whyReplaced, name)
	default:
		p.notes.name(kind, whyKept, name)
		return nil
	}
	return c
}

// keepDenied adds whom a category denies in the pool to what a guest has: the wall may have been set here.
func (p *pass) keepDenied(pool, file *event.CategoryInfo) {
	if p.guest == "" || !p.overwrites() {
		return
	}
	listed := file.Denied
	for _, who := range pool.Denied {
		if _, has := slices.BinarySearch(listed, who); !has {
			file.Denied = append(file.Denied, who)
			p.notes.name("denied member", whyDenied, fmt.Sprintf("%s in %s", who, pool.Name))
		}
	}
	slices.Sort(file.Denied)
}

// roleReplaced notes what a guest changes of somebody's roles in a room of the pool.
func (p *pass) roleReplaced(r *chat.Room, who event.Principal, was, is event.Role) {
	if p.guest == "" || !p.overwrites() {
		return
	}
	if is&^was != 0 {
		p.notes.name("role", whyGiven, fmt.Sprintf("%s in %s", who, r.Info.Name))
	}
	if was&^is != 0 {
		p.notes.name("role", whyTaken, fmt.Sprintf("%s in %s", who, r.Info.Name))
	}
}

// freeName returns the name for an object of the file. A guest gets another one if it is taken: to join two rooms would show the
// history of each to the members of the other.
func (p *pass) freeName(kind, name string, taken func(name string) bool) string {
	if p.guest == "" || !taken(name) {
		return name
	}
	p.notes.add(exportformat.Note{What: kind, Reason: whyRenamed, Count: 1, Examples: []string{name}})
	for n := 1; ; n++ {
		suffix := fmt.Sprintf(" (%s)", p.guest)
		if n > 1 {
			suffix = fmt.Sprintf(" (%s %d)", p.guest, n)
		}
		if free := plain.Truncate(name, chat.MaxNameBytes-len(suffix)) + suffix; !taken(free) {
			return free
		}
	}
}

// isOtherRoom returns a test whether a name is that of another room than the one with an id.
func isOtherRoom(s *chat.State, room event.RoomID) func(name string) bool {
	return func(name string) bool {
		r, exists := s.RoomByName(name)
		return exists && r.ID != room
	}
}

// isOtherCategory is isOtherRoom for categories.
func isOtherCategory(s *chat.State, category event.CategoryID) func(name string) bool {
	return func(name string) bool {
		c, exists := s.CategoryByName(name)
		return exists && c.ID != category
	}
}

// dropRoles removes the roles that the pool's directory does not allow in a guest's room, or in the room of an
// export whose accounts and groups are not all in the pool.
func (p *pass) dropRoles(s *chat.State, id event.RoomID, info *event.RoomInfo, roles map[event.Principal]event.Role) {
	if _, ok := s.Category(info.Category); !ok || p.guest == "" && len(p.ids.Absent) == 0 {
		return
	}
	for _, who := range slices.Sorted(maps.Keys(roles)) {
		if !s.Directory().Exists(who) {
			p.dropRole(id, info, roles, who, roles[who], whyUnknown)
		} else if !s.Covers(info.Category, who) {
			p.dropRole(id, info, roles, who, roles[who], whyOutside)
		}
	}
	for _, who := range slices.Sorted(maps.Keys(roles)) {
		if !mayPresent(s, info, roles, who) {
			p.dropRole(id, info, roles, who, event.RolePresenter, whyNoMember)
		}
	}
}

// mayPresent reports whether rules R5 and R6 let a principal be a presenter of a room with these roles.
func mayPresent(s *chat.State, info *event.RoomInfo, roles map[event.Principal]event.Role, who event.Principal) bool {
	isMember := func(in event.Principal) bool { return roles[in]&event.RoleMember != 0 }
	return info.Type == event.RoomAuditorium &&
		(info.Privacy == event.PrivacyOpen || slices.ContainsFunc(s.Directory().Containing(who), isMember))
}

// dropRole takes a role out of roles and notes that, if the principal has it.
func (p *pass) dropRole(id event.RoomID, info *event.RoomInfo, roles map[event.Principal]event.Role,
	who event.Principal, role event.Role, why string) {
	if roles[who]&role == 0 {
		return
	}
	note := p.roleNote(id, info, who)
	note.Reason, note.LeftOut = why, true
	p.notes.add(note)
	roles[who] &^= role
	if roles[who] == 0 {
		delete(roles, who)
	}
}

func (p *pass) roleNote(id event.RoomID, info *event.RoomInfo, who event.Principal) exportformat.Note {
	name, dir := string(who), p.now().Directory()
	if group, isGroup := who.Group(); isGroup && dir.Group(group) != nil {
		name += fmt.Sprintf(" %q", dir.Group(group).Info.Name)
	}
	if unit, isUnit := who.Unit(); isUnit && dir.Unit(unit) != nil {
		name += fmt.Sprintf(" %q", dir.Unit(unit).Info.Name)
	}
	example := fmt.Sprintf("%s in %s", name, info.Name)
	return exportformat.Note{Room: id, What: "role", Count: 1, Examples: []string{example}}
}

// made notes an account or a group that a guest adds to the directory.
func (p *pass) made(what, name string) {
	p.notes.add(exportformat.Note{What: what, Reason: whyMade, Count: 1, Examples: []string{name}})
}

// innerFirst returns groups so that each comes after those that it contains. A guest makes each group in one command with its
// members: after an interruption it would leave a group as it is, and an empty one denies nobody.
func innerFirst(groups []chat.ImportRow) (out []chat.ImportRow) {
	waiting := map[string]*chat.ImportRow{}
	key := func(g *chat.ImportRow) string { return string(event.GroupPrincipal(event.GroupID(g.ID))) }
	for i := range groups {
		if g := &groups[i]; waiting[key(g)] == nil {
			waiting[key(g)] = g
		}
	}
	var visit func(who string)
	visit = func(who string) {
		if g := waiting[who]; g != nil {
			delete(waiting, who)
			for _, m := range g.Members {
				visit(m)
			}
			out = append(out, *g)
		}
	}
	for i := range groups {
		visit(key(&groups[i]))
	}
	return out
}
