package objects

import (
	"context"

	"parley/compliance/retention"
	"parley/log/event"
	"parley/projections/chat"
)

// PlanRetention returns the expired messages of a room, also those in no history, for a retention in days. receipts is
// the offset up to which all feeds have receipts.
func (e *Env) PlanRetention(ctx context.Context, s *chat.State, room chat.Room, days uint64, now event.Time,
	receipts event.Offset,
) (retention.Plan, error) {
	var reviewed retention.Reviewed
	if e.Traces != nil {
		reviewed = e.Traces.ReviewedUpTo
	}
	receipts, err := reviewed.Limit(ctx, room.ID, receipts)
	if err != nil {
		return retention.Plan{}, err
	}
	p, err := retention.LookAt(ctx, s, room, now, retention.Over(now, days), receipts, e.History)
	if err != nil || e.Traces == nil {
		return p, err
	}
	err = p.CountUnlogged(ctx, s, room.ID, now, receipts, e.Traces.VisitUnlogged)
	return p, err
}
