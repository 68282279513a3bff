package browser

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/access/gate"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/search"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/browser/view"
	"parley/webfront/internal/topicfeeds"
)

const (
	maxMatchesToRead = 50 // in one request
	roomsReadAtOnce  = 10
	firstNewWithin   = 2 * time.Second
)

// searchTopicFeed answers with a page of a topic feed.
func (c *call) searchTopicFeed(st *chat.State, id string) error {
	user := c.ticket.User
	all := topicfeeds.Stored(st, user)
	i := slices.IndexFunc(all, func(f event.TopicFeed) bool { return f.ID == id })
	if i < 0 {
		return chat.Refuse(chat.CodeNotFound, "there is no such topic feed")
	}
	out := Found{Hits: []view.Hit{}}
	feed, err := topicfeeds.Compile(st, user, &all[i], c.front.reader.Names)
	if err == nil {
		out, err = c.topicFeedPage(st, feed)
	} else if id == event.TopicFeedWords { // the user has none
		err = nil
	}
	if err != nil {
		return err
	}
	out.LostRooms = len(slices.DeleteFunc(slices.Clone(all[i].Search.Rooms), gate.SearchableBy(st, user)))
	out.Seen = st.TopicFeedSeen(user, id)
	if out.Incomplete == "" {
		out.AsOf = st.Offset()
	}
	return answer.JSON(c.w, http.StatusOK, out)
}

// topicFeedPage returns the newest matches, or those before or after an offset.
func (c *call) topicFeedPage(st *chat.State, feed *topicfeeds.Feed) (Found, error) {
	after, errAfter := c.offsetParameter("after")
	seen, errSeen := c.offsetParameter("seen")
	if err := cmp.Or(errAfter, errSeen); err != nil {
		return Found{}, err
	}
	parameters, query, reader := c.r.URL.Query(), feed.Query, topicfeeds.ReaderOf(st, c.ticket.User)
	if parameters.Has("after") && parameters.Has("before") {
		return Found{}, chat.Refuse(chat.CodeInvalid, "give either before or after")
	}
	query.Oldest, query.After = parameters.Has("after"), after
	var newAfter event.Offset
	if parameters.Has("seen") {
		newAfter = c.newAfter(st, reader, feed, seen) // first, because the page is recorded
	}
	out, err := c.search(st, &feed.Asked, query, func(room event.RoomID) bool { return reader.Covers(feed, room) })
	out.NewAfter = newAfter
	return out, err
}

// newAfter returns the offset just before the first new match after seen. If the search fails or takes too long, it
// returns how far it has got: the client then shows some matches that the user has seen, and skips none.
func (c *call) newAfter(st *chat.State, reader *topicfeeds.Reader, feed *topicfeeds.Feed, seen event.Offset,
) event.Offset {
	ctx, cancel := context.WithTimeout(c.r.Context(), firstNewWithin)
	defer cancel()
	query := reader.NewQuery(feed)
	query.Oldest, query.AsOf, query.Limit = true, st.Offset(), search.MaxMessages
	query.PostedAfter = max(query.PostedAfter, min(seen, st.Offset()))
	mayHaveNew := func(room event.RoomID) bool { return reader.MayHaveNew(feed, room) }
	for {
		hits, err := c.front.cfg.Pool.FindMessages(ctx, query, mayHaveNew)
		for _, hit := range hits {
			if reader.IsNew(feed, hit) {
				return hit.Offset - 1
			}
			query.PostedAfter = hit.Offset
		}
		if err != nil {
			return query.PostedAfter
		}
		if len(hits) < query.Limit {
			return st.Offset()
		}
	}
}

func (c *call) asksForTopicFeed() bool { return c.r.URL.Query().Has("topic_feed") }

func (c *call) seeTopicFeed() error {
	var in struct {
		UpTo event.Offset `json:"up_to"`
	}
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	if _, err := c.do(&chatcmd.SeeTopicFeed{ID: c.r.PathValue("id"), UpTo: in.UpTo}, event.CommandID{}); err != nil {
		return err
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}

// matchTexts is the answer of readMatches.
type matchTexts struct {
	Hits        []view.Hit     `json:"hits"`
	FailedRooms []event.RoomID `json:"failed_rooms,omitempty"` // ask for their matches again
}

// readMatches answers with messages that a stream has named, the newest first. It records reads of the history, and
// leaves out what a search would not find. If only some rooms fail, it answers with the others, whose reads are
// recorded already.
func (c *call) readMatches() error {
	var in struct {
		Matches []view.SavedMessage `json:"matches"`
	}
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	if len(in.Matches) > maxMatchesToRead {
		return chat.Refuse(chat.CodeTooLarge, "you can read at most %d matches at once", maxMatchesToRead)
	}
	if err := c.learnWithin(commands.AnswerWithin); err != nil { // the stream may be on another node
		return err
	}
	byRoom := map[event.RoomID][]uint64{}
	for _, match := range in.Matches {
		byRoom[match.Room] = append(byRoom[match.Room], match.Message)
	}
	shown, failedRooms, err := c.readInRooms(byRoom)
	if err != nil && len(shown) == 0 {
		return err
	}
	if err != nil {
		c.front.cfg.Logger.Warn("some matches of a topic feed cannot be read", slog.String("error", err.Error()))
	}
	slices.SortFunc(shown, func(a, b gate.Hit) int { return cmp.Compare(b.Offset, a.Offset) })
	hits, err := c.presentHits(shown)
	if err != nil {
		return err
	}
	return answer.JSON(c.w, http.StatusOK, matchTexts{Hits: hits, FailedRooms: failedRooms})
}

// readInRooms reads several rooms at once, so that their records share commits. It begins no further room after a
// failure, and returns the first error with the rooms that it has not read.
func (c *call) readInRooms(byRoom map[event.RoomID][]uint64) (shown []gate.Hit, failed []event.RoomID, err error) {
	var mu panics.PlainMutex
	reads, untilFailure := panics.NewGroup(c.r.Context(), roomsReadAtOnce)
	for room, ids := range byRoom {
		reads.Go(func() error {
			var hits []gate.Hit
			err := untilFailure.Err()
			if err == nil {
				hits, err = c.readInRoom(room, ids)
			}
			mu.Lock()
			defer mu.Unlock()
			shown = append(shown, hits...)
			if err != nil {
				failed = append(failed, room)
			}
			return err
		})
	}
	err = reads.Wait()
	return shown, failed, err
}

// readInRoom reads messages of a room, if the user may search it.
func (c *call) readInRoom(room event.RoomID, ids []uint64) (hits []gate.Hit, err error) {
	if !gate.Searchable(c.front.cfg.Pool.State(), room, c.ticket.User) {
		return nil, nil
	}
	messages, err := c.gate().Some(c.r.Context(), room, ids)
	if errors.Is(err, chat.ErrForbidden) || errors.Is(err, chat.ErrNotFound) {
		return nil, nil
	}
	for i := range messages {
		hits = append(hits, gate.Hit{Room: room, Message: messages[i]})
	}
	return hits, err
}
