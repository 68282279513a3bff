package im

import (
	"context"
	"errors"
	"slices"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/sipfront/flow"
)

const (
	// maxWaiting is how many items may wait for one device. With more it must sign in again.
	maxWaiting = 2000
	// maxRefusals is how often a device may refuse an item before the item waits for the next message of its
	// conversation or the next REGISTER.
	maxRefusals = 6
	// refusalsOfText is after how many refusals a link to the message is tried in its place.
	refusalsOfText = 3
	// Pauses after a failure. They double.
	firstPause, longestPause = 250 * time.Millisecond, 30 * time.Second
)

// item is something to send to a device.
type item struct {
	message  uint64 // id of the message that counts as delivered afterwards; 0: none
	counted  uint64 // id of the newest message that send only counts; 0: none
	ofOthers bool   // it is a live message of another person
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
	read       *history.Message // the first item, if its read is on record
	readAt     time.Time        // of that record
	refusals   int              // of the first item's text, by the device
	partlySent bool             // the device has accepted some parts of the first item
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
	case d.ctx.Err() != nil, d.ignoresMessages, it.optional && d.waiting >= maxWaiting/2:
	case d.waiting >= maxWaiting:
		d.cancel() // no later message may move the position past this one
		d.cfg.Go(func() { d.link.End(flow.ClosedOverflow) })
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
		d.start(d.work)
	}
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

// start runs work on a new goroutine. A panic ends the sign-in.
func (d *Device) start(work func()) {
	d.cfg.Go(func() {
		err := d.cfg.Panics.Run(panics.Place{Kind: panics.SIP}, work)
		if err != nil {
			d.cancel()
			d.link.End(flow.ClosedPanic)
		}
	})
}

func (d *Device) work() {
	defer d.cfg.Receipts.FlushUser(d.user)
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
			err := d.try(q, first)
			d.settle(q, first, err)
			if errors.Is(err, unanswered) { // the request may still arrive, so another one would be shown too
				d.stopSending()
			}
		}
	}
	// The sign-in has ended. working stays true, so no other goroutine starts.
}

// stopSending ends the sign-in of a device that has not answered. A program may only send, or only use chat rooms. So
// a device that can be such a program keeps its sign-in, and gets no further instant messages.
func (d *Device) stopSending() {
	d.mu.Lock()
	mayBeProgram := !d.registered || d.binding.OtherXCCOS && !d.binding.needsSession()
	if mayBeProgram {
		d.ignoresMessages, d.writtenIn = true, nil
		d.queues, d.waiting = nil, 0
	}
	d.mu.Unlock()
	if !mayBeProgram {
		d.cancel()
		d.link.End(flow.ClosedUnanswered)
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
		d.start(d.work)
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
	if binding := d.bound(); binding.expired() {
		return unanswered
	}
	if q.room != "" {
		if refusal := gate.May(d.cfg.Pool.State(), q.room, d.user); refusal != nil {
			return refusal
		}
	}
	if first.ofOthers {
		delete(d.monologues, q.room)
	}
	d.serving = q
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
	return st.Role(room, d.user) != 0 && (!it.stored || st.ShowsHistory(room))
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
		q.refusals, q.partlySent = 0, false
		d.waiting--
	} else {
		q.due = q.due.Add(pause(q.failures))
		q.failures++
		_, byDevice := errors.AsType[refused](err)
		q.parked = byDevice && q.failures >= maxRefusals
	}
	if len(q.items) == 0 {
		d.queues = slices.DeleteFunc(d.queues, func(other *queue) bool { return other == q })
	}
	d.mu.Unlock()
	if err == nil && first.counted != 0 {
		d.record(q.room, event.Receipt{Counted: first.counted})
	}
	if err == nil && first.message != 0 {
		d.record(q.room, event.Receipt{Next: first.message + 1})
		q.read = nil
	}
}

func pause(failures int) time.Duration { return min(firstPause<<min(failures, 10), longestPause) }

func (d *Device) record(room event.RoomID, receipt event.Receipt) {
	d.link.Displayed().Add(room, receipt.Shown...) // first, so that an answer marks whatever is recorded
	d.cfg.Receipts.Add(d.user, d.link.Origin().Endpoint, room, &receipt)
}
