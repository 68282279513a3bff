package im

import (
	"context"
	"errors"
	"slices"
	"time"

	"parley/internal/front/access/gate"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

const (
	// maxWaiting is how many items may wait for one device. With more it must sign in again.
	maxWaiting = 2000
	// maxRefusals is how often a device may refuse an item, or leave it unanswered, before the item waits for the next
	// message of its conversation or the next REGISTER.
	maxRefusals = 6
	// Pauses after a failure. They double.
	firstPause, longestPause = 250 * time.Millisecond, 30 * time.Second
	// confirmEvery is after how many messages of a burst the position is stored.
	confirmEvery = 20
)

// item is something to send to a device.
type item struct {
	message  uint64 // id of the message that counts as delivered afterwards; 0: none
	stored   bool   // send reads that message from the history
	optional bool   // a hint or an explanation, which is tried only once
	send     func(context.Context) error
}

// queue has the items of one room, or with "" those about no room. Each is sent after the one before was accepted
// (RFC 3428 section 8). A queue that fails holds up no other.
type queue struct {
	room     event.RoomID
	items    []item
	failures int       // of the first item
	due      time.Time // of its next try
	parked   bool      // see maxRefusals
	barred   bool      // the user may not read the conversation at present

	// only used by the goroutine that sends
	read        map[uint64]history.Message // messages whose read is on record
	delivered   uint64
	unconfirmed int
}

func (d *Device) queueLocked(room event.RoomID) *queue {
	i := slices.IndexFunc(d.queues, func(q *queue) bool { return q.room == room })
	if i < 0 {
		i, d.queues = len(d.queues), append(d.queues, &queue{room: room})
	}
	return d.queues[i]
}

func (d *Device) add(room event.RoomID, it item) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.addLocked(room, it)
}

func (d *Device) addLocked(room event.RoomID, it item) {
	switch {
	case d.ctx.Err() != nil, it.optional && d.waiting >= maxWaiting/2:
	case d.waiting >= maxWaiting:
		d.cancel() // no later message may move the position past this one
		d.cfg.Go(d.link.Overflow)
	default:
		q := d.queueLocked(room)
		q.items = append(q.items, it)
		d.waiting++
		q.parked = false
		if q.barred { // the right may be back
			q.due = time.Now()
		}
		d.startLocked()
	}
}

// startLocked makes the goroutine that sends look at the queues. It runs only while there is something to send.
func (d *Device) startLocked() {
	if !d.working && d.binding.Contact != "" {
		d.working = true
		d.cfg.Go(d.work)
	}
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

func (d *Device) work() {
	d.queueMissed()
	for d.ctx.Err() == nil {
		q, first, wait := d.next()
		switch {
		case q == nil:
			return
		case wait > 0:
			select {
			case <-time.After(wait):
			case <-d.wake:
			case <-d.ctx.Done():
			}
		default:
			d.settle(q, first, d.try(q, first))
		}
	}
	// The sign-in has ended. working stays true, so no other goroutine starts.
	d.mu.Lock()
	queues := slices.Clone(d.queues)
	d.mu.Unlock()
	for _, q := range queues {
		d.confirmQueue(q)
	}
}

// next returns the queue whose turn comes first, its first item, and the time until then. If it returns nil, the
// goroutine must end.
func (d *Device) next() (next *queue, first item, wait time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, q := range d.queues {
		if !q.parked && (next == nil || q.due.Before(next.due)) {
			next = q
		}
	}
	if d.signedIn != nil { // it has registered just now, and what it has missed comes first
		d.cfg.Go(d.work)
		return nil, item{}, 0
	}
	if next == nil {
		d.working = false
		return nil, item{}, 0
	}
	return next, next.items[0], time.Until(next.due)
}

// try sends a queue's first item. While the user may not read the conversation, that costs the pool nothing.
func (d *Device) try(q *queue, first item) error {
	if q.room != "" {
		if refusal := gate.May(d.cfg.Pool.State(), q.room, d.user); refusal != nil {
			return refusal
		}
	}
	return first.send(d.ctx)
}

func isBarred(err error) bool {
	refusal, ok := errors.AsType[*chat.Refusal](err)
	return ok && slices.Contains([]chat.Code{chat.CodeForbidden, chat.CodeNotFound, chat.CodeDisabled}, refusal.Code)
}

// mayReturn reports whether an item that the rules have refused can be allowed later. Nobody is added to a
// conversation, so a person who was removed does not come back.
func (d *Device) mayReturn(room event.RoomID, it item) bool {
	st := d.cfg.Pool.State()
	return st.Role(room, d.user) != 0 && (it.message == 0 || st.ShowsHistory(room))
}

// settle handles the result of a queue's first item. An item that is barred stays first, because a later one would move
// the position past it.
func (d *Device) settle(q *queue, first item, err error) {
	barred := isBarred(err)
	if barred {
		q.read = nil // a delivery after the right has returned gets a new record
	}
	done := err == nil || first.optional || barred && !d.mayReturn(q.room, first)
	d.mu.Lock()
	if q.barred != barred {
		q.barred, q.failures = barred, 0
	}
	q.due = time.Now()
	if done {
		q.items[0] = item{}
		q.items, q.failures = q.items[1:], 0
		d.waiting--
	} else {
		q.due = q.due.Add(pause(q.failures))
		q.failures++
		_, byDevice := errors.AsType[refused](err)
		q.parked = byDevice && q.failures >= maxRefusals
	}
	empty := len(q.items) == 0
	if empty {
		d.queues = slices.DeleteFunc(d.queues, func(other *queue) bool { return other == q })
	}
	d.mu.Unlock()
	if err == nil && first.message != 0 {
		delete(q.read, first.message)
		q.delivered = first.message
		q.unconfirmed++
	}
	if q.unconfirmed >= confirmEvery || empty || err != nil {
		d.confirmQueue(q)
	}
}

// confirmQueue stores the position in a queue's conversation, if it has moved.
func (d *Device) confirmQueue(q *queue) {
	if q.unconfirmed > 0 {
		q.unconfirmed = 0
		d.confirm([]event.RoomID{q.room}, []uint64{q.delivered})
	}
}

func pause(failures int) time.Duration { return min(firstPause<<min(failures, 10), longestPause) }

// confirm stores the device's positions. If that fails, messages are repeated at the next sign-in.
func (d *Device) confirm(rooms []event.RoomID, upTo []uint64) {
	if !d.cfg.Pool.State().Uses(event.Format05) {
		return
	}
	for len(rooms) > 0 {
		n := min(len(rooms), chat.MaxJoinRooms)
		command := &chatcmd.ConfirmDelivery{Rooms: rooms[:n], UpTo: upTo[:n]}
		d.cfg.Pool.Submit(chat.Request{Origin: d.link.Origin(), Command: command}, func(chat.Outcome, error) {})
		rooms, upTo = rooms[n:], upTo[n:]
	}
}
