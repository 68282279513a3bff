package im

import (
	"cmp"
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

// sendRemoval sends the line about a removal into the window that shows the conversation, and opens none. The sender
// has no display name, because the removal may be the erasure of that person. replaced is one of the messages whose new
// text the line has, or 0.
func (d *Device) sendRemoval(ctx context.Context, id event.RoomID, line string, replaced uint64) error {
	st := d.cfg.Pool.State()
	room, _ := st.Room(id)
	address := d.windowOf(st, &room)
	if address == "" {
		return nil
	}
	if replaced != 0 { // the new text is that of each message, so one read is its record
		if list, err := d.gate().Some(ctx, id, []uint64{replaced}); len(list) == 0 {
			return err
		}
	}
	_, err := d.sendTextOrLink(ctx, d.cfg.Pool.State(), id, sender{address: address}, line)
	return err
}

// noteWindow remembers from which address the device gets a message of a conversation.
func (d *Device) noteWindow(id event.RoomID, address event.Principal) {
	if d.windows == nil {
		d.windows = map[event.RoomID]event.Principal{}
	}
	d.windows[id] = address
}

// windowOf returns the address of the window that shows a conversation. It returns "" if that is not known, or if
// somebody else has the address now.
func (d *Device) windowOf(st *chat.State, room *chat.Room) event.Principal {
	own, noted := conversationAddress(st, room.ID), d.windows[room.ID]
	if noted == own || room.Info.Direct != 2 {
		return own
	}
	partners := gate.Partners(st, room, d.user)
	if len(partners) != 1 {
		return ""
	}
	people, address := st.People(), cmp.Or(noted, partners[0].User)
	owners := people.Owners(address)
	if len(owners) == 0 {
		return ""
	}
	last := owners[len(owners)-1]
	switch {
	case people.Name(last.ID) != partners[0].User:
		return ""
	case noted != "":
		return noted
	case last.Since > room.CreatedAt: // the person has had another address during the conversation
		return ""
	case hasReservedForm(st, address), d.cfg.IsService(st, []byte(address)):
		return own
	}
	for _, earlier := range owners {
		if earlier.ID != last.ID && hadConversation(st, d.user, people.Name(earlier.ID), earlier.Until) {
			return own
		}
	}
	return address // even if the person has left, because the messages have most likely come before that
}
