package reviews

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"parley/internal/base/wait"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// Guard keeps purges and erasures of a person away from the messages that reviews need.
type Guard struct {
	State func() *chat.State
	// ReviewedUpTo is that of a Queue which has all events of State. nil: there are no reviews.
	ReviewedUpTo func(context.Context, event.RoomID) (event.Offset, error)
	// Violations is needed only for SubmitPurge.
	Violations ViolationsAfter
}

// ViolationsAfter returns the messages of a room that the verdicts after an event keep, ascending.
type ViolationsAfter func(context.Context, *chat.State, event.RoomID, event.Offset) ([]event.MessageRef, error)

// SubmitPurge is Submit for a purge. It also notices a violation that was recorded after the event planned.
func (g Guard) SubmitPurge(ctx context.Context, purge *chat.PurgeMessages, planned event.Offset, submit func() error,
) (bool, error) {
	hasViolation := false
	isNeeded, err := g.Submit(ctx, purge.Room, purge.Last.Offset, func(asOf event.Offset) error {
		violations, err := g.Violations(ctx, g.State(), purge.Room, planned)
		hasViolation = slices.ContainsFunc(violations, func(m event.MessageRef) bool {
			return purge.First.Offset <= m.Offset && m.Offset <= purge.Last.Offset
		})
		if hasViolation || err != nil {
			return err
		}
		purge.AsOf = asOf
		return submit()
	})
	return isNeeded || hasViolation, err
}

// Submit calls submit, unless a review needs a text of the room up to the event last. submit puts asOf into its
// command, so that the leader refuses it if a report came after the check. Submit then checks again. It never returns
// that refusal, which would reveal the report.
func (g Guard) Submit(ctx context.Context, room event.RoomID, last event.Offset, submit func(asOf event.Offset) error,
) (isNeeded bool, err error) {
	if g.ReviewedUpTo == nil {
		return false, submit(0)
	}
	for {
		asOf := g.State().Offset()
		reviewed, err := g.ReviewedUpTo(ctx, room)
		if err != nil {
			return false, fmt.Errorf("cannot find the open reviews of room %s: %w", room, err)
		}
		if reviewed < last {
			return true, nil
		}
		err = submit(asOf)
		if refusal, ok := errors.AsType[*chat.Refusal](err); !ok || refusal.Cause != chatcmd.CauseOutdatedReviews {
			return false, err
		}
		if g.State().Offset() > asOf {
			continue
		}
		if err := wait.Moment(ctx); err != nil { // this node does not have the report yet
			return false, err
		}
	}
}
