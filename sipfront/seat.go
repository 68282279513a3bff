package sipfront

import "parley/log/event"

// seat is the relation of a dialog to a room, from a join until the dialog has left. The next join creates a new
// seat, so that late results for the old one have no effect. It is guarded by the ledger's lock.
type seat struct {
	stage   stage
	pending int32        // joins without a result
	ended   event.Offset // offset of the last event that ended the session
}

// stage is the state of a seat.
type stage uint8

const (
	asking stage = iota // there are joins without a result, and no session
	inside
	left // the client has left: a Part was submitted after all pending joins
	out  // the pool has ended the session, or refused the join
)

// move is an event that changes the state of a seat.
type move uint8

const (
	asks    move = iota // a join was submitted
	joins               // a join took effect
	refused             // a join was refused
	ends                // the log says that the session has ended
	leaves              // the client leaves or has disconnected
)

// step is the only function that changes a seat. at is the offset at which a join took effect or a session ended. The
// front learns of an end as soon as it is applied, but of a join only when its reply is due. So the end may arrive
// first, although it is the later event.
func (h *seat) step(m move, at event.Offset) {
	switch m {
	case asks:
		h.pending++
		return
	case joins, refused:
		h.pending--
	case ends:
		h.ended = max(h.ended, at)
	}
	switch {
	case h.stage == left || h.stage == out: // these states are final
	case m == leaves:
		h.stage = left
	case m == joins && at > h.ended:
		h.stage = inside
	case (m == ends || h.stage == asking) && h.pending > 0:
		h.stage = asking
	case m == ends || h.stage == asking:
		h.stage = out
	}
}
