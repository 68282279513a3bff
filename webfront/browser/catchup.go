package browser

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"net/http"
	"slices"

	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/mentions"
	"parley/webfront/internal/topicfeeds"
)

// This file marks rooms as read together with their threads and topic feeds, and undoes that. It shows no message, so
// it records no read.

// catchUpUndo says what was unread before rooms were marked as read. The client keeps it, so any node can undo.
type catchUpUndo struct {
	Rooms   []formerMarker `json:"rooms,omitempty"`
	Threads []formerThread `json:"threads,omitempty"`

	TopicFeeds map[string]event.Offset `json:"topic_feeds,omitempty"` // their positions
}

type formerMarker struct {
	Room    event.RoomID `json:"room"`
	Read    uint64       `json:"read"`
	Skipped []uint64     `json:"skipped,omitempty"`
	Seen    []uint64     `json:"seen,omitempty"`
	MovedTo uint64       `json:"moved_to"`
}

type formerThread struct {
	Room event.RoomID `json:"room"`
	Root uint64       `json:"root"`
	Read uint64       `json:"read"`
}

// markRoomsAndThreads marks rooms and their threads as read, each up to the message that the client knows.
func (c *call) markRoomsAndThreads() error {
	var in struct {
		Rooms      map[event.RoomID]uint64 `json:"rooms"`
		KeepUrgent bool                    `json:"keep_urgent"` // mentions, and the new matches that are urgent
		TopicFeeds map[string]event.Offset `json:"topic_feeds"` // their new positions
	}
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	st, user := c.front.cfg.Pool.State(), c.in.User
	maps.DeleteFunc(in.Rooms, func(id event.RoomID, _ uint64) bool { return !st.Rights(id, user).See })
	unseen, _, complete := c.front.reader.UnseenMentions(st, user, mentions.Query{})
	if !complete && c.front.reader.HasMentions() {
		return errMentionsNotReady()
	}
	rooms := slices.Sorted(maps.Keys(in.Rooms))
	urgent, matches, err := c.newMatchesIn(st, rooms, in.KeepUrgent)
	if err != nil {
		return err
	}
	var move chatcmd.MoveReadMarkers
	var undo catchUpUndo
	for _, id := range rooms {
		if in.KeepUrgent && !canSkipAll(unseen[id], urgent[id]) {
			continue // the room stays unread
		}
		room, _ := st.Room(id)
		mark := st.Mark(user, id)
		marker := event.RoomMarker{Room: id, Read: min(in.Rooms[id], room.LastMessage)} // later mentions are not known
		passed := skippable(marker.Read, unseen[id], slices.Concat(matches[id], mark.Skipped))
		if in.KeepUrgent {
			marker.Skipped = skippable(marker.Read, unseen[id], urgent[id])
		}
		if read := st.ReadUpTo(&room, user); read < marker.Read || len(marker.Skipped) < len(passed) {
			move.Rooms = append(move.Rooms, marker)
			undo.Rooms = append(undo.Rooms, formerMarker{Room: id, Read: read, Skipped: passed,
				Seen: mark.Seen, MovedTo: marker.Read})
		}
	}
	if undo.Threads, err = c.threadsUnreadUpTo(in.Rooms); err != nil {
		return err
	}
	for _, thread := range undo.Threads {
		marker := event.ThreadMarker{Room: thread.Room, Root: thread.Root, Read: in.Rooms[thread.Room]}
		move.Threads = append(move.Threads, marker)
	}
	if err := c.moveReadMarkers(move); err != nil {
		return err
	}
	if undo.TopicFeeds, err = c.moveTopicFeeds(in.TopicFeeds, false); err != nil {
		return err
	}
	return answer.JSON(c.w, http.StatusOK, undo)
}

// keepUnshownUrgent changes a request so that it clears no urgent match from its UnshownFrom on.
func (c *call) keepUnshownUrgent(read *Read) error {
	room, err := c.room()
	if err != nil {
		return err
	}
	urgent, _, err := c.newMatchesIn(c.front.cfg.Pool.State(), []event.RoomID{room.ID}, true)
	if err != nil {
		return err
	}
	if !canSkipAll(read.Skipped, urgent[room.ID]) {
		read.ID = min(read.ID, read.UnshownFrom-1)
	}
	wasShown := func(id uint64) bool { return id < read.UnshownFrom || slices.Contains(read.Seen, id) }
	read.Skipped = skippable(read.ID, read.Skipped, slices.DeleteFunc(urgent[room.ID], wasShown))
	return nil
}

// canSkipAll reports whether a mark can skip all of some ids. A full list may be the newest part of a longer one.
func canSkipAll(lists ...[]uint64) bool {
	return len(slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))) < chat.MaxSkipped
}

// skippable returns the ids up to a read marker, as many as a mark can skip: the mentions, and the newest others.
func skippable(upTo uint64, mentioning, others []uint64) []uint64 {
	isLater := func(id uint64) bool { return id > upTo }
	ids := slices.DeleteFunc(slices.Clone(mentioning), isLater)
	for _, id := range slices.Backward(slices.Compact(slices.Sorted(slices.Values(others)))) {
		if len(ids) < chat.MaxSkipped && !isLater(id) && !slices.Contains(mentioning, id) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// newMatchesIn searches some rooms for new matches. With keepUrgent it finds the urgent ones, or refuses. all also has
// the other matches in rooms outside the user's list: an undo needs them, because nothing else is unread there.
func (c *call) newMatchesIn(st *chat.State, rooms []event.RoomID, keepUrgent bool,
) (urgent, all mentions.Found, err error) {
	visited := slices.DeleteFunc(slices.Clone(rooms), func(id event.RoomID) bool {
		room, _ := st.Room(id)
		return st.Listed(&room, c.in.User)
	})
	urgent, all = mentions.Found{}, mentions.Found{}
	reader := topicfeeds.ReaderOf(st, c.in.User)
	for _, feed := range topicfeeds.Of(st, c.in.User, c.front.reader.Names) {
		searched, isKept := visited, keepUrgent && feed.IsUrgent()
		if isKept {
			searched = rooms
		}
		ctx, cancel := context.WithTimeout(c.r.Context(), searchWithin)
		found, err := c.front.counter.InRooms(ctx, reader, feed, searched)
		cancel()
		if err != nil && isKept {
			c.front.cfg.Logger.Info("the urgent messages of a user cannot be found", slog.String("error", err.Error()))
			return nil, nil, chat.Refuse(chat.CodeUnavailable, "nothing was marked as read, because the search is "+
				"still catching up and could miss urgent messages: try again in a moment")
		}
		for room, ids := range found {
			all[room] = append(all[room], ids...)
			if isKept {
				urgent[room] = append(urgent[room], ids...)
			}
		}
	}
	return urgent, all, nil
}

// moveTopicFeeds moves the positions of those of some topic feeds that the user has, and returns the former ones.
func (c *call) moveTopicFeeds(to map[string]event.Offset, back bool) (former map[string]event.Offset, err error) {
	st := c.front.cfg.Pool.State()
	former = map[string]event.Offset{}
	for _, feed := range topicfeeds.Stored(st, c.in.User) {
		upTo, isNamed := to[feed.ID]
		position := st.TopicFeedSeen(c.in.User, feed.ID)
		if !isNamed || !back && upTo <= position {
			continue
		}
		_, err := c.do(&chatcmd.SeeTopicFeed{ID: feed.ID, UpTo: upTo, Back: back}, event.CommandID{})
		if err != nil && !errors.Is(err, chat.ErrNotFound) { // another device may have deleted it
			return nil, err
		}
		former[feed.ID] = position
	}
	return former, nil
}

// threadsUnreadUpTo returns the user's threads that have unread replies up to a message of their room.
func (c *call) threadsUnreadUpTo(upTo map[event.RoomID]uint64) (unread []formerThread, err error) {
	index := c.front.reader.ThreadIndex(c.r.Context())
	if index == nil {
		return nil, nil
	}
	all, err := index.UnreadBy(c.in.User)
	for _, thread := range all {
		if thread.Unread <= upTo[thread.Room] {
			unread = append(unread, formerThread{Room: thread.Room, Root: thread.Root, Read: thread.Unread - 1})
		}
	}
	return unread, err
}

// undoCatchUp takes a catchUpUndo, or a part of one. Later messages that the user has read in a room stay read.
func (c *call) undoCatchUp() error {
	var in catchUpUndo
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	st, index := c.front.cfg.Pool.State(), c.front.reader.ThreadIndex(c.r.Context())
	move := chatcmd.MoveReadMarkers{Back: true}
	for _, former := range in.Rooms {
		seen := slices.Concat(former.Seen, readAfter(st.Mark(c.in.User, former.Room), former.MovedTo))
		move.Rooms = append(move.Rooms,
			event.RoomMarker{Room: former.Room, Read: former.Read, Skipped: former.Skipped, Seen: seen})
	}
	if index == nil && len(in.Threads) > 0 {
		return errNoThreads()
	}
	for _, former := range in.Threads {
		thread, err := index.ForUser(c.in.User, former.Room, former.Root)
		if err != nil {
			return err
		}
		if thread.Following {
			marker := event.ThreadMarker{Room: former.Room, Root: former.Root, Read: former.Read}
			move.Threads = append(move.Threads, marker)
		}
	}
	if err := c.moveReadMarkers(move); err != nil {
		return err
	}
	if _, err := c.moveTopicFeeds(in.TopicFeeds, true); err != nil {
		return err
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}

// readAfter returns the newest of the read messages between an id and the read marker.
func readAfter(mark chat.Mark, after uint64) (ids []uint64) {
	for id := mark.Read; id > after && len(ids) < chat.MaxSeen; id-- {
		if mark.HasSeen(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// moveReadMarkers divides a command that may be too large.
func (c *call) moveReadMarkers(all chatcmd.MoveReadMarkers) error {
	for len(all.Rooms)+len(all.Threads) > 0 {
		rooms, threads := min(len(all.Rooms), chatcmd.MaxReadMarkers), min(len(all.Threads), chatcmd.MaxReadMarkers)
		part := &chatcmd.MoveReadMarkers{Rooms: all.Rooms[:rooms], Threads: all.Threads[:threads], Back: all.Back}
		all.Rooms, all.Threads = all.Rooms[rooms:], all.Threads[threads:]
		if _, err := c.do(part, event.CommandID{}); err != nil {
			return err
		}
	}
	return nil
}
