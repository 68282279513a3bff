package im

import (
	"context"
	"slices"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/sipfront/internal/catchup"
	"parley/sipfront/internal/display"
)

// routeRemoval queues the line about an administrator's removal, if the device may show one of its messages.
func (d *Device) routeRemoval(n *notices.Notice, st *chat.State) {
	origin := d.link.Origin()
	window := catchup.WindowOf(st, d.user, origin.Endpoint, origin.Node, n.Room)
	count := window.CountRemoved(n.News)
	if count == 0 {
		return
	}
	var replaced uint64
	if news, ok := n.News.(*notices.MessagesRemoved); ok && news.Text != "" {
		replaced = news.Messages[slices.IndexFunc(news.Messages, window.MayShow)].MessageID
	}
	room, line := n.Room, display.Lines(display.Removal(n.News, count))
	d.add(room, item{send: func(ctx context.Context) error { return d.sendRemoval(ctx, room, line, replaced) }})
}

// sendRemoval sends the line about a removal. It names nobody, not even as its sender. replaced is one of the messages
// whose new text the line has, or 0.
func (d *Device) sendRemoval(ctx context.Context, id event.RoomID, line string, replaced uint64) error {
	if replaced != 0 { // the new text is that of each message, so one read is its record
		if list, err := d.gate().Some(ctx, id, []uint64{replaced}); len(list) == 0 {
			return err
		}
	}
	st := d.cfg.Pool.State()
	room, _ := st.Room(id)
	_, err := d.sendTextOrLinkFrom(ctx, st, id, sender{address: d.windowOf(st, &room)}, line)
	return err
}

// noteWindow remembers from which address the device gets a message of a conversation.
func (d *Device) noteWindow(st *chat.State, room *chat.Room) {
	if d.windows == nil {
		d.windows = map[event.RoomID]event.Principal{}
	}
	d.windows[room.ID] = d.senderOf(st, room).address
}

// windowOf returns the address of the window that shows a conversation. New messages come from another address once the
// other person is disabled, but those of an earlier sign-in have most likely come before that.
func (d *Device) windowOf(st *chat.State, room *chat.Room) event.Principal {
	if address, known := d.windows[room.ID]; known {
		return address
	}
	partners := gate.Partners(st, room, d.user)
	if len(partners) == 1 {
		_, hasAccount := st.User(partners[0].User)
		partners[0].Left = !hasAccount
	}
	return d.addressOf(st, room, partners)
}
