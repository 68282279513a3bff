package im

import (
	"context"
	"errors"
	"slices"
	"time"

	"parley/internal/front/access/gate"
	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/projections/notices"
	"parley/sipfront/internal/display"
	"parley/sipfront/internal/references"
	"parley/sipfront/xccos"
)

// readLasts is how long the record of a read serves further tries. Only a receipt soon after it makes the read certain.
const readLasts = received.Within / 3

// storedItem returns the item for a message of the history.
func (d *Device) storedItem(room event.RoomID, id uint64, with labels) item {
	return item{message: id, stored: true, send: func(ctx context.Context) error {
		m, err := d.read(ctx, room, id)
		if m == nil {
			return err
		}
		words := display.Context{Site: d.cfg.Site, References: display.References{}}
		if err := d.quote(ctx, room, m.ReplyTo, words.References); err != nil {
			return err
		}
		if err := references.Stored(ctx, d.cfg.Pool, nil, room, m, words.References); err != nil {
			return err
		}
		if err := d.quotePrevious(ctx, room, m, words.References); err != nil {
			return err
		}
		// The read may be old. An edit or a replacement since then has its own item.
		now, err := d.gate().About(ctx, room, id)
		if now == nil || now.Erased || now.Newest != 0 || now.ByAdmin != m.ByAdmin {
			return err
		}
		with.original = m.Replaces.Original()
		return d.sendPost(ctx, room, new(words.Post(d.cfg.Pool.State(), room, m)), with)
	}}
}

// maxReceived is of how many messages a device remembers that it has received them.
const maxReceived = 1000

type messageKey struct {
	room event.RoomID
	id   uint64
}

// quotePrevious adds the text that an edit replaces. As in a room, the device must have received that text, and the
// message must not have been deleted or removed since.
func (d *Device) quotePrevious(ctx context.Context, room event.RoomID, m *history.Message,
	into display.References) error {
	if !slices.Contains(d.received, messageKey{room, m.Replaces.MessageID}) {
		return nil
	}
	id := m.Replaces.Original()
	original, err := gate.Look(ctx, d.cfg.Pool, room, id)
	if err != nil {
		return err
	}
	previous, err := original.Before(ctx, d.cfg.Pool, m.Replaces.MessageID)
	reference := into[id]
	reference.Previous = previous.Quote(true).Text
	into[id] = reference
	return err
}

// read returns a message after its read was recorded, or nil if users no longer see it. Each message has a record of
// its own, because the next one is sent only if the device answers.
func (d *Device) read(ctx context.Context, room event.RoomID, id uint64) (*history.Message, error) {
	q := d.serving
	if q.read != nil && q.read.ID == id && time.Since(q.readAt) <= readLasts {
		return q.read, nil
	}
	list, err := d.gate().Some(ctx, room, []uint64{id})
	if len(list) == 0 {
		return nil, err
	}
	q.read, q.readAt = &list[0], time.Now()
	return q.read, nil
}

// quote adds the message that a reply, a reaction or a pin refers to. Its text is a read of its own.
func (d *Device) quote(ctx context.Context, room event.RoomID, id uint64, into display.References) error {
	if id == 0 {
		return nil
	}
	first, err := d.gate().About(ctx, room, id)
	if first == nil {
		return err
	}
	newest, err := d.gate().Some(ctx, room, []uint64{max(id, first.Newest)})
	reference := display.Reference{By: first.By, At: first.At}
	if len(newest) > 0 && !newest[0].ByAdmin && newest[0].Newest == 0 {
		if reference.Quote = newest[0].Text; newest[0].Story {
			reference.Quote = newest[0].Title
		}
	}
	into[id] = reference
	return err
}

// sendNotice sends what the history does not have as a message: a reaction, a pin, or a message of a conversation
// without a history. heard says that the device had a session in the room, which is a record too.
func (d *Device) sendNotice(ctx context.Context, n *notices.Notice, heard bool) error {
	words := display.Context{Site: d.cfg.Site, References: display.References{}}
	var about uint64
	switch news := n.News.(type) {
	case *notices.Posted:
		if !heard {
			return d.sendUnheard(ctx, n.Room, news)
		}
	case *notices.Reacted:
		about = news.MessageID
	case *notices.Pinned:
		about = news.MessageID
	}
	if err := d.quote(ctx, n.Room, about, words.References); err != nil {
		return err
	}
	st := d.cfg.Pool.State()
	if recorded := words.References[about].By != "" && st.ShowsHistory(n.Room); !recorded && !heard {
		return nil
	}
	return d.sendPost(ctx, n.Room, words.Live(st, n), labels{})
}

// sendUnheard says that a message cannot be shown, and joins the conversation so that the next ones can.
func (d *Device) sendUnheard(ctx context.Context, room event.RoomID, news *notices.Posted) error {
	if err := d.link.Join(ctx, room); err != nil {
		return err
	}
	d.record(room, event.Receipt{Counted: news.Message.MessageID})
	return d.sendIn(ctx, room, func(st *chat.State, _ *chat.Room) string { return unheard(st, d.user, news.Event.By) })
}

// sendPost sends a message, a reaction or a pin, and records what has become of a message.
func (d *Device) sendPost(ctx context.Context, id event.RoomID, p *xccos.Post, with labels) error {
	with.repeat = with.repeat || d.serving.partlySent
	st := d.cfg.Pool.State()
	room, _ := st.Room(id)
	from := d.senderOf(st, &room)
	d.noteWindow(id, from.address)
	linked, err := d.sendTextOrLink(ctx, st, id, from, postText(st, &room, d.user, p, with))
	switch message := p.ChatID; {
	case message == 0:
	case err == nil && linked:
		d.record(id, event.Receipt{Counted: message})
	case err == nil:
		d.record(id, received.Shown(message))
		if with.original != 0 {
			d.link.Displayed().Add(id, event.MessageRange{First: with.original, Last: with.original})
		}
		d.received = append(d.received[max(0, len(d.received)+1-maxReceived):], messageKey{id, message})
	case with.repeat && (errors.Is(err, unanswered) || errors.Is(err, errInterrupted)):
		d.record(id, event.Receipt{Failed: message})
	}
	return err
}

// sendIn sends a text from the address of a conversation, if the user may read that conversation at this moment.
func (d *Device) sendIn(ctx context.Context, id event.RoomID, text func(*chat.State, *chat.Room) string) error {
	st := d.cfg.Pool.State()
	room, _ := st.Room(id)
	_, err := d.sendTextOrLink(ctx, st, id, d.senderOf(st, &room), text(st, &room))
	return err
}

// sendTextOrLink is sendIn for a given sender. linked says that the device has refused the text, and was sent a link in
// its place.
func (d *Device) sendTextOrLink(ctx context.Context, st *chat.State, id event.RoomID, from sender, text string,
) (linked bool, err error) {
	if refusal := gate.May(st, id, d.user); refusal != nil {
		return false, refusal
	}
	err = d.say(ctx, from, text)
	status, isRefused := errors.AsType[refused](err)
	if !isRefused || status == unanswered {
		return false, err
	}
	if d.serving.refusals++; !status.forContent() && d.serving.refusals < refusalsOfText {
		return false, err
	}
	return true, d.say(ctx, from, notShown(d.cfg.Site, id))
}

// senderOf returns the From of a conversation's messages.
func (d *Device) senderOf(st *chat.State, room *chat.Room) sender {
	partners := gate.Partners(st, room, d.user)
	return sender{address: d.addressOf(st, room, partners), name: names(st, partners)}
}

// addressOf returns the address from which the messages of a conversation come. An answer goes to that address, so it
// is a person's only if the conversation has two people, and nothing else has or had the same address.
func (d *Device) addressOf(st *chat.State, room *chat.Room, partners []gate.Partner) event.Principal {
	if room.Info.Direct == 2 && len(partners) == 1 && !partners[0].Left {
		person := partners[0].User
		if isOnlyOfPerson(st, d.user, person) && !d.cfg.IsService(st, []byte(person)) {
			return person
		}
	}
	return conversationAddress(st, room.ID)
}

// service returns the sender of hints. pidgin-sipe would end its group chat with a window that has the address of the
// service, so clients with chat rooms get another spelling.
func (d *Device) service() sender {
	from := sender{address: event.Principal(d.cfg.ServiceURI(d.cfg.Pool.State()))}
	if !d.bound().Softphone {
		from.address += ";opaque=app:notices"
	}
	return from
}
