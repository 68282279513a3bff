package im

import (
	"context"
	"slices"
	"time"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/internal/catchup"
)

// queueMissed puts what the user has missed before all that has come since the device has registered.
func (d *Device) queueMissed() {
	d.mu.Lock()
	st := d.signedIn
	d.signedIn = nil
	d.mu.Unlock()
	if st == nil {
		return
	}
	d.start(func() { d.hintMissed(st) })
	var backlogs []catchup.Backlog
	device := d.link.Returning()
	for room := range st.DirectConversations(d.user) {
		switch b := catchup.BacklogOf(st, device, &room, gate.LastExpired(d.cfg.Pool, room.ID)); {
		case b.Empty(), d.heardBeforeRegistering(room.ID):
		case gate.May(st, room.ID, d.user) != nil:
			d.insert(room.ID, 0, d.backlogItem(room.ID, room.LastMessage))
		default:
			backlogs = append(backlogs, b)
		}
	}
	d.offer(st, backlogs, 0)
}

// backlogItem returns an item that queues what the user has missed up to a message. Like every item, it waits until
// the user may read the conversation.
func (d *Device) backlogItem(id event.RoomID, last uint64) item {
	return item{send: func(ctx context.Context) error {
		st := d.cfg.Pool.State()
		room, _ := st.Room(id)
		room.LastMessage = min(room.LastMessage, last) // the later ones are queued
		b := catchup.BacklogOf(st, d.link.Returning(), &room, gate.LastExpired(d.cfg.Pool, room.ID))
		if !b.Empty() {
			d.offer(st, []catchup.Backlog{b}, 1)
		}
		return ctx.Err()
	}}
}

func (d *Device) insert(room event.RoomID, index int, items ...item) {
	if len(items) == 0 {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	q := d.queueLocked(room)
	q.items = slices.Insert(q.items, index, items...)
	d.waiting += len(items)
}

// offer inserts the missed messages of some backlogs into their queues, at an index.
func (d *Device) offer(st *chat.State, backlogs []catchup.Backlog, index int) {
	var missed []catchup.Message
	truncated := false
	for _, b := range backlogs {
		some, err := d.cfg.Missed(d.ctx, d.link.Origin(), &b)
		if err != nil {
			d.cancel() // no later message may move the position past the backlog
			return
		}
		missed = append(missed, some...)
		truncated = truncated || b.Truncated && len(some) > 0
	}
	shown, counted := catchup.Divide(missed, st.At())
	lastCounted := map[event.RoomID]uint64{}
	for _, m := range counted {
		lastCounted[m.Room] = max(lastCounted[m.Room], m.ID)
	}
	sayCount := d.sayOnce(catchup.DirectNotice(counted, truncated, d.cfg.Site))
	for _, b := range backlogs {
		items := d.missedItems(&b, shown)
		if last := lastCounted[b.Room]; last != 0 {
			count := item{counted: last, send: sayCount}
			if len(items) == 0 {
				count.message = last
			}
			items = slices.Insert(items, 0, count)
		}
		d.insert(b.Room, index, d.coverRest(&b, items, lastCounted[b.Room] != 0)...)
	}
}

// coverRest completes the items of a backlog, so that they move the position to its end. hasCount says that one of them
// counts the older messages.
func (d *Device) coverRest(b *catchup.Backlog, items []item, hasCount bool) []item {
	switch {
	case b.NoHistory && len(b.Posted) > 0:
		return []item{d.gapItem(b, b.Last)}
	case b.Truncated && !hasCount:
		items = slices.Insert(items, 0, d.gapItem(b, b.First-1))
	case len(items) == 0:
		d.record(b.Room, event.Receipt{Next: b.Last + 1})
		return nil
	}
	if items[len(items)-1].message < b.Last { // the later messages are no news
		items = append(items, item{message: b.Last, send: func(context.Context) error { return nil }})
	}
	return items
}

func (d *Device) missedItems(b *catchup.Backlog, shown []catchup.Message) (items []item) {
	for _, m := range shown {
		switch {
		case m.Room != b.Room:
		case m.ID == b.View.Failed:
			items = append(items, d.lineItem(m.Room, m.ID, keepsFailing(d.cfg.Site, m.Room, m.ID)))
		default:
			it := d.storedItem(m.Room, m.ID, labels{missed: true, repeat: b.View.MayBeRepeat(m.ID)})
			if m.Own {
				it = d.ownItem(m.Room, it)
			}
			items = append(items, it)
		}
	}
	return items
}

// gapItem returns the notice for the messages up to an id, which cannot be looked up.
func (d *Device) gapItem(b *catchup.Backlog, last uint64) item {
	return d.lineItem(b.Room, last, b.Gap(nil, nil).Notice(d.cfg.Site, false))
}

// lineItem returns an item for a line of the server that takes the place of the messages up to an id.
func (d *Device) lineItem(room event.RoomID, last uint64, line string) item {
	return item{message: last, counted: last, send: func(ctx context.Context) error {
		return d.sendIn(ctx, room, func(*chat.State, *chat.Room) string { return line })
	}}
}

// sayOnce returns a function that sends a line of the service until the device has accepted it once.
func (d *Device) sayOnce(line string) func(context.Context) error {
	accepted := false
	return func(ctx context.Context) error {
		if accepted {
			return nil
		}
		err := d.say(ctx, d.service(), line)
		accepted = err == nil
		return err
	}
}

// Missed looks up the messages of a backlog, without their texts. It tries until ctx ends or the node stops.
func (c *Config) Missed(ctx context.Context, device chat.Origin, b *catchup.Backlog) ([]catchup.Message, error) {
	if b.NoHistory || len(b.Posted) == 0 {
		return nil, nil
	}
	for failures := 0; ; failures++ {
		if err := c.Turn(ctx); err != nil {
			return nil, err
		}
		if missed, err := c.outline(ctx, device, b); err == nil {
			return missed, nil
		}
		select {
		case <-time.After(pause(failures)):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func (c *Config) outline(ctx context.Context, device chat.Origin, b *catchup.Backlog) ([]catchup.Message, error) {
	var missed []catchup.Message
	for _, run := range b.Posted {
		list, mentions, err := gate.For(c.Pool, device).Outline(ctx, b.Room, run.First, run.Last)
		if err != nil {
			return nil, err
		}
		missed = append(missed, b.Missed(c.Pool.State(), list, mentions)...)
	}
	return missed, nil
}
