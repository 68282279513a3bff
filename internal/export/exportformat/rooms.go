package exportformat

import (
	"cmp"

	"parley/internal/admin/objects"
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
	ReadOnly      bool  `json:"read_only,omitempty"`

	ImportedDirect bool `json:"imported_direct,omitempty" doc:"an imported direct message that was changed since"`

	ImportedID event.RoomID `json:"imported_id,omitempty" doc:"if a Slack import has filled it: its id in that file"`

	Walls []string `json:"walls,omitempty" doc:"the information barriers that keep out somebody whom the room admits"`

	FormerMembers []Party `json:"former_members,omitempty" doc:"of a direct conversation: who had user at the time at"`
}

// Party is the person who had an address at a time.
type Party struct {
	User event.Principal `json:"user"`
	At   string          `json:"at,omitempty"`
}

// RoomRow returns the row of a room.
func RoomRow(s *chat.State, r chat.Room) Room {
	i := r.Info
	out := Room{Row: RowRoom, ID: r.ID, Name: i.Name, Description: i.Description, Topic: &i.Topic, FileQuota: &i.FileQuota, Category: i.Category, Type: i.Type, Privacy: i.Privacy,
		Invitations: i.Invitations, AddIn: i.AddIn, Disabled: i.Disabled, Direct: i.Direct, CreatedBy: r.CreatedBy, CreatedAt: r.CreatedAt.String(),
		Members: []event.Principal{}, Managers: []event.Principal{}, Presenters: []event.Principal{}}
	out.GroupMentions, out.ReadOnly = new(!i.NoGroupMentions), i.ReadOnly
	out.ImportedID = i.ImportedID
	for a := range s.Access(r.ID) {
		for role, list := range RoleLists(&out) {
			if a.Role&role != 0 {
				*list = append(*list, a.Principal)
			}
		}
	}
	return out
}

// RoomInfo returns the properties of the room for this pool. The pool keeps those that the file does not have.
func RoomInfo(r *Room, i event.RoomInfo, ids *IDs) event.RoomInfo {
	i.Name, i.Description, i.Category = r.Name, r.Description, Mapped(ids.Categories, r.Category)
	i.Type, i.Privacy, i.Invitations, i.Disabled = r.Type, r.Privacy, r.Invitations, r.Disabled
	i.AddIn = string(Mapped(ids.AddIns, event.AddInID(r.AddIn)))
	i.Direct = r.Direct
	i.ReadOnly = i.ReadOnly || r.ReadOnly // earlier files lack it
	i.ImportedID = cmp.Or(i.ImportedID, r.ImportedID)
	objects.Set(&i.Topic, r.Topic)
	objects.Set(&i.FileQuota, r.FileQuota)
	if r.GroupMentions != nil {
		i.NoGroupMentions = !*r.GroupMentions
	}
	return i
}

// RoleLists returns the principals of a room by role.
func RoleLists(r *Room) map[event.Role]*[]event.Principal {
	return map[event.Role]*[]event.Principal{event.RoleMember: &r.Members, event.RoleManager: &r.Managers, event.RolePresenter: &r.Presenters}
}
