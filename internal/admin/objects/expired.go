package objects

import (
	"context"

	"parley/compliance/retention"
	"parley/log/event"
	"parley/projections/chat"
)

// PlanRetention returns the expired messages of a room, also those in no history, for a retention in days. receipts is
// the offset up to which all feeds have receipts. It ignores reviews, because their effect would locate a report.
func (e *Env) PlanRetention(ctx context.Context, s *chat.State, room chat.Room, days uint64, now event.Time,
	receipts event.Offset,
) (retention.Plan, error) {
	p, err := retention.LookAt(ctx, s, room, now, retention.Over(now, days), receipts, e.History)
	if err != nil || e.Traces == nil {
		return p, err
	}
	err = p.CountUnlogged(ctx, s, room.ID, now, receipts, e.Traces.VisitUnlogged)
	return p, err
}

// sparingReviews returns the purges of a room without the messages that its open reviews need.
func (e *Env) sparingReviews(ctx context.Context, s *chat.State, room chat.Room, plan *retention.Plan, now event.Time,
	receipts event.Offset,
) ([]*chat.PurgeMessages, error) {
	if e.Traces == nil {
		return plan.Commands, nil
	}
	limit, err := retention.Reviewed(e.Traces.ReviewedUpTo).Limit(ctx, room.ID, receipts)
	if err != nil || limit == receipts {
		return plan.Commands, err
	}
	narrower, err := retention.LookAt(ctx, s, room, now, plan.Until, limit, e.History)
	return narrower.Commands, err
}
