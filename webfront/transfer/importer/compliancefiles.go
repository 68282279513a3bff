package importer

import (
	"parley/internal/export/exportformat"
	"parley/internal/export/importids"
	"parley/log/event"
	"parley/projections/chat"
)

const whyMayBeRemoved = "the old server may have removed it, and its room has readers, so only auditors see it"

// hidesNewMessages reports whether the messages that a room lacks are imported hidden. Compliance files have removed
// messages without saying which, so theirs are visible only in a room as these files create it, which nobody can enter.
func (p *pass) hidesNewMessages(s *chat.State, id event.RoomID) bool {
	if !p.noRights {
		return false
	}
	room, exists := s.Room(id)
	if !exists {
		return false
	}
	for range s.Access(id) {
		return true
	}
	return room.Info.Privacy != event.PrivacySecret ||
		room.Info.Category != exportformat.Mapped(p.ids.Categories, importids.LyncXMLCategory)
}
