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
	warnOfFormerMembers = "imported messages count as received by the members at the import, and these people wrote " +
		"in an imported room of which they are no members; select that room separately, without naming people"
	warnOfFormerParties = "direct messages that were imported before format 0.5 are left out for a person who got no " +
		"role in them, such as a deactivated user, and never wrote there; look for the person in the names of the " +
		"rooms that begin with \"Direct: \", and select those rooms separately, without naming people"
)

func (q ByPerson) includesRoom(id event.RoomID) bool {
	return len(q.Rooms) == 0 || slices.Contains(q.Rooms, id)
}

// importedRooms returns the selected rooms with imported messages that are no direct conversations. hasImports also
// counts those.
func (q ByPerson) importedRooms(s *chat.State) (rooms []event.RoomID, hasImports bool) {
	for room := range s.Rooms() {
		if room.LastImported == 0 || !q.includesRoom(room.ID) {
			continue
		}
		hasImports = true
		if !s.Holds().IsConversation(room.ID) {
			rooms = append(rooms, room.ID)
		}
	}
	return rooms, hasImports
}

// ImportWarnings says which imported messages a selection may miss.
func (a *Server) ImportWarnings(ctx context.Context, s *chat.State, q ByPerson) (warnings []string) {
	if !q.HasConversations() {
		return nil
	}
	rooms, hasImports := q.importedRooms(s)
	if !hasImports {
		return nil
	}
	if q.WithRooms {
		found, err := a.Recipients().WroteAsFormerMember(ctx, s, q.People, rooms, q.Since)
		warnings = warnIf(warnOfFormerMembers, found, err)
	}
	found, err := a.Received.HasUnrecordedParties(ctx, a.Recipients(), s, q.Rooms)
	return append(warnings, warnIf(warnOfFormerParties, found, err)...)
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
