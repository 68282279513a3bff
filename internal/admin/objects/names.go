package objects

import (
	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// NameOf returns the name of the object that a reference means: a GUID, a room's URI, group:GUID or ou:GUID. The name
// is empty if there is no such object, if the caller may not see it, or if objects of several kinds have that GUID.
func NameOf(s *chat.State, may func(roles.Action) bool, viewer apart.Viewer, reference string) string {
	n := naming{s, may, viewer}
	if id, ok := event.Principal(reference).Group(); ok {
		if name := n.group(id); name != "" {
			return "group:" + name
		}
		return ""
	}
	if id, ok := event.Principal(reference).Unit(); ok {
		return n.unit(id)
	}
	if domain, id, err := chat.ParseRoomURI(reference); err == nil && domain == s.Domain() {
		return n.room(id)
	}
	found := ""
	for _, name := range []string{
		n.room(event.RoomID(reference)), n.category(event.CategoryID(reference)), n.addIn(event.AddInID(reference)),
		n.group(event.GroupID(reference)), n.unit(event.UnitID(reference)), n.account(event.UserID(reference)),
		n.wall(event.WallID(reference)),
	} {
		if name != "" && found != "" {
			return ""
		}
		found += name
	}
	return found
}

// naming finds the names that a caller may see. Each method returns "" for any other.
type naming struct {
	state  *chat.State
	may    func(roles.Action) bool
	viewer apart.Viewer
}

func (n naming) room(id event.RoomID) string {
	if room, ok := n.viewer.Room(n.state, id); ok && n.may(roles.RoomRead) {
		return room.Info.Name
	}
	return ""
}

func (n naming) category(id event.CategoryID) string {
	if category, ok := n.state.Category(id); ok && n.may(roles.CategoryRead) {
		return category.Info.Name
	}
	return ""
}

func (n naming) addIn(id event.AddInID) string {
	if addIn, ok := n.state.AddIn(id); ok && n.may(roles.AddInRead) {
		return addIn.Info.Name
	}
	return ""
}

func (n naming) group(id event.GroupID) string {
	if group := n.state.Directory().Group(id); group != nil && n.may(roles.UserRead) {
		return group.Info.Name
	}
	return ""
}

func (n naming) unit(id event.UnitID) string {
	if n.state.Directory().Unit(id) != nil && n.may(roles.UserRead) {
		return n.state.DistinguishedName(event.UnitPrincipal(id))
	}
	return ""
}

func (n naming) wall(id event.WallID) string {
	if wall, ok := n.state.Wall(id); ok && n.may(roles.WallRead) {
		return wall.Info.Name
	}
	return ""
}

func (n naming) account(id event.UserID) string {
	if n.may(roles.UserRead) {
		return string(n.state.People().Account(id))
	}
	return ""
}
