package browser

import (
	"net/http"

	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
)

// Follow is the body of a request to follow a room, or to stop that.
type Follow struct {
	Follow bool `json:"follow"`
}

func (c *call) follow() error {
	var in Follow
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	change := &chat.ChangeMark{Change: chat.MarkUnfollow}
	if in.Follow {
		change.Change = chat.MarkFollow
	}
	if err := c.changeMark(change); err != nil {
		return err
	}
	return c.showRoom(change.Room)
}

// Read is the body of a request to mark messages as read.
type Read struct {
	ID      uint64   `json:"id"`                // of the last message that the user has read
	Skipped []uint64 `json:"skipped,omitempty"` // as in Room
	Visit   bool     `json:"visit,omitempty"`   // the user does not join the room by it
	Seen    []uint64 `json:"seen,omitempty"`    // ids after ID that were in view; they are added to those of Room

	// UnshownFrom is the first id that the client may not have shown. From there on, urgent matches stay new unless
	// they are in Seen. A client sends it while it does not know all urgent matches.
	UnshownFrom uint64 `json:"unshown_from,omitempty"`
}

func (c *call) markRead() error {
	var in Read
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	if in.UnshownFrom > 0 {
		if err := c.keepUnshownUrgent(&in); err != nil {
			return err
		}
	}
	change := &chat.ChangeMark{Change: chat.MarkRead, Read: in.ID, Skipped: in.Skipped, Seen: in.Seen}
	if in.Visit {
		change.Change = chat.MarkVisit
	}
	if err := c.changeMark(change); err != nil {
		return err
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}

// setMark changes what a room is to the user, and answers with the room.
func (c *call) setMark() error {
	var in struct {
		Joined     *bool         `json:"joined"`
		Favourite  *bool         `json:"favourite"` // a favourite is joined and followed
		Skipped    []uint64      `json:"skipped"`   // when the user joins: the mentions that were not in view
		Notify     *event.Notify `json:"notify"`
		UnreadFrom uint64        `json:"unread_from"` // id of a message
	}
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	room, err := c.room()
	if err != nil {
		return err
	}
	change := func(what chat.MarkChange, m chat.ChangeMark) {
		if m.Room, m.Change = room.ID, what; err == nil {
			err = c.mark(&m)
		}
	}
	switch rights := c.front.cfg.Pool.State().Rights(room.ID, c.ticket.User); {
	case in.Joined != nil && !*in.Joined:
		change(chat.MarkLeave, chat.ChangeMark{})
	case !rights.Join && !rights.Manager:
		return chat.Refuse(chat.CodeForbidden, "only members can join this room; one of its managers can add you")
	case in.Joined != nil || in.Favourite != nil:
		change(chat.MarkJoin, chat.ChangeMark{Skipped: in.Skipped})
	}
	if in.Favourite != nil && *in.Favourite {
		change(chat.MarkFollow, chat.ChangeMark{})
	} else if in.Favourite != nil {
		change(chat.MarkUnfollow, chat.ChangeMark{})
	}
	if in.Notify != nil {
		change(chat.MarkNotify, chat.ChangeMark{Notify: *in.Notify})
	}
	if in.UnreadFrom > 0 {
		change(chat.MarkUnread, chat.ChangeMark{Read: in.UnreadFrom - 1})
	}
	if err != nil {
		return err
	}
	return c.showRoom(room.ID)
}

// changeMark makes a change in the room of the request's path.
func (c *call) changeMark(change *chat.ChangeMark) error {
	room, err := c.room()
	if err != nil {
		return err
	}
	change.Room = room.ID
	return c.mark(change)
}

func (c *call) mark(change *chat.ChangeMark) error {
	_, err := c.do(change, event.CommandID{})
	return err
}
