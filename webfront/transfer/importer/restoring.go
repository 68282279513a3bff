package importer

import (
	"maps"
	"slices"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/policy"
)

// An export shows the rules of its pool as they are now, and roles, messages and files from before those rules were
// tightened. So a rule that comes with the file does not refuse the file's own rows. A rule that only the importing
// pool has applies as it does to any command.
//
// A file of a single level has no categories, and nothing proves that the pool's came from the same export. So such a
// file gets past their rules only with what gives nobody access: the role of a single user whom the category does not
// admit, and messages while the history is off. Its other roles that break a rule are skipped.

const (
	whyNoEffect = "it has no effect while the category does not admit the account"
	whyPartly   = "the category does not admit the group as a whole, but the role GIVES ACCESS to those of its " +
		"members whom the category admits"
	whyNoReads = "its category turns the history off, so users see it only when the history is on again"
)

// fileRules records which rules of the pool an export has set. It stays empty for a converted file.
type fileRules struct {
	isSingleLevel  bool // the file has rooms or messages, but not their categories
	categories     map[event.CategoryID]bool
	categoryQuotas map[event.CategoryID]bool
	roomQuotas     map[event.RoomID]bool
	poolQuotas     map[event.Scope]bool
}

func newFileRules(head *exportformat.Header) fileRules {
	isSingleLevel := head.Level == exportformat.RoomDirectory || head.Level == exportformat.Content
	return fileRules{isSingleLevel: isSingleLevel && head.ConvertedFrom == "",
		categories: map[event.CategoryID]bool{}, categoryQuotas: map[event.CategoryID]bool{},
		roomQuotas: map[event.RoomID]bool{}, poolQuotas: map[event.Scope]bool{}}
}

// noteRules follows a row that has been taken, so that its ids are mapped.
func (p *pass) noteRules(row any) {
	if p.guest != "" {
		return
	}
	switch v := row.(type) {
	case *exportformat.Configuration:
		p.rules.poolQuotas[p.scope(p.now(), v.Scope)] = v.FileQuota != nil
	case *exportformat.Category:
		id := exportformat.Mapped(p.ids.Categories, v.ID)
		p.rules.categories[id] = true
		p.rules.categoryQuotas[id] = v.FileQuota != nil
	case *exportformat.Room:
		p.rules.roomQuotas[exportformat.Mapped(p.ids.Rooms, v.ID)] = v.FileQuota != nil
	}
}

// restores reports whether the rooms of a category may get roles and messages that its rules would refuse today.
func (r *fileRules) restores(category event.CategoryID) bool {
	return r.isSingleLevel || r.categories[category]
}

// markQuotas tells the command of a shared file which of its quotas the export has set.
func (r *fileRules) markQuotas(s *chat.State, c *chat.ImportFile) {
	room, _ := s.Room(c.Room)
	c.RestoresRoomQuota = r.roomQuotas[c.Room]
	c.RestoresCategoryQuota = r.categoryQuotas[room.Info.Category]
	for _, scope := range []event.Scope{policy.Pool(s.Domain()), policy.Site(s.Site()), policy.Global} {
		if _, applies := s.Policies().Configuration(scope); applies {
			c.RestoresPoolQuota = r.poolQuotas[scope]
			return
		}
	}
}

// fitRestoredRoles removes the roles of accounts and groups that the import skips, and those that exports of earlier
// releases have for removed units. It counts the roles that the category does not admit.
func (p *pass) fitRestoredRoles(s *chat.State, id event.RoomID, info *event.RoomInfo,
	roles map[event.Principal]event.Role) {
	if !p.rules.categories[info.Category] {
		p.skipRolesThatGiveAccess(s, id, info, roles)
	}
	for _, who := range slices.Sorted(maps.Keys(roles)) {
		_, isUnit := who.Unit()
		// Without its directory, a file of a single level would lose the roles of all units.
		isGone := p.ids.Absent[who] || p.removed.groups[who] != "" || isUnit && !p.rules.isSingleLevel
		note := p.roleNote(id, info, who)
		switch exists := s.Directory().Exists(who); {
		case !exists && isGone:
			note.Reason, note.LeftOut = whyUnknown, true
			delete(roles, who)
		case !exists || s.Covers(info.Category, who):
			continue
		case directory.IsCollective(who):
			note.Reason = whyPartly
		default:
			note.Reason = whyNoEffect
		}
		p.notes.add(note)
	}
}

// skipRolesThatGiveAccess removes the roles that an ordinary command could not give, except those of single users whom
// the category does not admit. A role that the pool's room already has stays.
func (p *pass) skipRolesThatGiveAccess(s *chat.State, id event.RoomID, info *event.RoomInfo,
	roles map[event.Principal]event.Role) {
	if _, exists := s.Category(info.Category); !exists {
		return // the command is refused
	}
	dir, all := s.Directory(), slices.Sorted(maps.Keys(roles))
	for _, who := range all {
		if directory.IsCollective(who) && dir.Exists(who) && !s.Covers(info.Category, who) {
			p.dropRole(id, info, roles, who, roles[who]&^s.Role(id, who), whyOutside)
		}
	}
	for _, who := range all {
		if dir.Exists(who) && !mayPresent(s, info, roles, who) {
			p.dropRole(id, info, roles, who, event.RolePresenter&^s.Role(id, who), whyNoMember)
		}
	}
}
