package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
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

// leavesOut reports whether the import skips a room with all that belongs to it.
func (p *pass) leavesOut(room event.RoomID) bool {
	return p.walled.hasRoom(room) || p.removed.hasRoom(room)
}

// noSuchRoom refuses a row whose room neither the pool nor an earlier row has.
func noSuchRoom(id event.RoomID) error {
	return chat.Refuse(chat.CodeNotFound,
		"there is no room %.60s; mend the line of that room, or export or convert the source again", id)
}

// inRoom adds the name of a room to an error. A refusal that is about the room has it already.
func (p *pass) inRoom(id event.RoomID, err error) error {
	if err == nil {
		return nil
	}
	name := string(id)
	if room, exists := p.now().Room(id); exists {
		name = room.Info.Name
	}
	refusal, isRefusal := errors.AsType[*chat.Refusal](err)
	switch {
	case isRefusal && refusal.Room == id:
		return err
	case isRefusal:
		named := *refusal
		named.Text = fmt.Sprintf("room %q: %s", name, refusal.Text)
		return &named
	}
	return fmt.Errorf("room %q: %w", name, err)
}

// takeRoom creates or changes a room, unless it is left out.
func (p *pass) takeRoom(ctx context.Context, line uint32, v *exportformat.Room) error {
	if p.removed.hasRoom(v.ID) {
		p.noteRemoved(exportformat.RowRoom, v.Name)
		return nil
	}
	if p.guest == fromSlack {
		if taken, err := p.takeNativeRoom(ctx, line, v); taken {
			p.noteWalledRoom(exportformat.Mapped(p.ids.Rooms, v.ID))
			return err
		}
		p.archiveIfDeserted(p.now(), v)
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
		c = &chat.ChangeRoom{ID: id, Info: create.Info, Access: create.Access, Restores: create.Restores,
			Imported: true}
	}
	return p.launch(ctx, line, c)
}

func (p *pass) room(s *chat.State, v *exportformat.Room) chat.Command {
	then := map[event.Principal]event.Role{}
	for who, role := range accessOf(v) {
		then[p.ids.Principal(who)] |= role
	}
	id := exportformat.Mapped(p.ids.Rooms, v.ID)
	old, ok := s.Room(id)
	if !ok && p.overwrites() {
		old, ok = p.replacedRoom(s, v)
	}
	info := exportformat.RoomInfo(v, old.Info, &p.ids)
	info.Name = p.freeName(exportformat.RowRoom, v.Name, isOtherRoom(s, old.ID))
	isPublic := p.guest == fromSlack && info.Privacy == event.PrivacyOpen
	if isPublic && !ok {
		p.noteNoNewcomers(s, info.Category)
	} else if isPublic && old.ID == id {
		p.keepNewcomersRoles(s, id, then)
	}
	restores := p.rules.restores(info.Category)
	if restores {
		p.fitRestoredRoles(s, cmp.Or(old.ID, id), &info, then)
	} else {
		p.dropRoles(s, cmp.Or(old.ID, id), &info, then)
	}
	p.disableWithoutWalls(s, v.Walls, &info)
	if !ok {
		if p.overwrites() && p.removed.roomNames[event.FoldName(v.Name)] {
			p.notes.name(exportformat.RowRoom, whyNameOfRemoved, v.Name)
		}
		if _, restored := p.removed.restoredRooms[id]; restored {
			p.notes.name(exportformat.RowRoom, whyRestored, v.Name)
		}
		cmd := &chat.CreateRoom{ID: id, Info: info, Restores: restores, Imported: true}
		for _, who := range slices.Sorted(maps.Keys(then)) {
			cmd.Access = append(cmd.Access, event.Access{Principal: who, Role: then[who]})
		}
		return cmd
	}
	if old.ID != v.ID {
		p.ids.Rooms[v.ID] = old.ID
	}
	cmd := &chat.ChangeRoom{ID: old.ID, Info: info, Revision: old.Revision, Restores: restores, Imported: true}
	now := map[event.Principal]event.Role{}
	for a := range s.Access(old.ID) {
		if _, isUnit := a.Principal.Unit(); !isUnit || s.Directory().Exists(a.Principal) { // exports omit the others
			now[a.Principal] = a.Role
		}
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
