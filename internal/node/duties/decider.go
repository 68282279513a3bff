package duties

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"parley/internal/doors/rates"
	"parley/internal/node/views"
	"parley/internal/setup/config"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/state"
	"parley/raftnode/sequencer"
)

// decider gives the sequencer the chat rules with a scratch state of its own.
type decider struct {
	state *chat.State
	rates *rates.Limiter
	rooms *state.Rooms
	since event.Offset // at which state was cloned from rooms
}

func (d *decider) Decide(r chat.Request, at event.Time) ([]event.Draft, chat.Result, error) {
	if now := d.state.Offset(); now > d.since+chat.ShareAfter && d.rooms.Current().Offset() == now { // nothing is in flight
		if s := d.rooms.Clone(); s.Offset() == now {
			d.state, d.since = s, now
		}
	}
	dec, err := chat.Decide(d.state, r, chat.Env{At: at, NewID: uuid.NewString})
	if err == nil && d.state.Uses(event.Format03) { // earlier nodes would pass the refusal on as an internal error
		if err := d.rates.Take(&r.Origin, dec.Events, at); err != nil {
			return nil, chat.Result{}, err
		}
	}
	dec.Result.Offset = dec.Offset
	return dec.Events, dec.Result, err
}

func (d *decider) Fold(e event.Envelope) error { return d.state.Fold(e, nil) }

// Scratch returns a scratch state at the head of the committed log. The sequencer calls it after the barrier of
// its term, so no other node writes and the head does not change.
func Scratch(ctx context.Context, head log.Head, v *views.Views, l config.Limits) (sequencer.Decider[chat.Request, chat.Result], sequencer.Head, error) {
	if err := v.Rooms.WaitFor(ctx, head.Offset); err != nil {
		return nil, sequencer.Head{}, fmt.Errorf("wait for the room state at event %d: %w", head.Offset, err)
	}
	s := v.Rooms.Rows.Clone()
	if s.Offset() != head.Offset {
		return nil, sequencer.Head{}, fmt.Errorf("the room state ends at event %d, but the log at event %d: another node leads now", s.Offset(), head.Offset)
	}
	limiter := rates.New(rates.Limits{Posts: l.PostsPerMinute, Reads: l.ReadsPerMinute, Changes: l.ChangesPerMinute})
	return &decider{state: s, rates: limiter, rooms: v.Rooms.Rows, since: s.Offset()}, sequencer.Head{Offset: head.Offset, Chain: head.Chain, At: head.At}, nil
}
