package transfer

import (
	"cmp"
	"maps"

	"parley/internal/objects"
	"parley/log/event"
	"parley/projections/chat"
)

// Room is a room.
type Room struct {
	Row         string            `json:"row"`
	ID          event.RoomID      `json:"id"`
	Name        string            `json:"name"`
	Description string            `json:"description,omitempty"`
	Topic       *string           `json:"topic,omitempty"`
	FileQuota   *uint64           `json:"file_quota,omitempty" doc:"bytes; 0: no limit"`
	Category    event.CategoryID  `json:"category" doc:"an id"`
	Type        event.RoomType    `json:"type"`
	Privacy     event.Privacy     `json:"privacy"`
	Invitations event.Invitations `json:"invitations"`
	AddIn       string            `json:"add_in,omitempty" doc:"an id"`
	Disabled    bool              `json:"disabled,omitempty"`
	Members     []event.Principal `json:"members"`
	Managers    []event.Principal `json:"managers"`
	Presenters  []event.Principal `json:"presenters"`
	CreatedBy   event.Principal   `json:"created_by" doc:"for information only"`
	CreatedAt   string            `json:"created_at" doc:"the same"`
	Direct      uint64            `json:"direct,omitempty" doc:"in a direct conversation: with how many people it began"`

	GroupMentions *bool `json:"group_mentions,omitempty"`
}

func roomRow(s *chat.State, r chat.Room) Room {
	i := r.Info
	out := Room{Row: RowRoom, ID: r.ID, Name: i.Name, Description: i.Description, Topic: &i.Topic, FileQuota: &i.FileQuota, Category: i.Category, Type: i.Type, Privacy: i.Privacy,
		Invitations: i.Invitations, AddIn: i.AddIn, Disabled: i.Disabled, Direct: i.Direct, CreatedBy: r.CreatedBy, CreatedAt: r.CreatedAt.String(),
		Members: []event.Principal{}, Managers: []event.Principal{}, Presenters: []event.Principal{}}
	out.GroupMentions = new(!i.NoGroupMentions)
	for a := range s.Access(r.ID) {
		for role, list := range out.lists() {
			if a.Role&role != 0 {
				*list = append(*list, a.Principal)
			}
		}
	}
	return out
}

// info returns the properties of the room for this pool. The pool keeps those that the file does not have.
func (r *Room) info(i event.RoomInfo, ids *mapping) event.RoomInfo {
	i.Name, i.Description, i.Category = r.Name, r.Description, mapped(ids.categories, r.Category)
	i.Type, i.Privacy, i.Invitations, i.Disabled = r.Type, r.Privacy, r.Invitations, r.Disabled
	i.AddIn = string(mapped(ids.addIns, event.AddInID(r.AddIn)))
	i.Direct = r.Direct
	objects.Set(&i.Topic, r.Topic)
	objects.Set(&i.FileQuota, r.FileQuota)
	if r.GroupMentions != nil {
		i.NoGroupMentions = !*r.GroupMentions
	}
	return i
}

// lists returns the principals of a room by role.
func (r *Room) lists() map[event.Role]*[]event.Principal {
	return map[event.Role]*[]event.Principal{event.RoleMember: &r.Members, event.RoleManager: &r.Managers, event.RolePresenter: &r.Presenters}
}

// access returns the roles of a room by principal.
func (r *Room) access() map[event.Principal]event.Role {
	out := map[event.Principal]event.Role{}
	for role, list := range r.lists() {
		for _, p := range *list {
			out[p] |= role
		}
	}
	return out
}

func (p *pass) room(s *chat.State, v *Room) chat.Command {
	then := map[event.Principal]event.Role{}
	for who, role := range v.access() {
		then[p.ids.principal(who)] |= role
	}
	old, ok := s.Room(v.ID)
	if !ok && p.overwrites() {
		old, ok = p.replacedRoom(s, v)
	}
	info := v.info(old.Info, &p.ids)
	info.Name = p.freeName(RowRoom, v.Name, otherThan(s, old.ID, ""))
	p.dropRoles(s, cmp.Or(old.ID, v.ID), &info, then)
	if !ok {
		cmd := &chat.CreateRoom{ID: v.ID, Info: info}
		for _, who := range sorted(then) {
			cmd.Access = append(cmd.Access, event.Access{Principal: who, Role: then[who]})
		}
		return cmd
	}
	if old.ID != v.ID {
		p.ids.rooms[v.ID] = old.ID
	}
	cmd := &chat.ChangeRoom{ID: old.ID, Info: info, Revision: old.Revision}
	now := map[event.Principal]event.Role{}
	for a := range s.Access(old.ID) {
		now[a.Principal] = a.Role
	}
	all := maps.Clone(now)
	maps.Copy(all, then)
	for _, who := range sorted(all) {
		if now[who] != then[who] {
			cmd.Access = append(cmd.Access, event.Access{Principal: who, Role: then[who]})
			p.roleReplaced(&old, who, now[who], then[who])
		}
	}
	if old.Info == info && len(cmd.Access) == 0 {
		return nil
	}
	p.noteLessPrivate(&old, info.Privacy)
	return p.change(RowRoom, old.Info.Name, cmd)
}
