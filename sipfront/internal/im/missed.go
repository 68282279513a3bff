package im

import (
	"cmp"
	"context"
	"slices"
	"time"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// Limits of what a device is offered at its sign-in. One line counts the other messages.
const (
	MaxMissed    = 100
	MaxMissedAge = 30 * 24 * time.Hour
	// newDeviceOverlap is how far back a new device gets messages that another device of the user has received.
	newDeviceOverlap = 24 * time.Hour
	// maxCounted is how many of a conversation's newest messages are looked at.
	maxCounted = 1000
)

// backlog is the end of a conversation that a user has not read, and that a device has not acknowledged.
type backlog struct {
	room        event.RoomID
	first, last uint64
	mark        chat.Mark
	elsewhere   uint64 // up to here another device has received the messages. 0 if this one has a position itself
	truncated   bool   // there are more than maxCounted
}

// backlogs returns the backlogs of a device, and the time before which messages count as received if another device has
// received them. It needs only the state, and for most sign-ins the result is empty.
func backlogs(st *chat.State, user event.Principal, device event.Endpoint) (all []backlog, horizon event.Time) {
	known := st.At()
	for room := range st.DirectConversations(user) {
		mark := st.Mark(user, room.ID)
		own := chat.DeliveryTo(mark, device)
		known = min(known, cmp.Or(own.First, known))
		if max(own.UpTo, mark.Read) >= room.LastMessage || !st.ShowsHistory(room.ID) {
			continue
		}
		unread, oldest := max(own.UpTo, st.ReadUpTo(&room, user))+1, chat.FirstOfNewest(&room, maxCounted)
		if unread <= room.LastMessage {
			all = append(all, backlog{room: room.ID, first: max(unread, oldest), last: room.LastMessage, mark: mark,
				truncated: unread < oldest})
		}
	}
	horizon = known - event.Time(newDeviceOverlap)
	for i := range all {
		b := &all[i]
		if chat.DeliveryTo(b.mark, device).UpTo != 0 {
			continue
		}
		for _, other := range b.mark.Deliveries {
			if b.elsewhere = max(b.elsewhere, other.UpTo); other.Last < horizon {
				b.first = max(b.first, other.UpTo+1)
			}
		}
		b.truncated = b.truncated && b.elsewhere+1 < b.first
	}
	return slices.DeleteFunc(all, func(b backlog) bool { return b.first > b.last }), horizon
}

// missedMessage is a message that a device has missed.
type missedMessage struct {
	room event.RoomID
	id   uint64
	at   event.Time
	own  bool // the user has written it
}

// missed returns those of a backlog's messages that are news for the device.
func (b *backlog) missed(st *chat.State, list []history.Message, horizon event.Time) (all []missedMessage) {
	for i := range list {
		m := &list[i]
		switch {
		case m.Newest != 0, m.Importer != "", b.mark.HasSeen(m.ID):
		case m.ID <= b.elsewhere && m.At < horizon:
		case m.Replaces.Withdrawn && m.Replaces.Original() >= b.first: // it has never had the text
		default:
			all = append(all, missedMessage{b.room, m.ID, m.At, st.Wrote(b.mark.User, m.By, m.At)})
		}
	}
	return all
}

// divideMissed returns the messages that are offered and those that are only counted. The user's own messages get
// the places that those of other people leave.
func divideMissed(all []missedMessage, now event.Time) (offered, counted []missedMessage) {
	slices.SortStableFunc(all, func(a, b missedMessage) int { return cmp.Compare(a.at, b.at) })
	for _, own := range []bool{false, true} {
		for _, m := range slices.Backward(all) {
			switch {
			case m.own != own:
			case len(offered) < MaxMissed && m.at >= now-event.Time(MaxMissedAge):
				offered = append(offered, m)
			default:
				counted = append(counted, m)
			}
		}
	}
	// After a correction of the clock, the order of times is not that of ids.
	slices.SortStableFunc(offered, func(a, b missedMessage) int { return cmp.Compare(a.id, b.id) })
	return offered, counted
}

// queueMissed puts what the device has missed before all that has come since its sign-in.
func (d *Device) queueMissed() {
	d.mu.Lock()
	st := d.signedIn
	d.signedIn = nil
	d.mu.Unlock()
	if st == nil {
		return
	}
	device := d.link.Origin().Endpoint
	for room := range st.DirectConversations(d.user) {
		mark := st.Mark(d.user, room.ID)
		behind := max(chat.DeliveryTo(mark, device).UpTo, mark.Read) < room.LastMessage
		if behind && st.ShowsHistory(room.ID) && gate.May(st, room.ID, d.user) != nil {
			d.mu.Lock()
			d.insertLocked(room.ID, 0, d.barredBacklog(room.ID, room.LastMessage))
			d.mu.Unlock()
		}
	}
	all, horizon := backlogs(st, d.user, device)
	d.offer(st, all, horizon, 0)
}

// barredBacklog returns the item for a conversation that the user may not read at the sign-in. When the right returns,
// it queues what the device has missed up to a message.
func (d *Device) barredBacklog(room event.RoomID, last uint64) item {
	return item{send: func(ctx context.Context) error {
		st := d.cfg.Pool.State()
		if refusal := gate.May(st, room, d.user); refusal != nil {
			return refusal
		}
		all, horizon := backlogs(st, d.user, d.link.Origin().Endpoint)
		if i := slices.IndexFunc(all, func(b backlog) bool { return b.room == room && b.first <= last }); i >= 0 {
			all[i].last = last // the later ones are queued
			d.offer(st, all[i:i+1], horizon, 1)
		}
		return ctx.Err()
	}}
}

func (d *Device) insertLocked(room event.RoomID, index int, items ...item) {
	q := d.queueLocked(room)
	q.items = slices.Insert(q.items, index, items...)
	d.waiting += len(items)
}

// offer inserts the missed messages of some backlogs into their queues, at an index.
func (d *Device) offer(st *chat.State, all []backlog, horizon event.Time, index int) {
	device := d.link.Origin().Endpoint
	var missed []missedMessage
	truncated := false
	for _, b := range all {
		list, ok := d.outline(&b)
		if !ok {
			return
		}
		some := slices.DeleteFunc(b.missed(st, list, horizon), func(m missedMessage) bool {
			return m.own && d.cfg.written.Has(writtenOn{messageKey{m.room, m.id}, device})
		})
		missed, truncated = append(missed, some...), truncated || b.truncated && len(some) > 0
	}
	offered, counted := divideMissed(missed, st.At())
	items := map[event.RoomID][]item{}
	for _, m := range offered {
		items[m.room] = append(items[m.room], d.storedItem(m.room, m.id, true))
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(counted) > 0 {
		d.addLocked("", d.countItem(counted, items, truncated))
	}
	for _, b := range all {
		if first := items[b.room]; first != nil {
			d.insertLocked(b.room, index, first...)
		}
	}
}

// outline returns the messages of a backlog without their texts. It tries until the sign-in ends, because a newer
// message would move the position past them.
func (d *Device) outline(b *backlog) ([]history.Message, bool) {
	for failures := 0; d.cfg.Turn(d.ctx) == nil; failures++ {
		list, err := d.gate().Outline(d.ctx, b.room, b.first, b.last)
		if err == nil {
			return list, true
		}
		select {
		case <-time.After(pause(failures)):
		case <-d.ctx.Done():
			return nil, false
		}
	}
	d.cancel()
	return nil, false
}

// countItem returns the line that counts messages. With its answer, they count as delivered. In a conversation that
// has offered messages, those move the position.
func (d *Device) countItem(counted []missedMessage, offered map[event.RoomID][]item, truncated bool) item {
	last := map[event.RoomID]uint64{}
	for _, m := range counted {
		last[m.room] = max(last[m.room], m.id)
	}
	var rooms []event.RoomID
	var upTo []uint64
	for room, id := range last {
		if offered[room] == nil {
			rooms, upTo = append(rooms, room), append(upTo, id)
		}
	}
	text := moreMissed(len(counted), len(last), truncated, d.cfg.Site)
	return item{send: func(ctx context.Context) error {
		err := d.say(ctx, d.service(), text)
		if err == nil {
			d.confirm(rooms, upTo)
		}
		return err
	}}
}
