package objects

import (
	"context"

	"parley/compliance/retention"
	"parley/log/event"
	"parley/projections/chat"
)

// PlanRetention returns the expired messages of a room, hidden ones included, for a retention in days. receipts is the
// offset up to which all feeds have receipts.
func (e *Env) PlanRetention(ctx context.Context, s *chat.State, room chat.Room, days uint64, now event.Time,
	receipts event.Offset,
) (retention.Plan, error) {
	p, err := retention.LookAt(ctx, s, room, now, retention.Over(now, days), receipts, e.History)
	if err != nil {
		return p, err
	}
	err = e.countHidden(ctx, s, room, now, receipts, &p)
	return p, err
}
