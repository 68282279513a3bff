// Package logreplay reconstructs the past from the audit log, for archive feeds, proofs and the questions of compliance
// officers. A caller takes the cheapest form that answers its question:
//
//   - Advance folds all events, and gives the whole state at an offset.
//   - Partial folds only what rights, or the audiences of some people or rooms, follow from.
//   - AccessChange and AudienceChange tell whom a replay must check again after an event.
//   - Sessions tracks who is in which room, without a state.
//   - Addresses tells whom an address in an old event means.
//   - WallPast finds the sessions and the uses of rooms before the short proof of an information barrier.
//
// The verifier (compliance/proof) does not use this package: it must be able to disagree with the server.
package logreplay

import (
	"context"
	"fmt"
	"iter"

	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// pageEvents is the number of events in one read, and between two reports of progress.
const pageEvents = 512

// Events yields the events first..last of a log, or an error as its last value: that of ctx, or one that says which
// event cannot be read.
func Events(ctx context.Context, log auditindex.Source, first, last event.Offset) iter.Seq2[event.Envelope, error] {
	return func(yield func(event.Envelope, error) bool) {
		for next := first; next <= last; {
			run, err := log.Read(next, int(min(pageEvents, last-next+1)))
			switch {
			case err != nil:
				err = fmt.Errorf("cannot read the log from event %d on: %w", next, err)
			case len(run) == 0:
				err = fmt.Errorf("this node does not have event %d yet", next)
			default:
				err = ctx.Err()
			}
			for i := 0; err == nil && i < len(run) && next <= last; i, next = i+1, next+1 {
				if run[i].Offset != next {
					err = fmt.Errorf("the log has event %d where event %d must be: %w", run[i].Offset, next, event.ErrCorrupt)
				} else if !yield(run[i], nil) {
					return
				}
			}
			if err != nil {
				yield(event.Envelope{}, err)
				return
			}
		}
	}
}

// Apply folds the next event of the log into a state that the caller owns. Its error names the event.
func Apply(s *chat.State, e *event.Envelope) error {
	if err := s.Fold(*e, nil); err != nil {
		return fmt.Errorf("cannot apply event %d (%s): %w", e.Offset, e.Kind(), err)
	}
	return nil
}

// ApplyWithoutReceipts is Apply for a state that does not need the positions of SIP devices. One receipt moves those of
// a whole room, which would be a quarter of the work of an export.
func ApplyWithoutReceipts(s *chat.State, e *event.Envelope) error {
	if e.Kind() != event.KindReceived {
		return Apply(s, e)
	}
	empty := *e
	empty.Event = new(event.Received)
	return Apply(s, &empty)
}

// Advance folds the log into a state that the caller owns, up to the event last. A state that has reached that event
// stays as it is. progress may be nil; it is called often and must not block.
func Advance(
	ctx context.Context, log auditindex.Source, s *chat.State, last event.Offset,
	progress func(done, total event.Offset),
) error {
	for e, err := range Events(ctx, log, s.Offset()+1, last) {
		if err != nil {
			return err
		}
		if err := Apply(s, &e); err != nil {
			return err
		}
		if progress != nil && e.Offset%pageEvents == 0 {
			progress(e.Offset, last)
		}
	}
	return nil
}
