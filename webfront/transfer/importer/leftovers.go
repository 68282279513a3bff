package importer

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/history"
	"parley/webfront/transfer/exporter"
)

// A leftover is a message of an earlier import that the source has removed or changed since. The import only names it,
// because the message may also be from another source, or have expired there.

// Reasons of notes.
const (
	whyGoneInSource = "the file lacks this message of an earlier import, which is STILL READABLE; " +
		"if the source has removed it, use `parley message rm`"
	whyChangedInSource = "the file has another text for this message of an earlier import, which is STILL READABLE; " +
		"if the source has replaced it, use `parley message rm`"
	whyHiddenInSource = "the file marks this message as hidden, but the pool already had it, " +
		"and it is STILL READABLE; use `parley message rm --hide`"
)

// idSet has a bit for each message id.
type idSet map[uint64]uint64

func (s idSet) add(id uint64)      { s[id/64] |= 1 << (id % 64) }
func (s idSet) has(id uint64) bool { return s[id/64]&(1<<(id%64)) != 0 }

// period is the time of which a file has all messages. It is empty if last is 0.
type period struct{ first, last event.Time }

func (p *period) include(at event.Time) {
	p.first, p.last = min(cmp.Or(p.first, at), at), max(p.last, at)
}

// noteLeftovers names the imported messages that the file lacks in its rooms and its period. The period of a converted
// file is from its first message to its last.
func (c *comparer) noteLeftovers(ctx context.Context, head *exportformat.Header) error {
	exported, err := postedAt(head.At)
	if err == nil && c.guest == "" && slices.Contains(exportformat.KindsOf[head.Level], exportformat.RowMessage) {
		since, _ := postedAt(head.Since) // 0 without a start date
		c.period = period{since, exported}
	}
	if c.period.last == 0 || c.noRights { // compliance files keep what was removed, and may have gaps
		return nil
	}
	t, err := c.t.Timeline(ctx)
	if err != nil {
		return err
	}
	for _, r := range c.order {
		if err := c.noteLeftoversIn(ctx, t, r); err != nil {
			return fmt.Errorf("read the messages of room %q that the file lacks: %w", r.Name, err)
		}
	}
	return nil
}

func (c *comparer) noteLeftoversIn(ctx context.Context, t history.Timeline, r *sides) error {
	room, _ := c.named.Room(r.Room)
	for span := history.During(c.period.first, c.period.last); room.LastImported != 0 && ctx.Err() == nil; {
		places, err := t.Places(r.Room, span, false, exporter.PageMessages)
		if err != nil || len(places) == 0 {
			return err
		}
		span.First = places[len(places)-1].Next()
		places = slices.DeleteFunc(places, func(p history.Place) bool { return r.matched.has(p.ID) })
		ranges, err := t.Ranges(r.Room, places, exporter.PageMessages)
		if err != nil {
			return err
		}
		for _, ids := range ranges {
			page, err := c.t.History(ctx, r.Room, ids.First, ids.Last)
			if err != nil {
				return err
			}
			for i := range page {
				c.noteStillReadable(r, &page[i], whyGoneInSource)
			}
		}
		c.progress("compare", c.res.Rows)
	}
	return ctx.Err()
}

// noteStillReadable names an imported message by its id in the pool, if users see what its author wrote.
func (c *comparer) noteStillReadable(r *sides, m *history.Message, why string) {
	if m.Importer != "" && m.Newest == 0 && !m.ByAdmin && !m.Erased && !m.Replaces.Withdrawn {
		c.nameInPool(r, m, why)
	}
}

// nameInPool adds a note that names a message as `message rm` takes it. Its id in the file may be another.
func (c *comparer) nameInPool(r *sides, m *history.Message, why string) {
	c.notes.name(exportformat.RowMessage, why, fmt.Sprintf("%s --id %d", r.Name, m.ID))
}
