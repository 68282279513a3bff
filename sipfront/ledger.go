package sipfront

import (
	"errors"
	"log/slog"
	"slices"

	"parley/internal/base/panics"
	"parley/log/event"
	"parley/projections/chat"
)

// ledger knows which dialogs keep which sessions open. The log has one session for each (room, user, endpoint, node).
// Two dialogs of one device on this node share it: the first join starts it, and the last leave ends it.
//
// Commands that start and end sessions are submitted with the ledger's lock, so that the leader gets them in the
// order of the changes. After a crash the pool ends all our sessions with one node_lost event.
type ledger struct {
	front *Front

	mu        panics.Mutex
	endpoints map[endpointKey][]*dialog
	live      map[*dialog]struct{}
	stuck     map[endpointKey]map[event.RoomID]event.PartReason // sessions whose end could not be committed yet
	parting   int                                               // Part commands without a result
	draining  bool                                              // joins are refused
	drained   bool                                              // and all sessions are being ended
	idle      chan struct{}                                     // closed when drained is set and all sessions have ended
}

func newLedger(f *Front) *ledger {
	return &ledger{front: f, endpoints: map[endpointKey][]*dialog{}, live: map[*dialog]struct{}{},
		stuck: map[endpointKey]map[event.RoomID]event.PartReason{}, idle: make(chan struct{})}
}

func (d *dialog) key() endpointKey { return endpointKey{d.user, d.endpoint} }

// enter adds a dialog.
func (l *ledger) enter(d *dialog) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.live[d] = struct{}{}
	l.endpoints[d.key()] = append(l.endpoints[d.key()], d)
	l.front.dialogs.Store(int64(len(l.live)))
}

// dialogs returns all dialogs.
func (l *ledger) dialogs() []*dialog {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := make([]*dialog, 0, len(l.live))
	for d := range l.live {
		all = append(all, d)
	}
	return all
}

// join submits a Join for a dialog, unless the dialog has ended. done gets the seats of the joined rooms.
func (l *ledger) join(d *dialog, cmd *chat.Join, done func(map[event.RoomID]*seat, chat.Outcome, error)) {
	l.front.receipts.FlushUser(d.user) // so that the dialog catches up from the newest position
	l.mu.Lock()
	defer l.mu.Unlock()
	if _, ok := l.live[d]; !ok || l.draining {
		go done(nil, chat.Outcome{}, chat.Refuse(chat.CodeUnavailable, "the connection to the room has ended; try again")) // not during join
		return
	}
	if len(d.seats) == 0 { // the seats of the first join are one object
		first := make([]seat, len(cmd.Rooms))
		d.seats = slices.Grow(d.seats, len(first))
		for i, r := range cmd.Rooms {
			d.seats.Set(r, &first[i])
		}
	}
	seats := make(map[event.RoomID]*seat, len(cmd.Rooms))
	for _, r := range cmd.Rooms {
		if d.seats.Get(r) == nil {
			d.seats.Set(r, new(seat))
		}
		seats[r] = d.seats.Get(r)
		seats[r].step(asks, 0)
	}
	l.front.backend.Submit(chat.Request{Origin: l.front.origin(d), Command: cmd}, func(o chat.Outcome, err error) { done(seats, o, err) })
}

// settle records the result of a Join for one room, and its offset. If the result is unknown, the join may have taken
// effect, so the session is ended.
func (l *ledger) settle(d *dialog, room event.RoomID, h *seat, m move, at event.Offset, unknown bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if h == nil || d.seats.Get(room) != h { // the dialog left meanwhile, and the Part was submitted after the join
		return
	}
	switch h.step(m, at); {
	case m == joins && h.stage == inside:
		delete(d.putOut, room)
	case h.stage == out:
		d.seats.Delete(room)
		if unknown && !l.heldLocked(d.key(), room) {
			l.stuckLocked(d.key(), room, event.PartClosed)
		}
	}
}

// inside reports whether a dialog is in a room, as far as the front knows.
func (l *ledger) inside(d *dialog, room event.RoomID) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	h := d.seats.Get(room)
	return h != nil && h.stage == inside
}

// seatsOf returns in how many rooms dialogs are.
func (l *ledger) seatsOf(all []*dialog) (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, d := range all {
		n += len(d.seats)
	}
	return n
}

// stageOf returns the state of a seat.
func (l *ledger) stageOf(h *seat) stage {
	l.mu.Lock()
	defer l.mu.Unlock()
	return h.stage
}

func (l *ledger) heldLocked(k endpointKey, room event.RoomID) bool {
	for _, d := range l.endpoints[k] {
		if _, ok := d.seats.Lookup(room); ok {
			return true
		}
	}
	return false
}

// part makes a dialog leave a room. seated says whether it had a seat there. submitted is false if only the dialog's
// own subscription ends, because another dialog of the device keeps the session open or the pool has ended it; done
// is not called then. A dialog without a seat may be repeating a command whose answer was lost. The rules recognise
// that by the command's id.
func (l *ledger) part(d *dialog, room event.RoomID, id event.CommandID, done func(seated bool, o chat.Outcome, err error)) (seated, submitted bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	h, seated := d.seats.Lookup(room)
	if seated {
		h.step(leaves, 0)
		d.seats.Delete(room)
	} else if _, out := d.putOut[room]; out {
		delete(d.putOut, room)
		return true, false
	}
	if l.heldLocked(d.key(), room) {
		return seated, false
	}
	r := chat.Request{Origin: l.front.origin(d), Command: &chat.Part{Rooms: []event.RoomID{room}, Reason: event.PartAsked}}
	r.ID = id
	l.front.backend.Submit(r, func(o chat.Outcome, err error) {
		if seated && err == nil && o.Result.Duplicate { // a client that uses the same envelope numbers again: it means this session
			r.ID = event.CommandID{}
			l.front.backend.Submit(r, func(o chat.Outcome, err error) { done(seated, o, err) })
			return
		}
		done(seated, o, err)
	})
	return seated, true
}

// unparted restores the seat after a Part that failed, so that the client may try again.
func (l *ledger) unparted(d *dialog, room event.RoomID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if _, ok := l.live[d]; !ok {
		if !l.heldLocked(d.key(), room) {
			l.stuckLocked(d.key(), room, event.PartAsked)
		}
		return
	}
	if d.seats.Get(room) == nil {
		d.seats.Set(room, new(seat))
	}
	d.seats.Get(room).stage = inside
}

// parted records that a session has ended in the log. Sessions that this front has ended itself are already
// forgotten. So this session was ended by the pool, possibly before the front knows the result of its join. The
// client may not know that it was removed: when it leaves the room later, that is a success.
func (l *ledger) parted(k endpointKey, room event.RoomID, reason event.PartReason, at event.Offset) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, d := range l.endpoints[k] {
		h, ok := d.seats.Lookup(room)
		if !ok {
			continue
		}
		if h.stage == inside && (reason == event.PartKicked || reason == event.PartDisabled) && len(d.putOut) < chat.MaxJoinRooms {
			if d.putOut == nil {
				d.putOut = map[event.RoomID]struct{}{}
			}
			d.putOut[room] = struct{}{}
		}
		if h.step(ends, at); h.stage == out {
			d.seats.Delete(room)
		}
	}
}

// leave removes dialogs that have ended, and ends the sessions that only they kept open, with one command for each device.
func (l *ledger) leave(reason event.PartReason, gone ...*dialog) {
	l.mu.Lock()
	defer l.mu.Unlock()
	devices := map[endpointKey]map[event.RoomID]struct{}{}
	for _, d := range gone {
		if _, ok := l.live[d]; !ok {
			continue
		}
		delete(l.live, d)
		k := d.key()
		rest := l.endpoints[k][:0]
		for _, other := range l.endpoints[k] {
			if other != d {
				rest = append(rest, other)
			}
		}
		clear(l.endpoints[k][len(rest):])
		if l.endpoints[k] = rest; len(rest) == 0 {
			delete(l.endpoints, k)
		}
		if devices[k] == nil {
			devices[k] = map[event.RoomID]struct{}{}
		}
		for room, h := range d.seats.All() {
			h.step(leaves, 0)
			devices[k][room] = struct{}{}
		}
		d.seats, d.putOut = nil, nil
	}
	l.front.dialogs.Store(int64(len(l.live)))
	for k, rooms := range devices {
		var ends []event.RoomID
		for room := range rooms {
			if !l.heldLocked(k, room) {
				ends = append(ends, room)
			}
		}
		l.submitLocked(k, ends, reason)
	}
}

// submitLocked submits a Part for a device. If it fails it is submitted again until it is committed or refused.
// Otherwise other users would see a user in the room who is not there.
func (l *ledger) submitLocked(k endpointKey, rooms []event.RoomID, reason event.PartReason) {
	for len(rooms) > chat.MaxJoinRooms {
		l.submitLocked(k, rooms[:chat.MaxJoinRooms], reason)
		rooms = rooms[chat.MaxJoinRooms:]
	}
	if len(rooms) == 0 {
		return
	}
	l.parting++
	o := chat.Origin{By: k.user, Endpoint: k.endpoint, Node: l.front.cfg.Node, Incarnation: event.Incarnation(l.front.incarnation.Load())}
	l.front.backend.Submit(chat.Request{Origin: o, Command: &chat.Part{Rooms: rooms, Reason: reason}}, func(_ chat.Outcome, err error) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.parting--
		switch {
		case err == nil, errors.Is(err, chat.ErrNotJoined): // ErrNotJoined: the pool has ended them meanwhile
		case errors.Is(chat.AsRefusal(err), chat.ErrUnavailable):
			for _, r := range rooms {
				if !l.heldLocked(k, r) {
					l.stuckLocked(k, r, reason)
				}
			}
		default:
			l.front.log.Error("the pool has refused to end sessions, so people still see these users in their rooms", slog.String(keyError, err.Error()))
		}
		l.idleLocked()
	})
}

func (l *ledger) stuckLocked(k endpointKey, room event.RoomID, reason event.PartReason) {
	if l.stuck[k] == nil {
		l.stuck[k] = map[event.RoomID]event.PartReason{}
	}
	l.stuck[k][room] = reason
}

// retry submits the failed Parts again, unless the device has joined the room again meanwhile.
func (l *ledger) retry() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for k, rooms := range l.stuck {
		byReason := map[event.PartReason][]event.RoomID{}
		for r, reason := range rooms {
			if !l.heldLocked(k, r) {
				byReason[reason] = append(byReason[reason], r)
			}
		}
		delete(l.stuck, k)
		for reason, all := range byReason {
			l.submitLocked(k, all, reason)
		}
	}
	l.idleLocked()
}

// unfinished returns the number of sessions whose end is not committed yet.
func (l *ledger) unfinished() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := l.parting
	for _, rooms := range l.stuck {
		n += len(rooms)
	}
	return n
}

// partAll ends all sessions of the node and refuses new ones. The channel is closed when that is committed.
func (l *ledger) partAll(reason event.PartReason) <-chan struct{} {
	l.mu.Lock()
	l.draining = true
	l.mu.Unlock()
	all := l.dialogs()
	ended := all[:0]
	for _, d := range all {
		if l.front.remove(d, "drained") {
			if d.client.blind() {
				d.client.send(d.goodbye())
			}
			ended = append(ended, d)
		}
	}
	l.leave(reason, ended...)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.drained = true // set last: otherwise a concurrent retry would see no pending Parts
	l.idleLocked()
	return l.idle
}

func (l *ledger) idleLocked() {
	if !l.drained || l.parting > 0 || len(l.stuck) > 0 {
		return
	}
	select {
	case <-l.idle:
	default:
		close(l.idle)
	}
}

// forgetAll removes all seats, because the pool has already ended the sessions.
func (l *ledger) forgetAll() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for d := range l.live {
		d.seats = nil
	}
	clear(l.stuck)
}
