package browser

import (
	"cmp"
	"crypto/rand"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"time"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/browser/view"
)

// annotate gives messages that the user has read their reactions, pins and threads.
// A correction gets those of its first version.
func (c *call) annotate(room event.RoomID, list []view.Message) error {
	ids := make([]uint64, len(list))
	for i := range list {
		ids[i] = cmp.Or(list[i].Replaces, list[i].ID)
	}
	all, err := c.front.reader.ReactionsTo(c.r.Context(), room, ids, c.in.User)
	st, expiredUpTo := c.front.cfg.Pool.State(), gate.ExpiredUpTo(c.front.cfg.Pool, room)
	for i := range list {
		if m := &list[i]; !m.Hidden && !m.Withdrawn {
			m.Reactions, m.Pinned = all[ids[i]], gate.IsPinned(st, room, ids[i], expiredUpTo)
			view.SetMyGroups(st, m, c.in.User)
		}
	}
	return errors.Join(err, c.addThreads(room, list, ids))
}

// react adds the emoji of the path to the message of the path, or with DELETE takes it back.
func (c *call) react() error {
	emoji, undo := c.r.PathValue("emoji"), c.r.Method == http.MethodDelete
	return c.annotating(func(room event.RoomID, to chat.Target) (chat.Command, error) {
		t, err := c.front.reader.Timeline(c.r.Context())
		if err != nil {
			return nil, err
		}
		sums, err := t.Reactions(room, to.MessageID, to.MessageID)
		if err != nil {
			return nil, err
		}
		own, err := t.ReactorsAs(c.front.cfg.Pool.State(), room, to.MessageID, c.in.User)
		sum, cmd := sums[to.MessageID], &chat.React{Room: room, To: to, Emoji: emoji, Undo: undo}
		at := sum.Find(emoji)
		for i, n := range sum.Counts {
			if cmd.Total += n.People; i != at {
				cmd.Others++
			}
		}
		i := slices.IndexFunc(own, func(x history.Reactor) bool { return at >= 0 && sum.Find(x.Emoji) == at })
		switch {
		case to.MessageID == 0 || !chat.IsEmoji(emoji): // the rules say why not
		case i >= 0 != undo:
			return nil, err
		case undo:
			cmd.Under, cmd.At, cmd.Ordinal = own[i].By, own[i].At, own[i].Ordinal
		case err == nil:
			cmd.Ordinal, err = t.NextOrdinal(c.front.cfg.Pool.State(), room, to.MessageID, c.in.User, emoji)
		}
		return cmd, err
	})
}

// pin pins the message of the path, or with DELETE unpins it.
func (c *call) pin() error {
	return c.annotating(func(room event.RoomID, to chat.Target) (chat.Command, error) {
		return &chat.SetPin{Room: room, To: to, Undo: c.r.Method == http.MethodDelete}, nil
	})
}

// annotating gives a command for the message of the path, which may be named by any of its versions. A nil command means that all
// is as it should be, so these requests can be repeated without a key.
func (c *call) annotating(command func(event.RoomID, chat.Target) (chat.Command, error)) error {
	room, err := c.room()
	if err != nil {
		return err
	}
	id, err := messageID(c.r.PathValue("message"))
	if err == nil {
		err = c.attendRoom(room.ID)
	}
	for begun, learnt := time.Now(), false; err == nil; learnt = true {
		var to chat.Target
		var cmd chat.Command
		if to, err = c.target(room.ID, id); err == nil {
			cmd, err = command(room.ID, to)
		}
		switch {
		case err != nil:
			return err
		case !learnt && (cmd == nil || to.MessageID == 0): // this node may be behind
			err = c.learn()
			continue
		case cmd != nil:
			_, err = c.do(cmd, chat.HashID(rand.Text())) // with an id it can use a session on another node
		}
		if err == nil {
			c.w.WriteHeader(http.StatusNoContent)
			return nil
		}
		if errors.Is(err, chat.ErrUnavailable) && time.Since(begun) < replaceWithin { // messages were changed meanwhile
			err = c.learn()
		}
	}
	return err
}

func messageID(text string) (uint64, error) {
	id, err := strconv.ParseUint(text, 10, 63)
	if err != nil {
		return 0, chat.Refuse(chat.CodeInvalid, "%.40q is not the id of a message", text)
	}
	return id, nil
}

// target returns a message for the rules of reactions and pins.
func (c *call) target(room event.RoomID, id uint64) (chat.Target, error) {
	to := chat.Target{Seen: c.front.cfg.Pool.State().Offset()} // the history is not behind it
	first, newest, err := c.ends(room, id)
	if newest != nil && !first.Replaces.Any() && !newest.Replaces.Withdrawn && !newest.ByAdmin && !newest.Erased {
		to.Subject = event.Subject{MessageID: first.ID, MessageOffset: first.Offset, PostedAt: first.At}
	}
	return to, err
}
