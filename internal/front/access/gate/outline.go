package gate

import (
	"context"

	"parley/log/event"
	"parley/projections/history"
)

// Outline returns the messages first..last of a room that are kept, without their texts, titles and links. That is no
// read.
func (g Gate) Outline(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error) {
	list, err := g.pool.History(ctx, room, first, last)
	for i := range list {
		list[i].DropBody()
	}
	return list, err
}
