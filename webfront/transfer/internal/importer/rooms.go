package importer

import (
	"cmp"
	"maps"
	"slices"

	"parley/internal/exportformat"
	"parley/log/event"
	"parley/projections/chat"
)

// accessOf returns the roles of a room by principal.
func accessOf(r *exportformat.Room) map[event.Principal]event.Role {
	out := map[event.Principal]event.Role{}
	for role, list := range exportformat.RoleLists(r) {
		for _, p := range *list {
			out[p] |= role
		}
	}
	return out
}

func (p *pass) room(s *chat.State, v *exportformat.Room) chat.Command {
	then := map[event.Principal]event.Role{}
	for who, role := range accessOf(v) {
		then[p.ids.Principal(who)] |= role
	}
	old, ok := s.Room(v.ID)
	if !ok && p.overwrites() {
		old, ok = p.replacedRoom(s, v)
	}
	info := exportformat.RoomInfo(v, old.Info, &p.ids)
	info.Name = p.freeName(exportformat.RowRoom, v.Name, isOtherRoom(s, old.ID))
	p.dropRoles(s, cmp.Or(old.ID, v.ID), &info, then)
	if !ok {
		cmd := &chat.CreateRoom{ID: v.ID, Info: info}
		for _, who := range slices.Sorted(maps.Keys(then)) {
			cmd.Access = append(cmd.Access, event.Access{Principal: who, Role: then[who]})
		}
		return cmd
	}
	if old.ID != v.ID {
		p.ids.Rooms[v.ID] = old.ID
	}
	cmd := &chat.ChangeRoom{ID: old.ID, Info: info, Revision: old.Revision}
	now := map[event.Principal]event.Role{}
	for a := range s.Access(old.ID) {
		now[a.Principal] = a.Role
	}
	all := maps.Clone(now)
	maps.Copy(all, then)
	for _, who := range slices.Sorted(maps.Keys(all)) {
		if now[who] != then[who] {
			cmd.Access = append(cmd.Access, event.Access{Principal: who, Role: then[who]})
			p.roleReplaced(&old, who, now[who], then[who])
		}
	}
	if old.Info == info && len(cmd.Access) == 0 {
		return nil
	}
	p.noteLessPrivate(&old, info.Privacy)
	return p.change(exportformat.RowRoom, old.Info.Name, cmd)
}
