package guests

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/state"
)

// checkRoom refuses a room of a guest category that a guest could find or enter without being named, or could manage.
//
// Rule G3: Rooms of a guest category are secret. Their roles name accounts, units or groups of staff, and no guest
// manages them.
func checkRoom(s *state.State, r *state.Room) error {
	if !s.IsGuestRoom(r.ID) {
		return nil
	}
	refuseRoom := func(about event.Principal, why string) *refusal.Refusal {
		return refusal.InRoom(r.ID, refusal.CodeForbidden, "room %q cannot be in a guest category: %s",
			r.Info.Name, why).Breaks(RuleRoom, about)
	}
	if r.Info.Privacy != event.PrivacySecret {
		return refuseRoom("", "it must be secret").InField("privacy")
	}
	for a := range s.Access(r.ID) {
		_, isDomain := a.Principal.Domain()
		if isDomain || a.Principal == state.Everyone || a.Principal == state.AllGuests {
			return refuseRoom(a.Principal, "its roles must name accounts or staff groups, not "+s.Called(a.Principal))
		}
		if a.Role&event.RoleManager != 0 && s.IsGuest(a.Principal) {
			return refuseRoom(a.Principal, "the guest "+a.Principal.Address()+" cannot be its manager")
		}
	}
	return nil
}

// checkNewRoom also refuses a conversation without a guest. A former member may have been one.
func checkNewRoom(s *state.State, r *state.Room, created *event.RoomCreated) error {
	if len(created.FormerMembers) == 0 && isStaffConversation(s, r) {
		return refuseStaffConversation(r)
	}
	return checkRoom(s, r)
}

// checkRoomsOf checks the rooms of a category that becomes a guest category.
func checkRoomsOf(s *state.State, category event.CategoryID) (err error) {
	s.RoomTable.Scan(func(r *state.Room) bool {
		switch {
		case r.Info.Category != category:
		case isStaffConversation(s, r):
			err = refuseStaffConversation(r)
		default:
			err = checkRoom(s, r)
		}
		return err == nil
	})
	return err
}

// isStaffConversation reports whether a room is a direct conversation of a guest category that has all its people, and
// no guest among them.
func isStaffConversation(s *state.State, r *state.Room) bool {
	if r.Info.Direct == 0 || !s.IsGuestRoom(r.ID) {
		return false
	}
	members := slices.Collect(s.Access(r.ID))
	return uint64(len(members)) == r.Info.Direct &&
		!slices.ContainsFunc(members, func(a event.Access) bool { return s.IsGuest(a.Principal) })
}

func refuseStaffConversation(r *state.Room) error {
	const text = "a guest category takes only direct conversations with a guest, and this one would have others; " +
		"create a new category for guests"
	return refusal.InRoom(r.ID, refusal.CodeForbidden, text).Breaks(state.RuleGuestConversation, "")
}
