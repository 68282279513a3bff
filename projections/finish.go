package projections

import (
	"cmp"
	"context"
	"fmt"

	"parley/internal/base/wait"
)

// FinishCompactions flushes the store, and waits for the compactions that are then due. Otherwise the next user of the
// store replays its write-ahead log, and may have to rewrite most of its tables.
func (s *Store) FinishCompactions(ctx context.Context) (err error) {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	defer s.compactions.urgency.Raise()()
	if err := cmp.Or(s.saveAll(), s.failure()); err != nil {
		return err
	}
	defer func() {
		if r := recover(); r != nil {
			err = s.fail(fmt.Errorf("cannot flush the views: %v", r))
		}
	}()
	flushed, err := dbOf(s).AsyncFlush()
	if err != nil {
		return fmt.Errorf("cannot flush the views: %w", err)
	}
	isFlushed := false
	for range wait.Ticks(ctx, purgePoll) {
		if err := s.failure(); err != nil || isFlushed && dbOf(s).Metrics().Compact.NumInProgress == 0 {
			return err
		}
		select {
		case <-flushed:
			isFlushed = true
		default:
		}
	}
	return ctx.Err()
}
