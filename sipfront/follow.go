package sipfront

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"log/slog"
	"strings"

	"parley/internal/front/admission"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
)

// An ordinary SIP client does not know rooms. A user who enters a room with such a client expects its messages until
// the user sends "leave", even if the connection broke or the computer was off. So the pool stores a setting for each
// such room, and a client that registers enters these rooms again.
const followed = "sipRoom"

// place returns the instance number of a room's setting.
func place(room event.RoomID) uint64 {
	b, err := hex.DecodeString(strings.ReplaceAll(string(room), "-", ""))
	if err != nil || len(b) < 8 {
		return 0 // rooms of the pool have GUIDs
	}
	return binary.BigEndian.Uint64(b)
}

// follows returns the rooms that a user follows with ordinary clients, with the address to which the user wrote.
// Clients use this address to identify a conversation.
func follows(st *chat.State, user event.Principal) map[event.RoomID]string {
	var all map[event.RoomID]string
	for s := range st.Settings(user) {
		if s.Category != followed {
			continue
		}
		if id, address, ok := strings.Cut(s.Content, " "); ok {
			if all == nil {
				all = map[event.RoomID]string{}
			}
			all[event.RoomID(id)] = address
		}
	}
	return all
}

// follow stores the setting that the user of d follows a room.
func (f *Front) follow(d *dialog, room event.RoomID, address string) {
	if _, is := follows(f.backend.State(), d.user)[room]; is {
		return
	}
	cmd := &chat.PublishSetting{Setting: event.Setting{Category: followed, Instance: place(room), Content: string(room) + " " + address}}
	f.backend.Submit(chat.Request{Origin: f.origin(d), Command: cmd}, func(_ chat.Outcome, err error) {
		if err != nil { // another device was faster, or the pool is busy: it will be stored with the user's next message there
			f.log.Debug("a followed room could not be stored", slog.String(keyError, err.Error()))
		}
	})
}

// unfollow deletes that setting, and calls done with the offset from which on it is gone. The leader is asked in any case,
// because the setting may be on its way.
func (f *Front) unfollow(d *dialog, room event.RoomID, done func(event.Offset, error)) {
	cmd := &chat.RemoveSetting{Category: followed, Instance: place(room)}
	f.backend.Submit(chat.Request{Origin: f.origin(d), Command: cmd}, func(o chat.Outcome, err error) {
		if errors.Is(err, chat.ErrNotFound) { // there was none
			err = nil
		}
		done(o.Offset, err)
	})
}

// ordinary reports whether a request comes from a client that does not know rooms.
func ordinary(m *flow.Message) bool {
	return !isSipe(m) && len(flow.Param(m.Get(flow.From), "epid")) == 0 && !supports(m, "gruu-10") && !supports(m, "msrtc-event-categories")
}

// comeBack makes an ordinary client that registers enter the rooms that its user follows.
func (c *client) comeBack(m *flow.Message, st *chat.State, user event.Principal) {
	for id, address := range follows(st, user) {
		room, ok := st.Room(id)
		if !ok { // it was removed. If this fails, the next registration tries again
			gone := chat.Request{Origin: c.front.originOf(c.in, c.endpointOf(m)), Command: &chat.RemoveSetting{Category: followed, Instance: place(id)}}
			c.after(func() { c.front.backend.Submit(gone, func(chat.Outcome, error) {}) })
			continue
		}
		if at, ok := st.RoomAt(userOf([]byte(address))); !ok || at.ID != id { // the room has a new name
			address = chat.RoomAddress(st.Domain(), id)
		}
		d := c.plainDialog(m, user, &room, address)
		if d == nil {
			return
		}
		t := &typing{c: c, d: d, room: id}
		if c.front.ledger.inside(d, id) { // the registration is renewed
			continue
		}
		enter := func(error) {
			t.join(func(err error) {
				if err == nil {
					return
				}
				if code := chat.AsRefusal(err).Code; code == chat.CodeForbidden || code == chat.CodeNotFound {
					c.front.unfollow(d, id, func(event.Offset, error) {}) // the next registration tries again
					if g := d.in.messenger.Load(); g != nil {
						g.Explain(d.address, "You are no longer in this room. Your access has ended.")
					}
				}
				c.front.end(d, event.PartClosed, "refused")
			})
		}
		c.after(func() { c.inTurn(job{kind: admission.Join, n: 1, patient: true, do: enter}) })
	}
}
