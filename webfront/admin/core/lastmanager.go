package core

import (
	"fmt"
	"net/http"

	"parley/internal/admin/objects"
	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
)

// warnOfLastManager says how many private rooms nobody can manage after a command has disabled or removed an account.
// Their members could ask nobody to let a colleague in.
func warnOfLastManager(w http.ResponseWriter, before *chat.State, req chat.Request) {
	var leaver event.Principal
	switch c := req.Command.(type) {
	case *chat.RemoveUser:
		leaver = c.User
	case *chat.ChangeUser:
		if c.Info.Enabled {
			return
		}
		leaver = c.User
	default:
		return
	}
	viewer, rooms := apart.ViewerOf(req.By, req.Roles), 0
	for room := range before.RoomsOf(leaver, event.RoleManager) {
		isPrivate := room.Info.Privacy != event.PrivacyOpen && !room.Info.Disabled
		if isPrivate && !viewer.Hides(before, room.ID) && !objects.HasManagerBesides(before, room.ID, leaver) {
			rooms++
		}
	}
	if rooms > 0 {
		AddWarning(w, fmt.Sprintf("private rooms that lose their only manager: %d. "+
			"`parley room get --managed=false` lists the rooms without one", rooms))
	}
}
