package im

import (
	"context"
	"maps"
	"slices"
	"time"

	"parley/internal/front/access/apart"
	"parley/internal/front/presence"
	"parley/log/event"
	"parley/projections/chat"
)

// A hint names a room, and never has the text of a message. So it needs no record.

// hintEvery is the shortest time between two hints of mentions in one room.
const hintEvery = time.Minute

// wantsHint reports whether a user may enter a room, and wants to be notified of it now.
func wantsHint(st *chat.State, room *chat.Room, user event.Principal) bool {
	return st.Rights(room.ID, user).Join && st.Notify(room, user) != event.NotifyNone &&
		!presence.DoNotDisturb(st.Preferences(user), st.At().UTC())
}

func (d *Device) hintInvitation(id event.RoomID) {
	d.add("", item{optional: true, send: func(ctx context.Context) error {
		st, binding := d.cfg.Pool.State(), d.bound()
		room, _ := st.Room(id)
		if !wantsHint(st, &room, d.user) || binding.needsSession() { // Microsoft's clients show ntc:invite
			return nil
		}
		return d.say(ctx, d.service(), invited(st, &room, binding.Softphone, d.cfg.Site))
	}})
}

func (d *Device) hintMention(post event.Meta, at event.Time, message uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	maps.DeleteFunc(d.hinted, func(_ event.RoomID, last event.Time) bool { return at-last >= event.Time(hintEvery) })
	d.addLocked("", item{optional: true, send: func(ctx context.Context) error {
		st := d.cfg.Pool.State()
		room, _ := st.Room(post.Room)
		gone := slices.Contains(room.Aside(message-1), message) || !st.ShowsHistory(room.ID)
		if gone || !wantsHint(st, &room, d.user) || !apart.Listable(st, d.user, room.ID)(post.By) ||
			!d.firstHint(room.ID, at) {
			return nil
		}
		return d.say(ctx, d.service(), mentioned(st, &room, post.By, message, d.bound().Softphone, d.cfg.Site))
	}})
}

// firstHint reports whether a room has had no hint within hintEvery, and notes this one.
func (d *Device) firstHint(room event.RoomID, at event.Time) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, recent := d.hinted[room]; recent {
		return false
	}
	if d.hinted == nil {
		d.hinted = map[event.RoomID]event.Time{}
	}
	d.hinted[room] = at
	return true
}
