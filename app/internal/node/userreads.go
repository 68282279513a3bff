package node

import (
	"context"

	"parley/internal/front/access/gate"
	"parley/internal/views/threads"
	"parley/log/event"
	"parley/projections/history"
)

// Users and bots read through a backend, which omits what is past its maximum retention. Administrators, officers and
// jobs read the views themselves, and get all that is stored.

var _ gate.Expiry = backend{}

// History implements gate.Pool.
func (b backend) History(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error) {
	list, err := b.Views.History(ctx, room, first, last)
	return history.Unexpired(list, b.ExpiredUpTo(room)), err
}

// Timeline implements history.Timelines.
func (b backend) Timeline(ctx context.Context) (history.Timeline, error) {
	timeline, err := b.Views.Timeline(ctx)
	return timeline.ForUsers(b.Views), err
}

// Threads implements threads.Source.
func (b backend) Threads(ctx context.Context) *threads.Index {
	b.Views.Threads(ctx) // it waits
	return b.UserThreads
}
