package commands

import (
	"context"
	"maps"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/history"
	"parley/sipfront/blocks"
	"parley/sipfront/internal/display"
	"parley/sipfront/internal/references"
)

// newContext returns an empty context for the messages of one room.
func (d *Desk) newContext() *display.Context {
	return &display.Context{Site: string(blocks.SiteOf(d.RoomPages)), References: display.References{},
		Reactions: map[uint64]history.Reactions{}}
}

// addContext adds what messages that were read refer to, their pins and their reactions.
func (d *Desk) addContext(ctx context.Context, c *display.Context, room event.RoomID, read *gate.Read,
	list []history.Message) error {
	if err := d.addAnnotations(ctx, c, room, list); err != nil {
		return err
	}
	for i := range list {
		if err := references.Stored(ctx, d.Pool, read, room, &list[i], c.References); err != nil {
			return err
		}
	}
	return nil
}

// addAnnotations adds the pins and reactions of messages.
func (d *Desk) addAnnotations(ctx context.Context, c *display.Context, room event.RoomID, list []history.Message,
) error {
	c.Annotate, c.ExpiredUpTo = true, gate.ExpiredUpTo(d.Pool, room)
	from, ok := d.Pool.(history.Timelines)
	if !ok {
		return nil
	}
	t, err := from.Timeline(ctx)
	if err != nil {
		return err
	}
	reactions, err := t.ReactionsTo(room, history.Firsts(list))
	maps.Copy(c.Reactions, reactions)
	return err
}
