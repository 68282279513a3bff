package objects

import (
	"context"
	"slices"

	"parley/compliance/retention"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
	"parley/projections/history"
)

// PlanRetention returns the expired messages of a room, also those in no history, for a retention in days. receipts is
// the offset up to which all feeds have receipts.
//
// No count may locate a report. So a message that only a review keeps counts like any other until a purge has skipped
// it, and from then on as gone.
func (e *Env) PlanRetention(ctx context.Context, s *chat.State, room chat.Room, days uint64, now event.Time,
	receipts event.Offset,
) (retention.Plan, error) {
	until := holds.ExpiredUpTo(now, days)
	if e.Traces == nil {
		return retention.LookAt(ctx, s, room, now, until, receipts, e.History, e.Traces.KeptVersions)
	}
	skipped, err := e.skippedForReviews(ctx, s, room, now, receipts)
	if err != nil {
		return retention.Plan{}, err
	}
	return e.planWithout(ctx, s, room, now, until, receipts, skipped)
}

// messageTest selects messages by their offset, author and time.
type messageTest func(event.Offset, event.Principal, event.Time) bool

// neededByReviews returns the offset up to which a room may be purged, and the violations that must stay.
func (e *Env) neededByReviews(ctx context.Context, s *chat.State, room event.RoomID, receipts event.Offset,
) (limit event.Offset, violations []event.MessageRef, err error) {
	if limit, err = retention.Reviewed(e.Traces.ReviewedUpTo).Limit(ctx, room, receipts); err != nil {
		return 0, nil, err
	}
	violations, err = e.Traces.Violations(ctx, s, room)
	return limit, violations, err
}

func noMessage(event.Offset, event.Principal, event.Time) bool { return false }

// skippedForReviews selects the messages of a room that would be purged already if there were no reviews.
func (e *Env) skippedForReviews(ctx context.Context, s *chat.State, room chat.Room, now event.Time,
	receipts event.Offset,
) (messageTest, error) {
	limit, violations, err := e.neededByReviews(ctx, s, room.ID, receipts)
	if err != nil || limit == receipts && len(violations) == 0 {
		return noMessage, err
	}
	isNeeded := func(offset event.Offset, _ event.Principal, _ event.Time) bool {
		return limit < offset || event.HasOffset(violations, offset)
	}
	recorded, recordedAt, err := e.Traces.LastPurge(ctx, s, room.ID)
	if err != nil {
		return nil, err
	}
	assumed, err := e.assumedPurge(ctx, s, room, now, limit, isNeeded)
	return func(offset event.Offset, by event.Principal, at event.Time) bool {
		covers := func(k event.Keep) bool { return k.Covers(offset, by, at) }
		meant := func(p *event.MessagesPurged) bool { return at <= p.Until && !slices.ContainsFunc(p.Keeps, covers) }
		wasSkipped := offset < recordedAt && meant(&recorded) || meant(&assumed)
		return isNeeded(offset, by, at) && offset <= receipts && wasSkipped
	}, err
}

// assumedPurge stands for a purge that had to skip everything, which leaves no event. It is empty if a message that
// no review needs is still due, because then the leader has not come by yet.
func (e *Env) assumedPurge(ctx context.Context, s *chat.State, room chat.Room, now event.Time, limit event.Offset,
	isNeeded messageTest,
) (event.MessagesPurged, error) {
	days := s.Retention(room.ID)
	if days == 0 {
		return event.MessagesPurged{}, nil
	}
	for _, pause := range s.DeletionPauses() {
		now = min(now, pause.Since)
	}
	plan, err := e.planWithout(ctx, s, room, now, holds.ExpiredUpTo(now, days), limit, isNeeded)
	if err != nil || plan.Due > 0 {
		return event.MessagesPurged{}, err
	}
	return event.MessagesPurged{Until: plan.Until, Keeps: plan.Keeps}, nil
}

// planWithout plans the purge of a room as if some of its messages were gone.
func (e *Env) planWithout(ctx context.Context, s *chat.State, room chat.Room, now, until event.Time,
	receipts event.Offset, isGone messageTest,
) (retention.Plan, error) {
	lacksMessages := false
	lacks := func(offset event.Offset, by event.Principal, at event.Time) bool {
		gone := isGone(offset, by, at)
		lacksMessages = lacksMessages || gone
		return gone
	}
	logged := func(ctx context.Context, id event.RoomID, first, last uint64) ([]history.Message, error) {
		page, err := e.History(ctx, id, first, last)
		gone := func(m history.Message) bool { return lacks(m.Offset, m.By, m.At) }
		return slices.DeleteFunc(slices.Clone(page), gone), err
	}
	unlogged := func(ctx context.Context, s *chat.State, id event.RoomID,
		visit func(event.Offset, event.Principal, event.Time),
	) error {
		return e.Traces.VisitUnlogged(ctx, s, id, func(offset event.Offset, by event.Principal, at event.Time) {
			if !lacks(offset, by, at) {
				visit(offset, by, at)
			}
		})
	}
	plan, err := retention.LookAt(ctx, s, room, now, until, receipts, logged, e.Traces.KeptVersions)
	if err != nil {
		return plan, err
	}
	err = plan.CountUnlogged(ctx, s, room.ID, receipts, unlogged)
	if lacksMessages && plan.Due+plan.Waiting == 0 {
		plan.Unseen, plan.Commands = false, nil
	}
	return plan, err
}

// sparingReviews returns the purges of a room without the messages that its reviews need.
func (e *Env) sparingReviews(ctx context.Context, s *chat.State, room chat.Room, plan *retention.Plan, now event.Time,
	receipts event.Offset,
) ([]*chat.PurgeMessages, error) {
	if e.Traces == nil {
		return plan.Commands, nil
	}
	limit, violations, err := e.neededByReviews(ctx, s, room.ID, receipts)
	if err != nil || limit == receipts && len(violations) == 0 {
		return plan.Commands, err
	}
	narrower, err := retention.LookAt(ctx, s, room, now, plan.Until, limit, e.History, e.Traces.KeptVersions,
		violations...)
	if err == nil {
		err = narrower.CountUnlogged(ctx, s, room.ID, limit, e.Traces.VisitUnlogged)
	}
	return narrower.Commands, err
}
