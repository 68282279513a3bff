package browser

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strconv"

	"parley/internal/front/admission"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/projections/notices"
	"parley/webfront/browser/view"
	"parley/webfront/internal/hub"
)

// Heard is a message of a room for a program.
type Heard struct {
	view.Message
	Room event.RoomID `json:"room"`
}

// botListen sends the messages after one (after=ID), or new ones, each as a line of JSON, until the program hangs up or
// can hear no more. The reason is in a trailer, because programs take each line for a message.
func (c *call) botListen() error {
	room, err := c.room()
	if err != nil {
		return err
	}
	last := room.LastMessage
	if after := c.r.URL.Query().Get("after"); after != "" {
		if last, err = strconv.ParseUint(after, 10, 63); err != nil {
			return chat.Refuse(chat.CodeInvalid, "after=%q is not the id of a message", after)
		}
	}
	acts := c.r.URL.Query().Has("with")
	if with := c.r.URL.Query().Get("with"); acts && with != "reactions" {
		return chat.Refuse(chat.CodeInvalid, "with=%.40q is not known; with=reactions adds reactions and pins", with)
	}
	l, _, err := c.listen([]event.RoomID{room.ID}, false)
	if err != nil {
		return err
	}
	defer c.front.hangUp(c.device, l)
	out := answer.NewStream(c.w)
	if t, ok := c.timelines(&room); ok {
		last, err = c.catchUpByTime(out, t, room.ID, last, last >= room.LastMessage || room.InGap(last))
	} else {
		last, err = c.catchUp(out, room.ID, last)
	}
	if err != nil {
		return out.End(err)
	}
	_ = out.Flush() // the stream notices if the program has gone
	s := c.newSender(l, nil, []byte("\n"), func(n *hub.Notice) []byte {
		p, ok := n.News.(*notices.Posted)
		if !ok && acts && n.Room == room.ID {
			return c.actLines(n)
		}
		if !ok || n.Room != room.ID || p.Message.MessageID <= last {
			return nil
		}
		return n.Encoded(hub.Bot, func() []byte {
			return heardLine(Heard{view.Posted(c.front.cfg.Pool.State(), p.Event, p.Message), n.Room})
		})
	})
	why := s.stream()
	c.w.Header().Set(http.TrailerPrefix+"Parley-End", string(why))
	return nil
}

func heardLine(m any) []byte {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(m) // plain fields
	return b.Bytes()
}

// addHeard sends the newest versions among some messages of the history.
func (c *call) addHeard(out *answer.Stream, room event.RoomID, list []history.Message) error {
	var shown []view.Message
	st := c.front.cfg.Pool.State()
	for _, m := range history.Current(list) {
		shown = append(shown, c.front.kept(st, room, &m))
	}
	err := c.annotate(room, shown)
	for i := 0; i < len(shown) && err == nil; i++ {
		err = out.Add(Heard{shown[i], room})
	}
	return err
}

// catchUp sends the messages after one that are kept, and returns the id of the last one.
func (c *call) catchUp(out *answer.Stream, room event.RoomID, last uint64) (uint64, error) {
	for {
		r, ok := c.front.cfg.Pool.State().Room(room)
		if !ok || last >= r.LastMessage {
			return last, nil
		}
		// The answer may have begun, so it is too late for a 503.
		if err := c.front.cfg.Admission.Wait(c.r.Context(), admission.Read, 1, admission.Forever); err != nil {
			return last, err
		}
		h, list, err := c.history(&chat.ReadHistory{Room: room, From: last + 1, UpTo: last + chat.MaxHistory, Last: chat.MaxHistory})
		if err != nil {
			return last, err
		}
		if err := c.addHeard(out, room, list); err != nil {
			return last, err
		}
		if h.Last == 0 { // the room keeps no history
			return r.LastMessage, nil
		}
		last = h.Last
	}
}

// catchUpByTime is catchUp for a room with imported messages or gaps in its ids. It sends the messages that were posted
// after the one with an id, so no history that was imported meanwhile. current says that the id was the room's highest
// when the program got it, so that the program lacks only higher ids.
func (c *call) catchUpByTime(out *answer.Stream, from history.Timelines, room event.RoomID, last uint64, current bool) (uint64, error) {
	var in history.Span
	for begun := false; ; begun = true {
		st := c.front.cfg.Pool.State()
		r, _ := st.Room(room)
		if current && !begun && last >= r.LastMessage {
			return last, nil
		}
		t, err := from.Timeline(c.r.Context())
		switch {
		case err != nil || begun:
		case current:
			in, err = t.Missed(&r, last)
		default:
			in, err = t.Beyond(&r, last, false)
		}
		if err == nil {
			err = c.front.cfg.Admission.Wait(c.r.Context(), admission.Read, 1, admission.Forever)
		}
		if err != nil {
			return last, err
		}
		list, more, err := c.page(st, t, room, in, false, chat.MaxHistory)
		if err != nil {
			return last, err
		}
		for i := range list {
			last, in.First = max(last, list[i].ID), list[i].Place().Next()
		}
		if err := c.addHeard(out, room, list); err != nil {
			return last, err
		}
		if !more {
			return max(last, r.LastMessage), nil
		}
	}
}
