package commands

import (
	"cmp"
	"context"

	"parley/internal/access/gate"
	"parley/log/event"
	"parley/projections/history"
	"parley/sipfront/blocks"
)

// inWords adds to the texts of messages that were read what they answer, their pins and their reactions.
func (d *Desk) inWords(ctx context.Context, room event.RoomID, read *gate.Read, list []history.Message) (err error) {
	var reactions map[uint64]history.Reactions
	if from, ok := d.Pool.(history.Timelines); ok {
		t, err := from.Timeline(ctx)
		if err == nil {
			reactions, err = t.ReactionsTo(room, history.Firsts(list))
		}
		if err != nil {
			return err
		}
	}
	st := d.Pool.State()
	for i := range list {
		m := &list[i]
		if m.ReplyTo != 0 {
			q, err := read.Quote(ctx, m.ReplyTo)
			if err != nil {
				return err
			}
			m.Text = blocks.Reply(blocks.Quoted(st, q.By, q.At, q.Text), m.Text)
		}
		first := cmp.Or(m.Replaces.Original(), m.ID)
		m.Text = blocks.Annotated(m.Text, st.IsPinned(room, first), reactions[first].Counts)
	}
	return nil
}
