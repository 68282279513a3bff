package browser

import (
	"cmp"
	"errors"
	"net/http"
	"slices"

	"parley/internal/front/access/gate"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/internal/topicfeeds"
)

const maxMatchesToRead = 50 // in one request

// searchTopicFeed answers with a page of a topic feed.
func (c *call) searchTopicFeed(st *chat.State, id string) error {
	user := c.ticket.User
	all := topicfeeds.Stored(st, user)
	i := slices.IndexFunc(all, func(f event.TopicFeed) bool { return f.ID == id })
	if i < 0 {
		return chat.Refuse(chat.CodeNotFound, "there is no such topic feed")
	}
	out := Found{Hits: []Hit{}}
	feed, err := topicfeeds.Compile(st, user, &all[i], &c.front.reader.Names)
	if err == nil {
		out, err = c.search(st, &feed.Asked, feed.Query)
	} else if id == event.TopicFeedWords { // the user has none
		err = nil
	}
	if err != nil {
		return err
	}
	out.Seen = st.TopicFeedSeen(user, id)
	if out.Incomplete == "" {
		out.AsOf = st.Offset()
	}
	return answer.JSON(c.w, http.StatusOK, out)
}

// hasTopicFeedFor reports whether the user has a topic feed with the words of a search.
func (c *call) hasTopicFeedFor(st *chat.State, asked *gate.Asked) bool {
	own, _ := st.Sidebar(c.ticket.User)
	return slices.ContainsFunc(own.TopicFeeds, func(feed event.TopicFeed) bool {
		saved, refusal := gate.AskSaved(st, c.ticket.User, &feed.Search)
		return refusal == nil && saved.Text == asked.Text
	})
}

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

// readMatches answers with messages that a stream has named, the newest first. It records reads of the history, and
// leaves out what a search would not find.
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
	var shown []gate.Hit
	for room, ids := range byRoom {
		if !gate.Searchable(c.front.cfg.Pool.State(), room, c.ticket.User) {
			continue
		}
		messages, err := c.gate().Some(c.r.Context(), room, ids)
		if err != nil && !errors.Is(err, chat.ErrForbidden) && !errors.Is(err, chat.ErrNotFound) {
			return err
		}
		for i := range messages {
			shown = append(shown, gate.Hit{Room: room, Message: messages[i]})
		}
	}
	slices.SortFunc(shown, func(a, b gate.Hit) int { return cmp.Compare(b.Offset, a.Offset) })
	hits, err := c.presentHits(shown)
	if err != nil {
		return err
	}
	return answer.JSON(c.w, http.StatusOK, Found{Hits: hits})
}
