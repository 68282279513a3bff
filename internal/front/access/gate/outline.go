package gate

import (
	"context"
	"slices"
	"strings"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/history"
)

// Outline returns the messages first..last of a room that are kept, without their texts, titles and links. It also
// returns the ids of those that mention the user by name, apart from imported ones. That is no read.
func (g Gate) Outline(ctx context.Context, room event.RoomID, first, last uint64,
) (list []history.Message, mentions []uint64, err error) {
	list, err = g.pool.History(ctx, room, first, last)
	st := g.pool.State()
	for i := range list {
		m := &list[i]
		mayMention := !m.ByAdmin && m.Importer == "" && strings.ContainsAny(m.Text, spans.AtSigns)
		if mayMention && slices.Contains(spans.Mentioned(st.Spans(m.Text, m.By, m.Offset)), g.who.By) {
			mentions = append(mentions, m.ID)
		}
		m.DropBody()
	}
	return list, mentions, err
}
