package recipients

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

// IsImportedConversation reports whether an event creates the room of an imported direct message.
func IsImportedConversation(created *event.RoomCreated) bool {
	return holds.IsImportedConversation(&created.Info, created.Access)
}

// ImportedConversations returns the rooms of all imported direct messages in the log up to an event. If among has
// rooms, the result may lack the others.
func (f Finder) ImportedConversations(ctx context.Context, last event.Offset, among ...event.RoomID,
) (map[event.RoomID]bool, error) {
	rooms := map[event.RoomID]bool{}
	creations := f.Index.Find(1, last,
		auditindex.All{auditindex.Kinds(event.KindRoomCreated), auditindex.Rooms(among...)})
	err := creations.Skim(ctx, f.Log, func(e *event.Envelope) error {
		if created, ok := e.Event.(*event.RoomCreated); ok && IsImportedConversation(created) {
			rooms[e.Room] = true
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("cannot find the imported direct messages: %w", err)
	}
	return rooms, nil
}

// Conversations returns the direct conversations of a state that some people are in or were in, ascending. They
// include imported direct messages.
func (f Finder) Conversations(ctx context.Context, s *chat.State, people event.Tenures) ([]event.RoomID, error) {
	had := ownedBy(people)
	isTheirs := func(a event.Access) bool { return had(a.Principal, s.At()+1) }
	var found, unsure []event.RoomID
	for room := range s.Rooms() {
		if room.Info.Direct == 0 {
			if mayBeImportedConversation(s, &room) {
				unsure = append(unsure, room.ID)
			}
			continue
		}
		members := slices.Collect(s.Access(room.ID))
		switch {
		case slices.ContainsFunc(members, isTheirs):
			found = append(found, room.ID)
		case uint64(len(members)) < room.Info.Direct:
			unsure = append(unsure, room.ID)
		}
	}
	logged, err := f.ConversationsAmong(ctx, unsure, people, s.Offset())
	found = append(found, logged...)
	slices.Sort(found)
	return found, err
}

// mayBeImportedConversation rules out most rooms. Only the log knows how a changed room began.
func mayBeImportedConversation(s *chat.State, room *chat.Room) bool {
	changedImport := room.LastImported != 0 && room.UpdatedAt != room.CreatedAt
	return changedImport || strings.HasPrefix(room.Info.Name, holds.DirectPrefix) || s.Holds().IsConversation(room.ID)
}

// ConversationsAmong returns those of some rooms that are direct conversations of some people, according to the log up
// to an event, ascending. A person takes part in a conversation by being a member, or by an imported message: only the
// log knows members who have left, and imported authors without an account.
func (f Finder) ConversationsAmong(ctx context.Context, rooms []event.RoomID, people event.Tenures, last event.Offset,
) ([]event.RoomID, error) {
	if len(rooms) == 0 || len(people) == 0 {
		return nil, nil
	}
	rooms = slices.Sorted(slices.Values(rooms))
	had := ownedBy(people)
	theirs, others := map[event.RoomID]bool{}, map[event.RoomID]bool{}
	creations := f.Index.Find(1, last,
		auditindex.All{auditindex.Kinds(event.KindRoomCreated), auditindex.Rooms(rooms...)})
	err := creations.Skim(ctx, f.Log, func(e *event.Envelope) error {
		created, isCreation := e.Event.(*event.RoomCreated)
		_, asked := slices.BinarySearch(rooms, e.Room)
		switch {
		case !isCreation, !asked, created.Info.Direct == 0 && !IsImportedConversation(created):
		case takesPart(e, had):
			theirs[e.Room] = true
		default:
			others[e.Room] = true
		}
		return nil
	})
	if err == nil && len(others) > 0 {
		inOthers := auditindex.Rooms(slices.Sorted(maps.Keys(others))...)
		authors := auditindex.People(people.Addresses()...)
		later := f.Index.Find(1, last,
			auditindex.All{auditindex.Kinds(event.KindRoomChanged), inOthers},
			auditindex.All{authors, auditindex.Kinds(event.KindMessageImported), inOthers})
		err = later.Skim(ctx, f.Log, func(e *event.Envelope) error {
			if others[e.Room] && takesPart(e, had) {
				theirs[e.Room] = true
			}
			return nil
		})
	}
	if err != nil {
		return nil, fmt.Errorf("cannot find the direct conversations of the people: %w", err)
	}
	return slices.Sorted(maps.Keys(theirs)), nil
}

// takesPart reports whether an event makes one of some people a party to the conversation in its room.
func takesPart(e *event.Envelope, had func(event.Principal, event.Time) bool) bool {
	admits := func(a event.Access) bool { return a.Role&event.RoleMember != 0 && had(a.Principal, e.At) }
	switch v := e.Event.(type) {
	case *event.RoomCreated:
		wasMember := func(p event.Party) bool { return had(p.User, p.At) }
		return slices.ContainsFunc(v.Access, admits) || slices.ContainsFunc(v.FormerMembers, wasMember)
	case *event.RoomChanged:
		return slices.ContainsFunc(v.Access, admits)
	case *event.MessageImported:
		return had(v.Author, v.PostedAt)
	}
	return false
}

// ownedBy returns people.Has for many calls.
func ownedBy(people event.Tenures) func(event.Principal, event.Time) bool {
	byAddress := map[event.Principal]event.Tenures{}
	for _, tenure := range people {
		byAddress[tenure.Address] = append(byAddress[tenure.Address], tenure)
	}
	return func(address event.Principal, at event.Time) bool { return byAddress[address].Has(address, at) }
}

// UnrecordedConversations returns event.HoldInfo.Conversations for a hold: the direct conversations of its custodians
// that only the log knows of.
func (f Finder) UnrecordedConversations(ctx context.Context, s *chat.State, h *holds.Hold) ([]event.RoomID, error) {
	if !h.Info.KeepsConversations() {
		return nil, nil
	}
	people := h.People(s.People())
	rooms, err := f.Conversations(ctx, s, people)
	return slices.DeleteFunc(rooms, func(room event.RoomID) bool { return s.Holds().KnowsParty(room, people) }), err
}
