package backup

import (
	"context"
	"math"

	"parley/log/event"
)

// These methods let the scheduled backups move to another node. The offset in the destination's mark shows whether that
// node has the same destination.

// Reached tests whether this node can write backups, and returns the offset in the mark that it finds.
func (s *Schedule) Reached(ctx context.Context) (event.Offset, error) {
	offset, err := s.Guard.Reached(ctx, s.use())
	return event.Offset(offset), err
}

// NeededOffset returns the lowest offset that the mark of the true destination can have. It does not block.
func (s *Schedule) NeededOffset(timeline uint64) event.Offset {
	if s.History.Known() == nil {
		return math.MaxUint64
	}
	seen := event.Offset(s.Guard.HighestSeen(s.Destination(), timeline))
	last := s.History.lastScheduled.Load()
	// The node that makes backups keeps the mark of a directory current, unless it cannot write there. If that was this
	// node, it knows better than the log.
	if last != nil && s.Place.Bucket == nil && (seen == 0 || last.by != s.Who.By) {
		seen = max(seen, last.offset)
	}
	return max(seen, 1)
}
