package view

import (
	"time"

	"parley/internal/export/importids"
	"parley/internal/front/access/apart"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
)

// mostRecreations is how often a room may have been removed and imported again before links no longer find it.
const mostRecreations = 3

// resolveImportedLink points a link to a Slack message at the room that has imported it. The text keeps the link, as
// it is in the archives. As for links to rooms, nobody learns of a room across an information barrier.
func resolveImportedLink(st *chat.State, in event.RoomID, link *spans.Span) {
	fileID, at, isSlack := importids.SlackMessage(link.URL)
	if !isSlack {
		return
	}
	if room := importedRoom(st, fileID); room != "" && apart.Linkable(st, in, room) {
		link.Address, link.Name = string(room), at.Format(time.RFC3339Nano)
	}
}

// importedRoom returns the room that has the messages of a room in a converted file, or "".
func importedRoom(st *chat.State, fileID event.RoomID) event.RoomID {
	if filled := st.FilledRoom(fileID); filled != "" {
		return filled
	}
	id := fileID
	for range mostRecreations + 1 {
		if _, exists := st.Room(id); exists {
			return id
		}
		id = importids.Successor(id)
	}
	return ""
}
