package sipfront

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"log/slog"
	"maps"
	"strings"

	"parley/internal/front/admission"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
	"parley/sipfront/internal/im"
)

// An ordinary SIP client does not know rooms. A user who enters a room with such a client expects its messages until
// the user sends "leave", even if the connection broke or the computer was off. So the pool stores a setting for each
// such room, and a client that registers enters these rooms again.
const followed = im.FollowSetting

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
	return maps.Collect(im.RoomSettings(st, user, followed))
}

// isFollowed reports whether a user follows a room. Unlike follows, it reads only one setting.
func isFollowed(st *chat.State, user event.Principal, room event.RoomID) bool {
	setting, _ := st.Setting(user, followed, place(room))
	return strings.HasPrefix(setting.Content, string(room)+" ")
}

// follow stores the setting that the user of d follows a room.
func (f *Front) follow(d *dialog, room event.RoomID, address string) {
	if isFollowed(f.backend.State(), d.user, room) {
		return
	}
	cmd := &chat.PublishSetting{Setting: event.Setting{Category: followed, Instance: place(room), Content: string(room) + " " + address}}
	f.backend.Submit(chat.Request{Origin: f.origin(d), Command: cmd}, func(_ chat.Outcome, err error) {
		if err != nil { // another device was faster, or the pool is busy: it will be stored with the user's next message there
			f.log.Debug("a followed room could not be stored", slog.String(keyError, err.Error()))
		}
	})
}

// unfollow deletes that setting, and calls done with the offset from which on it is gone. The leader is asked in any
// case, because the setting may be on its way. That of an earlier release is the only record of its window, which is
// therefore stored first.
func (f *Front) unfollow(origin chat.Origin, room event.RoomID, done func(event.Offset, error)) {
	remove := func() {
		cmd := &chat.RemoveSetting{Category: followed, Instance: place(room)}
		f.backend.Submit(chat.Request{Origin: origin, Command: cmd}, func(o chat.Outcome, err error) {
			if errors.Is(err, chat.ErrNotFound) { // there was none
				err = nil
			}
			done(o.Offset, err)
		})
	}
	st := f.backend.State()
	address := follows(st, origin.By)[room]
	if im.WindowRecord(st, origin.By, userOf([]byte(address)), room) == nil {
		remove()
		return
	}
	f.storeWindow(origin, address, room, func(_ event.Offset, err error) {
		if err != nil && !errors.Is(err, chat.ErrTooLarge) { // a user with too many settings must be able to leave
			done(0, err)
			return
		}
		remove()
	})
}

// ordinary reports whether a request comes from a client that does not know rooms.
func ordinary(m *flow.Message) bool {
	return !isSipe(m) && len(flow.Param(m.Get(flow.From), "epid")) == 0 && !supports(m, "gruu-10") && !supports(m, "msrtc-event-categories")
}

// comeBack makes an ordinary client that registers enter the rooms that its user follows.
func (c *client) comeBack(m *flow.Message, st *chat.State, user event.Principal) {
	c.leaveAmbiguousWindows(m, st)
	resolve := im.Resolver(st, user)
	for id, address := range follows(st, user) {
		room, ok := st.Room(id)
		if !ok { // it was removed. If this fails, the next registration tries again
			origin := c.front.originOf(c.in, c.endpointOf(m))
			c.after(func() { c.front.unfollow(origin, id, func(event.Offset, error) {}) })
			continue
		}
		if d := c.plain[id]; d != nil && !d.ended.Load() && c.front.ledger.inside(d, id) { // a renewed registration
			d.touch()
			continue
		}
		lastWindow := event.Principal(address)
		if to := userOf([]byte(address)); !im.IsPresentAddress(st, to, &room) || resolve(to).Room.ID != id {
			address = ""
		}
		window := c.windowAt(m, &room, address)
		d := c.plainDialog(m, user, id, window)
		if d == nil {
			return
		}
		t := &typing{c: c, d: d, room: id, window: window}
		t.moveToWindow() // the dialog may have answered in a window that is not stored
		enter := func(error) {
			t.join(func(err error) {
				if err == nil {
					return
				}
				if code := chat.AsRefusal(err).Code; code == chat.CodeForbidden || code == chat.CodeNotFound {
					// If this fails, the next registration tries again.
					c.front.unfollow(c.front.origin(d), id, func(event.Offset, error) {})
					if g := d.in.messenger.Load(); g != nil {
						g.Explain(lastWindow, "You are no longer in this room. Your access has ended.")
					}
				}
				c.front.end(d, event.PartClosed, "refused")
			})
		}
		c.after(func() { c.inTurn(job{kind: admission.Join, n: 1, patient: true, do: enter}) })
	}
}
