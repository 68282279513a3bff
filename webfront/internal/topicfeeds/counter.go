package topicfeeds

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/search"
)

const (
	firstLookBack = 7 * 24 * time.Hour // for a built-in topic feed that the user has never seen
	firstPause    = time.Second        // after a search that has failed
	longestPause  = time.Minute
)

// Index is the search of a node, as in browser.Pool.
type Index interface {
	State() *chat.State
	FindMessages(ctx context.Context, q search.MessageQuery, visible func(event.RoomID) bool) ([]search.Hit, error)
}

// Counter finds the matches that users have missed. It makes one search at a time, so that many sign-ins leave room for
// those that people wait for. Users learn only the number, so there is no read to record.
type Counter struct {
	index  Index
	logger *slog.Logger
	turn   chan struct{}
}

// NewCounter returns the counter of a node.
func NewCounter(index Index, logger *slog.Logger) *Counter {
	return &Counter{index: index, logger: logger, turn: make(chan struct{}, 1)}
}

// Missed has new matches by Feed.Version: enough to fill an Unseen.
type Missed map[uint64][]search.Hit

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
		hits, err := c.search(ctx, user, feed, asOf)
		if err != nil {
			return err
		}
		missed[feed.Version] = hits
	}
	return nil
}

// search waits for its turn. If its time is over, it returns the newest matches: another try would get no further.
func (c *Counter) search(ctx context.Context, user event.Principal, feed *Feed, asOf event.Offset,
) ([]search.Hit, error) {
	select {
	case c.turn <- struct{}{}:
		defer func() { <-c.turn }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	st, query := c.index.State(), feed.Query
	query.AsOf, query.Limit, query.NotBy = asOf, maxKept+1, user
	query.PostedAfter = st.TopicFeedSeen(user, feed.ID)
	if query.PostedAfter == 0 {
		query.PostedAfter, query.From = 1, st.At()-event.Time(firstLookBack)
	}
	hits, err := c.index.FindMessages(ctx, query, gate.SearchableBy(st, user))
	if part := (*gate.Incomplete)(nil); errors.As(err, &part) && !part.Behind {
		c.logger.Info("the search for a topic feed has taken too long, so its count may be too low")
		return hits, nil
	}
	return hits, err
}
