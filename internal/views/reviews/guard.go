package reviews

import (
	"context"
	"errors"
	"fmt"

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
