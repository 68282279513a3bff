package browser

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/projections/notices"
	"parley/webfront/browser/view"
	"parley/webfront/internal/hub"
)

// A reply has only the id of the message that it answers, and a room only the ids of its pins. Clients read those messages like any
// others, so that they follow corrections, removals and the reader's rights.

// ends returns the first and the newest version that are kept of a message, without reading them. newest is nil if users see none.
func (c *call) ends(room event.RoomID, id uint64) (first, newest *history.Message, err error) {
	is, err := c.one(room, id)
	if is == nil {
		return nil, nil, err
	}
	if first, newest = is, is; is.Replaces.Any() {
		first, err = c.one(room, is.Replaces.Original())
	}
	if is.Newest != 0 && err == nil {
		newest, err = c.one(room, is.Newest)
	}
	return cmp.Or(first, newest, is), newest, err
}

// answered returns the id of the first version of a message that a post answers. That may be in no history.
func (c *call) answered(room event.RoomID, id uint64) (uint64, error) {
	if id == 0 {
		return 0, nil
	}
	if r, _ := c.front.cfg.Pool.State().Room(room); id > r.LastMessage { // this node may be behind
		if err := c.learn(); err != nil {
			return 0, err
		}
	}
	m, err := c.one(room, id)
	if m == nil {
		return id, err
	}
	return cmp.Or(m.Replaces.Original(), id), nil
}

// some reads messages that need not follow each other, each with its newest version in the place of the first. Those that are not
// kept are missing.
func (c *call) some(room event.RoomID, ids []uint64) ([]view.Message, error) {
	firsts, wanted := map[uint64]*history.Message{}, []uint64{}
	for _, id := range ids {
		first, newest, err := c.ends(room, id)
		if err != nil {
			return nil, err
		}
		if newest != nil {
			firsts[newest.ID], wanted = first, append(wanted, newest.ID)
		}
	}
	list, err := c.gate().Some(c.r.Context(), room, wanted)
	if err != nil {
		return nil, err
	}
	st, out := c.front.cfg.Pool.State(), []view.Message{}
	for i := range list {
		switch m := &list[i]; {
		case m.Newest != 0:
			return nil, chat.Refuse(chat.CodeUnavailable, "a message was changed at the same time: try again")
		case m.Replaces.Any():
			out = append(out, c.front.edited(st, room, firsts[m.ID], m))
		default:
			out = append(out, c.front.kept(st, room, m))
		}
	}
	return out, c.annotate(room, out)
}

// readSome answers with the messages ids=ID,ID,… of a room, or with the message at=TIME.
func (c *call) readSome() error {
	room, err := c.room()
	if err != nil {
		return err
	}
	if at := c.r.URL.Query().Get("at"); at != "" {
		return c.readAt(room.ID, at)
	}
	var ids []uint64
	for text := range strings.SplitSeq(c.r.URL.Query().Get("ids"), ",") {
		id, err := messageID(text)
		if err != nil {
			return err
		}
		if ids = append(ids, id); len(ids) > chat.MaxHistory {
			return chat.Refuse(chat.CodeTooLarge, "a request can name %d messages", chat.MaxHistory)
		}
	}
	if slices.Max(ids) > room.LastMessage {
		if err := c.learn(); err != nil {
			return err
		}
	}
	list, err := c.some(room.ID, ids)
	if err != nil {
		return err
	}
	return answer.JSON(c.w, http.StatusOK, map[string][]view.Message{"messages": list})
}

// botPins answers with the ids of the pinned messages.
func (c *call) botPins() error {
	room, err := c.room()
	if err != nil {
		return err
	}
	st := c.front.cfg.Pool.State()
	pins := c.front.reader.RoomOf(st, &room, c.in.User).Pins
	return answer.JSON(c.w, http.StatusOK, map[string][]uint64{"pins": append([]uint64{}, pins...)})
}

// heardAct is a reaction or a pin, for a program that has asked for those.
type heardAct struct {
	Type    string       `json:"type"` // reacted or pinned
	Room    event.RoomID `json:"room"`
	Message uint64       `json:"message"`
	By      view.Person  `json:"by"`
	At      time.Time    `json:"at"`
	Emoji   string       `json:"emoji,omitempty"`
	Undone  bool         `json:"undone,omitempty"`
}

// actLines returns the lines of a program's stream for a notice that is no message.
func (c *call) actLines(n *hub.Notice) []byte {
	st := c.front.cfg.Pool.State()
	return n.Encoded(hub.Bot, func() (lines []byte) {
		switch news := n.News.(type) {
		case *hub.Reactions:
			for _, r := range news.All {
				by := view.ActorOf(st, r.By, r.At, r.Endpoint.IsBot())
				act := heardAct{"reacted", n.Room, r.MessageID, by, r.At.UTC(), r.Emoji, r.Undone}
				lines = append(lines, heardLine(act)...)
			}
		case *notices.Pinned:
			lines = heardLine(heardAct{Type: "pinned", Room: n.Room, Message: news.MessageID,
				By: view.ActorOf(st, news.By, n.At, news.Endpoint.IsBot()), At: n.At.UTC(), Undone: news.Undone})
		}
		return lines
	})
}
