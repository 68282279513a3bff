package browser

import (
	"net/http"
	"time"

	"parley/internal/front/access/gate"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/browser/view"
)

// lastYear is the last year that an event.Time can hold.
const lastYear = 2261

// readAt answers with the first message of a room from a time on, or with the last one if all are older.
func (c *call) readAt(room event.RoomID, text string) error {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil || at.Year() > lastYear {
		return chat.Refuse(chat.CodeInvalid, "at=%q is not a time such as 2024-12-31T00:00:00Z", text)
	}
	if refusal := gate.May(c.front.cfg.Pool.State(), room, c.ticket.User); refusal != nil {
		return refusal
	}
	var from event.Time
	if at.Unix() > 0 {
		from = event.Time(at.UnixNano())
	}
	id, err := c.firstOriginal(room, history.During(from, 0), false)
	if id == 0 && err == nil {
		id, err = c.firstOriginal(room, history.During(0, from), true)
	}
	list := []view.Message{}
	if id != 0 {
		list, err = c.some(room, []uint64{id})
	}
	if err != nil {
		return err
	}
	return answer.JSON(c.w, http.StatusOK, map[string][]view.Message{"messages": list})
}

// firstOriginal returns the id of the first message in a span, or with back that of the last; 0 if there is none. It
// skips corrections, which users see in the place of an earlier message.
func (c *call) firstOriginal(room event.RoomID, in history.Span, back bool) (uint64, error) {
	source, ok := c.front.cfg.Pool.(history.Timelines)
	if !ok {
		return 0, chat.Refuse(chat.CodeUnavailable, "this node cannot find messages by their time")
	}
	timeline, err := source.Timeline(c.r.Context())
	if err != nil {
		return 0, err
	}
	for {
		places, err := timeline.Places(room, in, back, 1)
		if err != nil || len(places) == 0 {
			return 0, err
		}
		first, newest, err := c.ends(room, places[0].ID)
		if err != nil {
			return 0, err
		}
		if newest != nil && first.ID == places[0].ID {
			return first.ID, nil
		}
		if back {
			in.Last = places[0].Previous()
		} else {
			in.First = places[0].Next()
		}
	}
}
