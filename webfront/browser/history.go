package browser

import (
	"net/http"
	"strconv"

	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/browser/view"
)

// History is a part of a room's messages, oldest first.
type History struct {
	Messages []view.Message `json:"messages"`
	First    uint64         `json:"first"` // ids that were read, to go on before or after; 0: none
	Last     uint64         `json:"last"`
	ByTime   *ByTime        `json:"by_time,omitempty"` // only in a room with imported messages or gaps in its ids
}

// ByTime says where a part of the history stands if its ids do not tell.
type ByTime struct {
	Whole bool   `json:"whole"` // there is nothing older
	Reach uint64 `json:"reach"` // no message that was posted in this pool with an id up to this one comes after the part
}

const historyPage = 50

// readHistory returns messages of a room: the newest, those before one (before=ID), or those after one (after=ID), in the
// order of posting. A room with imported messages also has those around one (around=ID). With fold=true, replies
// that are shown only in their threads do not count, and may be missing. Each read is an event, so the log says who has
// seen what.
func (c *call) readHistory() error {
	room, err := c.room()
	if err != nil {
		return err
	}
	q := c.r.URL.Query()
	number := func(name string) (n uint64) {
		if v := q.Get(name); v != "" && err == nil {
			if n, err = strconv.ParseUint(v, 10, 63); err != nil {
				err = chat.Refuse(chat.CodeInvalid, "%s=%q is not a number", name, v)
			}
		}
		return n
	}
	before, after, around, limit := number("before"), number("after"), number("around"), number("limit")
	if err != nil {
		return err
	}
	if limit == 0 || limit > chat.MaxHistory {
		limit = historyPage
	}
	bounds := pageBounds{before: before, after: after, around: around, limit: int(limit)}
	hasFolded := len(room.Folded(0)) > 0 && c.front.cfg.Pool.State().ShowsHistory(room.ID)
	if hasFolded && q.Get("fold") == "true" && before != 1 {
		return c.readUnfolded(room.ID, bounds)
	}
	if t, ok := c.timelines(&room); ok {
		return c.readByTime(t, room.ID, bounds)
	}
	read := &chat.ReadHistory{Room: room.ID, Last: limit}
	switch {
	case before == 1:
		return answer.JSON(c.w, http.StatusOK, History{Messages: []view.Message{}})
	case before > 0:
		read.UpTo, read.From = before-1, max(before, limit+1)-limit
	case after > 0:
		read.From, read.UpTo = after+1, after+limit
	}
	h, list, err := c.history(read)
	if err != nil {
		return err
	}
	if h.Messages, err = c.inPlace(room.ID, list); err != nil {
		return err
	}
	return answer.JSON(c.w, http.StatusOK, h)
}

// timelines returns the source of the order of posting, if a room needs it.
func (c *call) timelines(r *chat.Room) (history.Timelines, bool) {
	t, ok := c.front.cfg.Pool.(history.Timelines)
	return t, ok && view.ByTime(c.front.cfg.Pool.State(), r)
}

// readByTime is readHistory for a room with imported messages or gaps in its ids.
func (c *call) readByTime(from history.Timelines, id event.RoomID, bounds pageBounds) error {
	st := c.front.cfg.Pool.State()
	room, _ := st.Room(id)
	t, err := from.Timeline(c.r.Context())
	if err != nil {
		return err
	}
	in, back, err := bounds.span(t, &room)
	if err != nil {
		return err
	}
	list, more, err := c.page(st, t, id, in, back, bounds.limit)
	if err != nil {
		return err
	}
	h := pageByTime(&room, list, bounds.before, in, back, more)
	if h.Messages, err = c.inPlace(id, list); err != nil {
		return err
	}
	return answer.JSON(c.w, http.StatusOK, h)
}

// pageByTime says where some messages of a span stand in the history. It leaves the field Messages empty.
func pageByTime(room *chat.Room, list []history.Message, before uint64, in history.Span, back, more bool) History {
	h := History{ByTime: &ByTime{Whole: back && !more || !back && in == history.During(0, 0)}}
	if back && before == 0 || !back && !more {
		h.ByTime.Reach = room.LastMessage
	}
	for i := range list {
		if list[i].Importer == "" {
			h.ByTime.Reach = max(h.ByTime.Reach, list[i].ID)
		}
	}
	if len(list) > 0 {
		h.First, h.Last = list[0].ID, list[len(list)-1].ID
	}
	return h
}

// page reads the first messages of a span, or with back the last ones, and reports whether it has more.
func (c *call) page(st *chat.State, t history.Timeline, room event.RoomID, in history.Span, back bool, limit int) (list []history.Message, more bool, err error) {
	plan, err := t.Plan(st, room, in, back, limit)
	if err != nil {
		return nil, false, err
	}
	for i := range plan.Reads {
		_, part, err := c.history(&plan.Reads[i])
		if err != nil {
			return nil, false, err
		}
		list = append(list, part...)
	}
	list, more = plan.Page(list)
	return list, more && st.ShowsHistory(room), nil
}

func (f *Front) kept(st *chat.State, room event.RoomID, m *history.Message) view.Message {
	out := view.Message{ID: m.ID, At: m.At.UTC(), By: view.SenderOf(st, m.By, m.At, m.Bot),
		Title: m.Title, Text: m.Text, Alert: m.Alert, Erased: m.Erased, ByAdmin: m.ByAdmin,
		Files: view.FilesOf(m.Links), Replaces: m.Replaces.Original(), Withdrawn: m.Replaces.Withdrawn,
		Traits: m.Traits, Spans: f.spansOf(st, room, m)}
	if m.Importer != "" {
		p := view.PersonOf(st, m.Importer)
		if st.IsGuestRoom(room) { // its guests do not know the administrators
			p = view.Person{Name: st.Domain()}
		}
		out.Importer = &p
	}
	return out
}
