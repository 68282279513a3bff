package exporter

import (
	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat/forwards"
	"parley/projections/history"
)

// originalsOf returns the recorded originals of the message with an id of this pool. The list is nil if the message has
// no link to another one, or if the pool has not judged its links yet. It is empty if no link counts.
func (e *exporter) originalsOf(room event.RoomID, id uint64, m *history.Message) []exportformat.Original {
	first, last := e.s.Unscanned()
	isJudged := e.s.Uses(event.Format08) && (m.Offset < first || m.Offset > last)
	texts := event.ChatMessage{Text: m.Text, Title: m.Title, RTF: m.RTF, Links: m.Links}
	if !isJudged || len(forwards.Targets(&texts)) == 0 {
		return nil
	}
	originals := []exportformat.Original{}
	for _, link := range e.s.Forwards().LinksOf(room, id) {
		originals = append(originals, exportformat.Original{Room: link.ToRoom, MessageID: link.ToID})
	}
	return originals
}
