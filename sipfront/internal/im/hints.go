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
	"parley/sipfront/internal/display"
)

// A hint names a room, and never has the text of a message. So it needs no record.

// hintEvery is the shortest time between two hints of mentions in one room, unless the second is more personal.
const hintEvery = time.Minute

// lastHint is the newest hint of a mention in a room.
type lastHint struct {
	at    event.Time
	reach reach
}

// wantsHint reports whether a user may enter a room, and wants to be notified of it now.
func wantsHint(st *chat.State, room *chat.Room, user event.Principal) bool {
	return st.Rights(room.ID, user).Join && st.Notify(room, user) != event.NotifyNone &&
		!presence.DoNotDisturb(st.Preferences(user), st.At().UTC())
}

// hint announces an invitation, or the mentions in a room.
type hint struct {
	room    event.RoomID
	receipt event.Receipt
	text    func(*chat.State, *chat.Room) string // "": it is no longer due
}

func (d *Device) invitationHint(id event.RoomID, invitation uint64) hint {
	text := func(st *chat.State, room *chat.Room) string {
		binding := d.bound()
		if binding.needsSession() { // Microsoft's clients show ntc:invite
			return ""
		}
		return invited(st, room, binding.Softphone, d.cfg.Site)
	}
	return hint{room: id, receipt: event.Receipt{Invitation: invitation}, text: text}
}

func (d *Device) mentionHint(m mention) hint {
	text := func(st *chat.State, room *chat.Room) string {
		if !st.ShowsHistory(m.room) || !apart.Listable(st, d.user, m.room)(m.by) {
			return ""
		}
		return mentioned(st, room, m, d.bound().Softphone, display.WebClient(d.cfg.Site, m.room, m.message))
	}
	return hint{room: m.room, receipt: event.Receipt{Mention: m.message}, text: text}
}

// textOf returns the text of a hint, or "" if the user does not get it now.
func (d *Device) textOf(h hint) string {
	st := d.cfg.Pool.State()
	room, _ := st.Room(h.room)
	if !wantsHint(st, &room, d.user) {
		return ""
	}
	return h.text(st, &room)
}

func (d *Device) hintItem(h hint) item {
	return item{optional: true, send: func(ctx context.Context) error { return d.announce(ctx, d.textOf(h), h) }}
}

// announce sends the text of some hints, if there is one, and records that the user has got them.
func (d *Device) announce(ctx context.Context, text string, hints ...hint) error {
	if text == "" {
		return nil
	}
	if err := d.say(ctx, d.service(), text); err != nil {
		return err
	}
	for _, h := range hints {
		d.record(h.room, h.receipt)
	}
	return nil
}

func (d *Device) hintMention(m mention, at event.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	maps.DeleteFunc(d.hinted, func(_ event.RoomID, last lastHint) bool { return at-last.at >= event.Time(hintEvery) })
	d.addLocked("", item{optional: true, send: func(ctx context.Context) error {
		room, _ := d.cfg.Pool.State().Room(m.room)
		h := d.mentionHint(m)
		text := d.textOf(h)
		if text == "" || slices.Contains(room.Aside(m.message-1), m.message) || !d.allowHint(m, at) {
			return nil
		}
		if m.reach != byName && d.hasUntoldMentionByName(m) {
			return d.announce(ctx, text) // a receipt would cover that mention too
		}
		return d.announce(ctx, text, h)
	}})
}

// allowHint reports whether a room has had no equally personal hint within hintEvery, and notes this one.
func (d *Device) allowHint(m mention, at event.Time) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.hinted[m.room].reach >= m.reach {
		return false
	}
	if d.hinted == nil {
		d.hinted = map[event.RoomID]lastHint{}
	}
	d.hinted[m.room] = lastHint{at: at, reach: m.reach}
	return true
}
