package topicfeeds

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"slices"
	"time"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/search"
)

const (
	maxPages     = 40          // of one search, which passes matches that the user has seen
	firstPause   = time.Second // after a search that has failed
	longestPause = time.Minute
)

// Index is the search of a node, as in browser.Pool.
type Index interface {
	State() *chat.State
	FindMessages(ctx context.Context, q search.MessageQuery, visible func(event.RoomID) bool) ([]search.Hit, error)
}

// Counter finds the matches that users have missed. It makes one search at a time, so that many sign-ins leave room for
// those that people wait for. Users learn no text, so there is no read to record.
type Counter struct {
	index  Index
	logger *slog.Logger
	turn   chan struct{}
}

// NewCounter returns the counter of a node.
func NewCounter(index Index, logger *slog.Logger) *Counter {
	return &Counter{index: index, logger: logger, turn: make(chan struct{}, 1)}
}

// Missed has the new matches of topic feeds, by Feed.Version.
type Missed map[uint64]Newest

// Newest has the newest of the new matches of a topic feed: enough to fill an Unseen.
type Newest struct {
	Hits        []search.Hit
	UnknownUpTo event.Offset // the search has stopped early, so there may be others up to here; 0: there are none
}

// Find returns the new matches up to the present state at least. While the index is behind or busy, it tries again
// until ctx ends, and returns nil then.
func (c *Counter) Find(ctx context.Context, user event.Principal, feeds []*Feed) Missed {
	asOf, missed := c.index.State().Offset(), Missed{}
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		err := c.fill(ctx, missed, user, feeds, asOf)
		if err == nil {
			return missed
		}
		c.logger.Debug("the new matches of topic feeds cannot be counted yet", slog.String("error", err.Error()))
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pause):
		}
	}
}

func (c *Counter) fill(ctx context.Context, missed Missed, user event.Principal, feeds []*Feed, asOf event.Offset,
) error {
	for _, feed := range feeds {
		if _, done := missed[feed.Version]; done {
			continue
		}
		newest, err := c.search(ctx, user, feed, asOf)
		if err != nil {
			return err
		}
		missed[feed.Version] = newest
	}
	return nil
}

// search waits for its turn. If its time is over, it returns the newest matches: another try would get no further.
func (c *Counter) search(ctx context.Context, user event.Principal, feed *Feed, asOf event.Offset,
) (Newest, error) {
	select {
	case c.turn <- struct{}{}:
		defer func() { <-c.turn }()
	case <-ctx.Done():
		return Newest{}, ctx.Err()
	}
	reader := ReaderOf(c.index.State(), user)
	hits, err := c.newMatches(ctx, reader, feed, asOf, maxKept+1)
	if part := (*gate.Incomplete)(nil); errors.As(err, &part) && !part.Behind {
		c.logger.Info("the search for a topic feed has taken too long, so its count may be too low")
	} else if err != nil || len(hits) <= maxKept {
		return Newest{Hits: hits}, err
	}
	if len(hits) > 0 {
		asOf = hits[len(hits)-1].Offset - 1
	}
	return Newest{Hits: hits, UnknownUpTo: asOf}, nil
}

// InRooms returns the ids of the new matches of a topic feed in some rooms, the newest first. Unlike Find, it does not
// wait for the counts of other users. It fails if the index is too slow, or still behind after a search's usual wait.
func (c *Counter) InRooms(ctx context.Context, reader *Reader, feed *Feed, rooms []event.RoomID,
) (map[event.RoomID][]uint64, error) {
	isOther := func(room event.RoomID) bool {
		return !reader.MayHaveNew(feed, room) || len(feed.Query.Rooms) > 0 && !slices.Contains(feed.Query.Rooms, room)
	}
	narrowed, found := *feed, map[event.RoomID][]uint64{}
	for part := range slices.Chunk(slices.DeleteFunc(slices.Clone(rooms), isOther), chat.MaxJoinRooms) {
		narrowed.Query.Rooms = part
		hits, err := c.newMatches(ctx, reader, &narrowed, reader.st.Offset(), math.MaxInt)
		if err != nil {
			return nil, err
		}
		for _, hit := range hits {
			found[hit.Room] = append(found[hit.Room], hit.MessageID)
		}
	}
	return found, nil
}

// newMatches returns the newest of the new matches: up to a limit, and in each room as many as a mark can skip.
func (c *Counter) newMatches(ctx context.Context, reader *Reader, feed *Feed, asOf event.Offset, limit int,
) (found []search.Hit, err error) {
	query := reader.NewQuery(feed)
	query.AsOf, query.Limit = asOf, search.MaxMessages
	perRoom, done := map[event.RoomID]int{}, map[event.RoomID]bool{}
	isWanted := func(room event.RoomID) bool { return !done[room] && reader.MayHaveNew(feed, room) }
	for range maxPages {
		hits, err := c.index.FindMessages(ctx, query, isWanted)
		for _, hit := range hits {
			if !done[hit.Room] && reader.IsNew(feed, hit) {
				found = append(found, hit)
				perRoom[hit.Room]++
			}
			done[hit.Room] = hit.MessageID <= reader.room(hit.Room).firstUnseen || perRoom[hit.Room] >= chat.MaxSkipped
			query.Before = hit.Offset
		}
		if err != nil || len(hits) < query.Limit || len(found) >= limit {
			return found[:min(len(found), limit)], err
		}
	}
	return found, &gate.Incomplete{}
}
