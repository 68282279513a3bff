package core

import (
	"context"
	"fmt"
	"slices"

	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
)

// ByPerson is how a hold, a search or an export selects messages by person.
type ByPerson struct {
	People event.Tenures
	Rooms  []event.RoomID // empty: all
	Since  event.Time     // 0: from the beginning
	objects.Reach
}

const (
	warnOfFormerMembers = "imported messages count as received by the members at the import; " +
		"if these people left a room before the import, select that room separately, without naming people"
	warnOfFormerParties = "direct messages that were imported before format 0.5 are left out for a person who got no " +
		"role in them, such as a deactivated user, and never wrote there; look for the person in the names of the " +
		"rooms that begin with \"Direct: \", and select those rooms separately, without naming people"
	warnOfReactions = "left out: the imported reactions of these people to the messages of others, which are part of " +
		"those messages. To include them, add --with-rooms, or with_rooms in the API"
)

func (q ByPerson) includesRoom(id event.RoomID) bool {
	return len(q.Rooms) == 0 || slices.Contains(q.Rooms, id)
}

// findImports reports whether a selected room has imported messages, and whether one of these is no conversation.
func (q ByPerson) findImports(s *chat.State) (hasImports, hasImportedRoom bool) {
	for room := range s.Rooms() {
		if room.LastImported != 0 && q.includesRoom(room.ID) {
			hasImports = true
			hasImportedRoom = hasImportedRoom || !s.Holds().IsConversation(room.ID)
		}
	}
	return hasImports, hasImportedRoom
}

// ImportedMessageWarnings says which imported messages a selection may miss.
func (a *Server) ImportedMessageWarnings(ctx context.Context, s *chat.State, q ByPerson) (warnings []string) {
	if !q.WithConversations && !q.WithRooms {
		return nil
	}
	hasImports, hasImportedRoom := q.findImports(s)
	if !hasImports {
		return nil
	}
	if q.WithRooms && hasImportedRoom {
		warnings = append(warnings, warnOfFormerMembers)
	}
	found, err := a.Received.HasUnrecordedParties(ctx, a.Recipients(), s, q.Rooms)
	return append(warnings, warnIf(warnOfFormerParties, found, err)...)
}

// ImportWarnings is ImportedMessageWarnings for a hold or an export, which also cover reactions.
func (a *Server) ImportWarnings(ctx context.Context, s *chat.State, q ByPerson) []string {
	warnings := a.ImportedMessageWarnings(ctx, s, q)
	if len(q.People) == 0 || q.WithRooms {
		return warnings
	}
	if hasImports, _ := q.findImports(s); !hasImports {
		return warnings
	}
	isSelected := func(room event.RoomID) bool { return q.WithConversations && s.Holds().KnowsParty(room, q.People) }
	found, err := a.Recipients().HasImportedReactions(ctx, s, q.People, q.Rooms, isSelected)
	return append(warnings, warnIf(warnOfReactions, found, err)...)
}

// warnIf also warns if the look-up has failed. That must not fail the request, whose hold may be set already.
func warnIf(warning string, applies bool, err error) []string {
	switch {
	case err != nil:
		return []string{fmt.Sprintf("%s (cannot check whether this applies: %+q)", warning, err)}
	case applies:
		return []string{warning}
	}
	return nil
}
