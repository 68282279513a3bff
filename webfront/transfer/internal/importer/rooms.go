package importer

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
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

// takeRoom creates or changes a room, unless it is left out.
func (p *pass) takeRoom(ctx context.Context, line uint32, v *exportformat.Room) error {
	if p.removed.hasRoom(v.ID) {
		p.noteRemoved(exportformat.RowRoom, v.Name)
		return nil
	}
	c := p.room(p.now(), v)
	id := exportformat.Mapped(p.ids.Rooms, v.ID)
	defer p.noteWalledRoom(id)
	if _, exists := p.now().Room(id); exists {
		if err := p.noteUnrecordedFormerMembers(v, id); err != nil {
			return p.fault(line, err)
		}
	}
	if c == nil || p.walled.hasRoom(id) {
		return nil
	}
	create, isNew := c.(*chat.CreateRoom)
	if isNew {
		if err := p.addFormerMembers(ctx, v, create); err != nil {
			return p.fault(line, err)
		}
	}
	if isNew && v.ImportedDirect {
		// A room is an imported direct message by how it began, whatever it becomes.
		began := event.RoomInfo{Name: holds.DirectPrefix + string(id), Category: create.Info.Category,
			Privacy: event.PrivacySecret}
		first := &chat.CreateRoom{ID: id, Info: began, FormerMembers: create.FormerMembers}
		if err := p.give(ctx, line, first); err != nil {
			return err
		}
		c = &chat.ChangeRoom{ID: id, Info: create.Info, Access: create.Access}
	}
	return p.launch(ctx, line, c)
}

func (p *pass) room(s *chat.State, v *exportformat.Room) chat.Command {
	then := map[event.Principal]event.Role{}
	for who, role := range accessOf(v) {
		then[p.ids.Principal(who)] |= role
	}
	id := exportformat.Mapped(p.removed.successors, v.ID)
	old, ok := s.Room(id)
	if !ok && p.overwrites() {
		old, ok = p.replacedRoom(s, v)
	}
	info := exportformat.RoomInfo(v, old.Info, &p.ids)
	info.Name = p.freeName(exportformat.RowRoom, v.Name, isOtherRoom(s, old.ID))
	p.dropRoles(s, cmp.Or(old.ID, id), &info, then)
	p.disableWithoutWalls(s, v.Walls, &info)
	if !ok {
		if p.overwrites() && p.removed.roomNames[event.FoldName(v.Name)] {
			p.notes.name(exportformat.RowRoom, whyNameOfRemoved, v.Name)
		}
		if _, restored := p.removed.restoredRooms[id]; restored {
			p.notes.name(exportformat.RowRoom, whyRestored, v.Name)
		}
		cmd := &chat.CreateRoom{ID: id, Info: info}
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
