package exporter

import (
	"context"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// An export reads hidden messages in pages, and still puts each one at its place.
func TestHiddenMessagesAreReadInPages(t *testing.T) {
	const total = 3 * PageMessages
	for _, imported := range []bool{false, true} {
		room := chat.Room{ID: "room", LastMessage: total}
		idAt := func(position uint64) uint64 { return position }
		if imported { // the higher the id, the older the message
			room.LastImported = total
			idAt = func(position uint64) uint64 { return total + 1 - position }
		}
		message := func(id uint64) history.Message { return history.Message{ID: id, At: event.Time(idAt(id))} }
		isHidden := func(id uint64) bool { return id%3 != 2 }
		e := &exporter{}
		e.sel.Hidden = func(_ context.Context, _ event.RoomID, first, last uint64) (page []history.Message, _ error) {
			if last-first >= PageMessages {
				t.Fatalf("the ids %d to %d were read at once", first, last)
			}
			for id := first; id <= last; id++ {
				if isHidden(id) {
					page = append(page, message(id))
				}
			}
			return page, nil
		}
		visible := func(yield func(history.Message, error) bool) {
			for position := range uint64(total) {
				id := idAt(position + 1)
				if !isHidden(id) && !yield(message(id), nil) {
					return
				}
			}
		}
		position := uint64(0)
		for m, err := range e.withHidden(t.Context(), room, visible) {
			position++
			if err != nil || m.ID != idAt(position) {
				t.Fatalf("imported=%v: message %d is at position %d: %v", imported, m.ID, position, err)
			}
		}
		if position != total {
			t.Errorf("imported=%v: %d of %d messages", imported, position, total)
		}
	}
}
