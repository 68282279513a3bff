package state

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat/holds"
)

// The custodians of a legal hold are the people whom it names, by address or through a group.

// HoldAfter returns a legal hold as it would be with a new definition, including the members of its groups.
func (s *State) HoldAfter(name string, info event.HoldInfo, former ...event.FormerMember) holds.Hold {
	return s.HoldTable.After(s.Dir, &s.PeopleTable, name, info, former...)
}

// Custodians returns the accounts that a hold names, by address or through a group, ascending.
func (s *State) Custodians(h *holds.Hold) []event.Principal {
	var accounts []event.Principal
	for _, tenure := range h.People(&s.PeopleTable) {
		if tenure.To == 0 && s.Dir.User(tenure.Address) != nil {
			accounts = append(accounts, tenure.Address)
		}
	}
	return slices.Compact(accounts)
}

// IsCustodian reports whether an active hold of this state covers the author of what is written under an address from
// now on. A hold that names nobody covers everybody. The hold's rooms and period are not considered.
func (s *State) IsCustodian(h *holds.Hold, user event.Principal) bool {
	return !h.Released && (len(h.Info.Authors) == 0 || s.HoldTable.HasCustodian(h.Name, user, s.At()+1))
}

// HoldsOf returns the active holds that name the people whom an address means, by address or through a group.
func (s *State) HoldsOf(address event.Principal) []holds.Hold {
	var naming []holds.Hold
	tenures := s.PeopleTable.Find(address)
	for hold := range s.HoldTable.All() {
		if s.HoldTable.HasCustodianAmong(hold.Name, tenures) {
			naming = append(naming, hold)
		}
	}
	return naming
}

// custodianChange is what foldCustodians needs from the state before an event.
type custodianChange struct {
	members  []holds.Member // of the hold that the event sets
	formerID event.UserID   // of the account that the event changes
	used04   bool           // the state used format 0.4 already
	used05   bool
}

func (s *State) beforeCustodianChange(e *event.Envelope) custodianChange {
	switch v := e.Event.(type) {
	case *event.HoldSet:
		return custodianChange{members: s.HoldAfter(v.Hold, v.Info, v.FormerMembers...).Members}
	case *event.UserChanged:
		return custodianChange{formerID: s.PeopleTable.ID(v.User)}
	case *event.FormatRaised:
		return custodianChange{used04: s.Uses(event.Format04), used05: s.Uses(event.Format05)}
	}
	return custodianChange{}
}

// foldCustodians follows an event that has been folded: it records who joins the groups of holds, and who takes part in
// direct conversations. Both are stored only from format 0.4 on, and the parties of imported direct messages from 0.5.
func (s *State) foldCustodians(e *event.Envelope, before custodianChange, save Saver) {
	switch v := e.Event.(type) {
	case *event.HoldSet:
		if len(before.members) > 0 {
			s.HoldTable.SetMembers(save, v.Hold, before.members)
			s.HoldTable.Follow(&s.PeopleTable, e)
		}
	case *event.GroupChanged:
		s.HoldTable.Admit(save, s.Dir, &s.PeopleTable, e.Offset, v.Group, v.Added)
	case *event.UserChanged:
		if id := s.PeopleTable.ID(v.User); id != before.formerID {
			s.HoldTable.ChangeID(save, &s.PeopleTable, before.formerID, id)
		}
	case *event.RoomCreated:
		s.recordIfImportedConversation(s.RoomTable.Get(e.Room), save)
		s.recordMembersAsParties(s.RoomTable.Get(e.Room), e.At, save)
		for _, former := range v.FormerMembers {
			if s.recordsParties(s.RoomTable.Get(e.Room)) {
				s.HoldTable.AddParty(save, &s.PeopleTable, e.Room, former.User, former.At)
			}
		}
	case *event.RoomChanged:
		if room := s.RoomTable.Get(e.Room); room.Info.Direct == 0 { // nobody is added to the others
			s.recordMembersAsParties(room, e.At, save)
		}
	case *event.MessageImported:
		if s.recordsParties(s.RoomTable.Get(e.Room)) {
			s.HoldTable.AddParty(save, &s.PeopleTable, e.Room, v.Author, v.PostedAt)
		}
	case *event.FormatRaised:
		at := e.At // if the closure used e, every envelope would move to the heap
		s.RoomTable.Scan(func(room *Room) bool {
			if room.Info.Direct != 0 && !before.used04 || room.Info.Direct == 0 && !before.used05 {
				s.recordIfImportedConversation(room, save)
				s.recordMembersAsParties(room, at, save)
			}
			return true
		})
	}
}

func (s *State) recordIfImportedConversation(room *Room, save Saver) {
	if s.Uses(event.Format05) && holds.IsImportedConversation(&room.Info, slices.Collect(s.Access(room.ID))) {
		s.HoldTable.AddConversation(save, room.ID)
	}
}

func (s *State) recordsParties(room *Room) bool {
	return room.Info.Direct != 0 && s.Uses(event.Format04) || s.HoldTable.IsConversation(room.ID)
}

func (s *State) recordMembersAsParties(room *Room, at event.Time, save Saver) {
	if !s.recordsParties(room) {
		return
	}
	for member := range s.Access(room.ID) {
		if member.Role&event.RoleMember != 0 && IsUser(member.Principal) {
			s.HoldTable.AddParty(save, &s.PeopleTable, room.ID, member.Principal, at)
		}
	}
}
