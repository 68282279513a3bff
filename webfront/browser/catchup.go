package browser

import (
	"maps"
	"net/http"
	"slices"

	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/mentions"
)

// This file marks rooms as read together with their threads, and undoes that. It shows no message, so it records no
// read.

// catchUpUndo says what was unread before rooms were marked as read. The client keeps it, so any node can undo.
type catchUpUndo struct {
	Rooms   []formerMarker `json:"rooms,omitempty"`
	Threads []formerThread `json:"threads,omitempty"`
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
		Rooms        map[event.RoomID]uint64 `json:"rooms"`
		KeepMentions bool                    `json:"keep_mentions"`
	}
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	st, user := c.front.cfg.Pool.State(), c.in.User
	if err := st.CheckFormat(&event.ReadMarkersMoved{}); err != nil {
		return err
	}
	maps.DeleteFunc(in.Rooms, func(id event.RoomID, _ uint64) bool { return !st.Rights(id, user).See })
	unseen, _, complete := c.front.reader.UnseenMentions(st, user, mentions.Query{})
	if !complete && c.front.reader.HasMentions() {
		return errMentionsNotReady()
	}
	var move chatcmd.MoveReadMarkers
	var undo catchUpUndo
	for _, id := range slices.Sorted(maps.Keys(in.Rooms)) {
		room, _ := st.Room(id)
		marker := event.RoomMarker{Room: id, Read: min(in.Rooms[id], room.LastMessage)} // later mentions are not known
		passed := slices.DeleteFunc(unseen[id], func(mention uint64) bool { return mention > marker.Read })
		if in.KeepMentions {
			marker.Skipped = passed
		}
		if read := st.ReadUpTo(&room, user); read < marker.Read || len(marker.Skipped) < len(passed) {
			move.Rooms = append(move.Rooms, marker)
			undo.Rooms = append(undo.Rooms, formerMarker{Room: id, Read: read, Skipped: passed,
				Seen: st.Mark(user, id).Seen, MovedTo: marker.Read})
		}
	}
	var err error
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
	return answer.JSON(c.w, http.StatusOK, undo)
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
	err := c.front.cfg.Pool.State().CheckFormat(&event.ReadMarkersMoved{})
	for err == nil && len(all.Rooms)+len(all.Threads) > 0 {
		rooms, threads := min(len(all.Rooms), chatcmd.MaxReadMarkers), min(len(all.Threads), chatcmd.MaxReadMarkers)
		part := &chatcmd.MoveReadMarkers{Rooms: all.Rooms[:rooms], Threads: all.Threads[:threads], Back: all.Back}
		all.Rooms, all.Threads = all.Rooms[rooms:], all.Threads[threads:]
		_, err = c.do(part, event.CommandID{})
	}
	return err
}
