package browser

import (
	"cmp"
	"errors"
	"log/slog"
	"net/http"
	"slices"

	"parley/internal/base/panics"
	"parley/internal/front/access/gate"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/internal/topicfeeds"
)

const (
	maxMatchesToRead = 50 // in one request
	roomsReadAtOnce  = 10
)

// searchTopicFeed answers with a page of a topic feed.
func (c *call) searchTopicFeed(st *chat.State, id string) error {
	user := c.ticket.User
	all := topicfeeds.Stored(st, user)
	i := slices.IndexFunc(all, func(f event.TopicFeed) bool { return f.ID == id })
	if i < 0 {
		return chat.Refuse(chat.CodeNotFound, "there is no such topic feed")
	}
	out := Found{Hits: []Hit{}}
	feed, err := topicfeeds.Compile(st, user, &all[i], c.front.reader.Names)
	if err == nil {
		reader := topicfeeds.ReaderOf(st, user)
		out, err = c.search(st, &feed.Asked, feed.Query, func(id event.RoomID) bool { return reader.Covers(feed, id) })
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

func (c *call) asksForTopicFeed() bool { return c.r.URL.Query().Has("topic_feed") }

func (c *call) seeTopicFeed() error {
	var in struct {
		UpTo event.Offset `json:"up_to"`
	}
	if err := cmp.Or(c.checkKeepsSidebar(), answer.Read(c.r, &in)); err != nil {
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
	Hits        []Hit          `json:"hits"`
	FailedRooms []event.RoomID `json:"failed_rooms,omitempty"` // ask for their matches again
}

// readMatches answers with messages that a stream has named, the newest first. It records reads of the history, and
// leaves out what a search would not find. If only some rooms fail, it answers with the others, whose reads are
// recorded already.
func (c *call) readMatches() error {
	var in struct {
		Matches []SavedMessage `json:"matches"`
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
