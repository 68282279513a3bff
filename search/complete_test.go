package search

import (
	"context"

	"parley/log/event"
)

// Messages is Find for callers who need a complete answer or an error. Only ctx bounds the time.
func (s *Search) Messages(ctx context.Context, q MessageQuery, visible func(event.RoomID) bool) ([]Hit, error) {
	res, err := s.complete(ctx, &q, visible)
	return res.Hits, err
}

// Page is Messages, and also returns how many messages match in total. The total ignores visible.
func (s *Search) Page(ctx context.Context, q MessageQuery, visible func(event.RoomID) bool,
) (found []Hit, total uint64, err error) {
	q.Count = true
	res, err := s.complete(ctx, &q, visible)
	return res.Hits, res.Total, err
}

func (s *Search) complete(ctx context.Context, q *MessageQuery, visible func(event.RoomID) bool,
) (res Result, err error) {
	which, err := q.selection()
	if err == nil {
		err = s.addFiles(ctx, q, which)
	}
	if err == nil {
		res, err = s.find(ctx, q, which, visible)
	}
	if err != nil {
		return Result{}, err
	}
	return res, nil
}
