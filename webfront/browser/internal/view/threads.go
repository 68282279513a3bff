package view

import (
	"context"
	"log/slog"
	"maps"
	"math"
	"slices"
	"time"

	"parley/internal/threads"
	"parley/log/event"
	"parley/projections/mentions"
)

// Replies sums up a thread.
type Replies struct {
	Offset event.Offset `json:"offset"` // of the last change: answers and events can overtake each other
	Count  int          `json:"count"`
	LastAt *time.Time   `json:"last_at,omitempty"` // of the newest reply
}

// ThreadIndex returns the index of threads, or nil if the pool has none.
func (v *Reader) ThreadIndex(ctx context.Context) *threads.Index {
	if source, ok := v.Pool.(threads.Source); ok {
		return source.Threads(ctx)
	}
	return nil
}

// RepliesOf returns the summary of a thread.
func RepliesOf(thread threads.Thread) *Replies {
	out := &Replies{Offset: thread.Offset, Count: int(thread.Replies)}
	if thread.LastID != 0 {
		out.LastAt = new(thread.LastAt.UTC())
	}
	return out
}

// ThreadsOf returns the roots of those of some messages that are in threads, and the summaries by root.
func (v *Reader) ThreadsOf(ctx context.Context, room event.RoomID, ids []uint64) (
	roots map[uint64]uint64, sums map[uint64]*Replies, err error) {
	index := v.ThreadIndex(ctx)
	if index == nil {
		return nil, nil, nil
	}
	if roots, err = index.Roots(room, ids); err != nil {
		return nil, nil, err
	}
	sums = map[uint64]*Replies{}
	for _, root := range roots {
		if sums[root] != nil {
			continue
		}
		thread, err := index.Thread(room, root)
		if err != nil {
			return nil, nil, err
		}
		sums[root] = RepliesOf(thread)
	}
	return roots, sums, nil
}

// findReplies adds the replies in the user's threads to the answer to a query. They count as mentions.
func (v *Reader) findReplies(
	ctx context.Context, user event.Principal, q *mentions.Query, found mentions.Found,
) error {
	index := v.ThreadIndex(ctx)
	if index == nil {
		return nil
	}
	person := v.Pool.State().People().Find(user)
	rooms := q.Rooms
	if rooms == nil {
		var err error
		if rooms, err = index.ThreadRooms(person); err != nil {
			return err
		}
	}
	for _, room := range rooms {
		window := mentions.Window{Last: math.MaxUint64}
		if q.Window != nil {
			window = q.Window(room)
		}
		accept := func(id uint64) bool { return window.Accept == nil || window.Accept(id) }
		replies, err := index.RepliesFor(person, room, window.First, window.Last, q.PerRoom, accept)
		if err != nil {
			return err
		}
		if len(replies) > 0 {
			all := slices.Compact(slices.Sorted(slices.Values(append(replies, found[room]...))))
			found[room] = all[max(0, len(all)-q.PerRoom):]
		}
	}
	return nil
}

// RepliesAmong returns those of some messages that are replies in the user's threads, by room.
func (v *Reader) RepliesAmong(
	ctx context.Context, user event.Principal, messages map[event.RoomID][]uint64,
) mentions.Found {
	if len(messages) == 0 {
		return nil
	}
	query := mentions.Query{Rooms: slices.Collect(maps.Keys(messages)), PerRoom: MaxUnseen}
	query.Window = func(room event.RoomID) mentions.Window {
		ids := messages[room]
		if len(ids) == 0 {
			return mentions.Window{}
		}
		isAmong := func(id uint64) bool { return slices.Contains(ids, id) }
		return mentions.Window{First: slices.Min(ids), Last: slices.Max(ids), Accept: isAmong}
	}
	replies := mentions.Found{}
	if err := v.findReplies(ctx, user, &query, replies); err != nil {
		v.Logger.Warn("the threads of a user cannot be read", slog.String("error", err.Error()))
	}
	return replies
}
