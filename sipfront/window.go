package sipfront

import (
	"cmp"
	"errors"
	"strings"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
	"parley/sipfront/internal/display"
	"parley/sipfront/internal/im"
)

// This file has the dialogs of ordinary clients: where the messages of a room go, and in which window they appear.

// plainInterval is how long an ordinary client may be silent. After half of that time it is probed.
const plainInterval = 4 * time.Minute

// A window is the sender of a plain dialog's messages. The client shows them under its address.
type window struct {
	address  string
	name     string // of the room, when the window was opened
	from     string // the value of From, without a tag
	capacity display.Capacity
}

// titled returns the window with a title that says whether guests can read its room.
func (w window) titled(st *chat.State, room event.RoomID) window {
	title := w.name
	if len(st.GuestsIn(room)) > 0 {
		title += " (with guests)"
	}
	w.from = `"` + quoteText(title) + `" <` + w.address + ">"
	return w
}

// windowAt returns the window of a room at an address, or at the room's GUID if that address is "" or cannot be sent.
func (c *client) windowAt(m *flow.Message, room *chat.Room, address string) window {
	st := c.front.backend.State()
	if !plainURI([]byte(address)) {
		if address = c.front.chatURI(st); room.ID != "" {
			address = chat.RoomAddress(st.Domain(), room.ID)
		}
	}
	capacity := display.CapacityOf(string(m.Get(flow.UserAgent)), address, true, c.byDatagrams(m))
	return window{address: address, name: room.Info.Name, capacity: capacity}.titled(st, room.ID)
}

// moveTo makes the further messages of a plain dialog appear in a window. It runs on the shard's goroutine.
func (d *dialog) moveTo(w window) {
	if d.window != w {
		d.window = w
		d.client.conn.Readdress(d.dest, d.seriesHeaders(w.from))
	}
}

// leaveAmbiguousWindows moves each room whose address the user can no longer answer to its GUID.
func (c *client) leaveAmbiguousWindows(m *flow.Message, st *chat.State) {
	for id, d := range c.plain {
		room := im.Resolve(st, d.user, event.Principal(chat.RoomAddress(st.Domain(), id))).Room
		if room.ID == "" {
			continue
		}
		byGUID := c.windowAt(m, &room, "")
		c.shard.after(0, func(*shard) {
			now, address := c.front.backend.State(), d.window.address
			if !im.IsPresentAddress(now, userOf([]byte(address)), &room) && !meansRoom(now, d.user, address, id) {
				d.moveTo(byGUID)
			}
		})
	}
}

func meansRoom(st *chat.State, user event.Principal, address string, room event.RoomID) bool {
	return im.Resolve(st, user, userOf([]byte(address))).Room.ID == room
}

// storeWindow stores that the window of an address shows a room, unless that is stored, and then calls done.
func (f *Front) storeWindow(origin chat.Origin, address string, room event.RoomID, done func(event.Offset, error)) {
	record := im.WindowRecord(f.backend.State(), origin.By, userOf([]byte(address)), room)
	if record == nil {
		done(0, nil)
		return
	}
	f.backend.Submit(chat.Request{Origin: origin, Command: record}, func(o chat.Outcome, err error) {
		if errors.Is(err, chat.ErrConflict) { // another device was faster
			err = nil
		}
		done(o.Offset, err)
	})
}

// openWindow makes the room appear in the window in which the user has written. It first waits until that window is
// stored, so that no node can give it to another room.
func (t *typing) openWindow() error {
	f, to := t.c.front, userOf([]byte(t.window.address))
	if t.room != "" && im.WindowRecord(f.backend.State(), t.d.user, to, t.room) != nil {
		stored := make(chan error, 1)
		f.storeWindow(f.origin(t.d), t.window.address, t.room, func(at event.Offset, err error) {
			t.c.shard.after(at, func(*shard) { stored <- err })
		})
		select {
		case err := <-stored:
			if err != nil {
				return windowRefusal(f.backend.State(), t.room, err)
			}
		case <-f.ctx.Done():
			return chat.Refuse(chat.CodeUnavailable, "the node is stopping")
		}
		// A rename may have come between.
		if refusal := im.Resolve(f.backend.State(), t.d.user, to).Refusal; refusal != nil {
			return refusal
		}
	}
	t.moveToWindow()
	return nil
}

// moveToWindow is openWindow without storing anything. The window must be stored, or the dialog outside its room.
func (t *typing) moveToWindow() { t.c.shard.after(0, func(*shard) { t.d.moveTo(t.window) }) }

// windowRefusal explains why a window could not be stored.
func windowRefusal(st *chat.State, id event.RoomID, err error) error {
	if room, exists := st.Room(id); exists && errors.Is(err, chat.ErrTooLarge) {
		return im.TooManyWindows(st, &room)
	}
	return err
}

// plainDialog returns the dialog for the messages of a room to an ordinary client. A new one begins in a window.
func (c *client) plainDialog(m *flow.Message, user event.Principal, room event.RoomID, first window) *dialog {
	if d := c.plain[room]; d != nil && !d.ended.Load() {
		d.touch()
		return d
	}
	d := &dialog{client: c, in: c.in, user: user, endpoint: event.Endpoint(strings.Clone(string(c.endpointOf(m)))),
		callID: newTag(), tag: newTag(), plain: true, window: first, from: []byte("<" + string(user) + ">")}
	d.touch()
	d.interval.Store(int64(plainInterval))
	d.refresh.Store(flow.NewRequest("OPTIONS", ""))
	d.refreshed.Store(time.Now().UnixNano())
	d.dest = d.series("", first.from)
	c.aim(d, m)
	if !c.add(d) {
		return nil
	}
	if c.plain == nil {
		c.plain = map[event.RoomID]*dialog{}
	}
	c.plain[room] = d
	return d
}

// series returns the sending half of an ordinary client's dialog, with messages from an address.
func (d *dialog) series(head, from string) *flow.Dest {
	return flow.NewSeries(head, d.seriesHeaders(from), d.callID)
}

func (d *dialog) seriesHeaders(from string) string {
	return "\r\nMax-Forwards: 70\r\nFrom: " + from + ";tag=" + d.tag + "\r\nTo: " + string(d.from) + "\r\nCSeq: "
}

// aimAll calls aim for the dialogs of an ordinary client, and forgets those that have ended.
func (c *client) aimAll(m *flow.Message) {
	for room, d := range c.plain {
		if d.ended.Load() {
			delete(c.plain, room)
		} else {
			c.aim(d, m)
		}
	}
}

// aim says where the messages of an ordinary client's dialog go and for how long, after a proven request: to the
// contact that is registered for the longest time, by its Path (RFC 3327 section 5.4). Without one they go to the
// Contact of a request, or to the user's address.
func (c *client) aim(d *dialog, m *flow.Message) {
	b := c.registered()
	target, routes, until := cmp.Or(b.uri, d.target, string(d.user)), b.path, b.until
	if until.IsZero() {
		if a := flow.Addr(m.Get(flow.Contact)); plainURI(a) {
			target = string(a)
		}
		if c.byDatagrams(m) && !c.listener.AllowUnchallenged {
			until = time.Now().Add(datagramStay)
		}
	}
	if d.until.Store(0); !until.IsZero() {
		d.until.Store(until.UnixNano())
	}
	if target != d.target || routes != d.routes {
		d.target, d.routes = target, routes
		c.conn.Retarget(d.dest, c.requestHead(target, routes, d.tag))
	}
}
