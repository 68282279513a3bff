package state

import (
	"iter"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/refusal"
)

// A guest is an account with an end date, and a member of one built-in group. Every category denies that group, unless
// it is a guest category. So the rule of rights, past access and the verifier need no case for guests. Package
// rules/guests keeps accounts, group and categories in step.

// GuestGroup is the id of the group of all guests. A pool gets the group with its first guest or their policy.
const GuestGroup event.GroupID = "6e57a1c2-93d4-4f0b-8a65-0c1d7be4f319"

// AllGuests is GuestGroup as a principal.
const AllGuests = event.Principal("group:" + GuestGroup)

// RuleGuestConversation is the rule for direct conversations with guests.
const RuleGuestConversation = "G4"

// RuleGuestInvitation is the rule for people who need an invitation before they can be added to a room.
const RuleGuestInvitation = "G9"

// HasGuests reports whether the pool has the group of guests, which stays after the last guest.
func (s *State) HasGuests() bool { return s.Uses(event.Format07) && s.Dir.Group(GuestGroup) != nil }

// IsGuest reports whether an account is that of a guest, even if the guest's access has ended.
func (s *State) IsGuest(user event.Principal) bool { return s.guestUntil(user) != 0 }

func (s *State) guestUntil(user event.Principal) event.Time {
	if !s.HasGuests() {
		return 0
	}
	if u := s.Dir.User(user); u != nil {
		return u.Info.GuestUntil
	}
	return 0
}

// CheckGuestDate refuses a guest whose end date has come. A job disables the account a moment later.
func (s *State) CheckGuestDate(user event.Principal, now event.Time) error {
	if until := s.guestUntil(user); until != 0 && until <= now {
		return refusal.Refuse(refusal.CodeForbidden, "the guest access of %s ended at %s",
			user.Address(), refusal.ToSecond(until))
	}
	return nil
}

// CheckInvited refuses a guest whose access has ended, and an address of another domain without an account, as members
// of a room of a guest category. Both get the same words, because a manager may not know of the account.
//
// Rule G9: Only an administrator's invitation adds a new or ended guest to a room.
func (s *State) CheckInvited(person event.Principal, now event.Time) error {
	account := s.Dir.User(person)
	isStranger := account == nil && IsUser(person) && directory.Domain(person) != s.Domain()
	hasEnded := s.IsGuest(person) && (!account.Info.Enabled || account.Info.GuestUntil <= now)
	if !isStranger && !hasEnded {
		return nil
	}
	const text = "%[1]s has no guest access; an administrator must invite the guest: " +
		"`parley user invite --guest --room ROOM --until DATE %[1]s`"
	return refusal.Refuse(refusal.CodeForbidden, text, person.Address()).Breaks(RuleGuestInvitation, person)
}

// Guests returns the addresses of all guests, sorted.
func (s *State) Guests() []event.Principal {
	if !s.HasGuests() {
		return nil
	}
	return slices.Sorted(s.Dir.Members(AllGuests))
}

// IsGuestRoom reports whether a room or direct conversation is in a guest category.
func (s *State) IsGuestRoom(room event.RoomID) bool {
	r := s.RoomTable.Get(room)
	return r != nil && s.CategoryTable.Get(r.Info.Category).Info.Guests
}

// GuestsIn returns the guests who can read a room, sorted.
func (s *State) GuestsIn(room event.RoomID) (guests []event.Principal) {
	if !s.IsGuestRoom(room) {
		return nil
	}
	for a := range s.Access(room) {
		if s.IsGuest(a.Principal) && s.Rights(room, a.Principal).Join {
			guests = append(guests, a.Principal)
		}
	}
	return guests
}

// RoomsOfGuest returns the rooms and direct conversations that a guest is a member of, whether or not the account is
// enabled.
func (s *State) RoomsOfGuest(guest event.Principal) iter.Seq[*Room] {
	return func(yield func(*Room) bool) {
		for grant := range s.Grants.Of(guest) {
			r := s.RoomTable.Get(grant.Room)
			if grant.role&event.RoleMember != 0 && s.Admits(r.Info.Category, guest) && !yield(r) {
				return
			}
		}
	}
}

// KnownToGuest returns a test for the people who share a room with a guest. Direct conversations do not count.
func (s *State) KnownToGuest(guest event.Principal) func(event.Principal) bool {
	var rooms []*Room
	for r := range s.RoomsOfGuest(guest) {
		if r.Info.Direct == 0 && s.Rights(r.ID, guest).Join {
			rooms = append(rooms, r)
		}
	}
	return func(person event.Principal) bool {
		u := s.Dir.User(person)
		return person == guest || slices.ContainsFunc(rooms, func(r *Room) bool {
			rights := s.RightsOf(r, u)
			return rights.Join || rights.Manager
		})
	}
}

// StrangerToGuest returns one of some people who shares no room with a guest among them, or "".
func (s *State) StrangerToGuest(people []event.Principal) event.Principal {
	for _, guest := range people {
		if !s.IsGuest(guest) {
			continue
		}
		knows := s.KnownToGuest(guest)
		for _, person := range people {
			if !knows(person) {
				return person
			}
		}
	}
	return ""
}

// LacksSharedRoom reports whether a room is a direct conversation of a guest category in which nobody may write any
// more.
//
// Rule G4: A guest category takes only direct conversations with a guest, who must share a room with each of the
// others.
func (s *State) LacksSharedRoom(r *Room) bool {
	if r.Info.Direct == 0 || !s.CategoryTable.Get(r.Info.Category).Info.Guests {
		return false
	}
	var people []event.Principal
	for a := range s.Access(r.ID) {
		if s.Enabled(a.Principal) || s.IsGuest(a.Principal) {
			people = append(people, a.Principal)
		}
	}
	return !slices.ContainsFunc(people, s.IsGuest) || s.StrangerToGuest(people) != ""
}

// WithGuestEntry returns the fields of a category with the group of guests in the right list: among the allowed of a
// guest category, among the denied of any other, and nowhere in a pool without guests.
//
// Rule G2: Every category but a guest category denies the group of guests.
func (s *State) WithGuestEntry(info event.CategoryInfo) event.CategoryInfo {
	listed := func(list []event.Principal, wanted bool) []event.Principal {
		switch has := slices.Contains(list, AllGuests); {
		case wanted && !has:
			return Sorted(append(slices.Clip(list), AllGuests))
		case has && !wanted:
			return Without(list, []event.Principal{AllGuests})
		}
		return list
	}
	info.Allowed = listed(info.Allowed, s.HasGuests() && info.Guests)
	info.Denied = listed(info.Denied, s.HasGuests() && !info.Guests)
	info.Creators = listed(info.Creators, false)
	return info
}
