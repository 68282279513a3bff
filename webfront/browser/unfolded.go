package browser

import (
	"math"
	"net/http"
	"slices"

	"parley/internal/front/answer"
	"parley/internal/views/threads"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/browser/view"
)

// This file reads a page of a room without counting its folded replies, so that a long thread does not fill the page.

const (
	// longestReadThread is the most folded replies between two messages of a page that are read with them. Each range
	// of ids that is read is an event.
	longestReadThread = 30
	maxRangesOfPage   = 16 // and so events for one page
	placesAtOnce      = 500
)

// pageBounds are the parameters of a request for history.
type pageBounds struct {
	before, after, around uint64
	limit                 int
}

// span returns the part of the order of posting in which a page lies. back says that the page is at its end.
func (b pageBounds) span(t history.Timeline, room *chat.Room) (in history.Span, back bool, err error) {
	back = b.before != 0 || b.after == 0 && (b.around == 0 || b.around > room.LastMessage)
	switch {
	case back:
		in, err = t.Beyond(room, b.before, true)
	case b.after != 0:
		in, err = t.Beyond(room, b.after, false)
	default:
		in, err = t.Around(room, b.around, b.limit/2)
	}
	return in, back, err
}

// unfoldedPage is the plan for a page.
type unfoldedPage struct {
	places []history.Place // to read
	edge   uint64          // id of the last message that was looked at
	more   bool            // the span has further messages
}

// planUnfolded walks through a span until it has passed limit messages that the room shows, or the page is full.
func planUnfolded(
	t history.Timeline, index *threads.Index, room *chat.Room, in history.Span, back bool, limit int,
) (page unfoldedPage, err error) {
	var thread []history.Place // the folded replies since the last message that the room shows
	ranges := 1
	for shown, chunk := 0, limit+1; ; chunk = placesAtOnce {
		places, err := t.Places(room.ID, in, back, chunk)
		if err != nil || len(places) == 0 {
			return page, err
		}
		ids := make([]uint64, len(places))
		for i, place := range places {
			ids[i] = place.ID
		}
		folded, err := index.Folded(room.ID, ids)
		if err != nil {
			return page, err
		}
		for _, place := range places {
			skipsThread := len(thread) > longestReadThread
			isFull := skipsThread && ranges == maxRangesOfPage || len(page.places)+longestReadThread >= chat.MaxHistory
			switch {
			case place.ID > room.LastMessage: // the history is ahead of the state
			case folded[place.ID]:
				thread, page.edge = append(thread, place), place.ID
			case shown == limit || isFull:
				page.more = true
				return page, nil
			default:
				if shown > 0 && skipsThread {
					ranges++
				} else if shown > 0 {
					page.places = append(page.places, thread...)
				}
				page.places, page.edge = append(page.places, place), place.ID
				thread = thread[:0]
				shown++
			}
		}
		if last := places[len(places)-1]; back {
			in.Last = last.Previous()
		} else {
			in.First = last.Next()
		}
	}
}

// readUnfolded is readHistory for a room with folded replies. The page may contain some of them.
func (c *call) readUnfolded(id event.RoomID, bounds pageBounds) error {
	if err := c.learn(); err != nil { // a page at the end must have all that was posted before the client joined
		return err
	}
	st := c.front.cfg.Pool.State()
	room, _ := st.Room(id)
	index := c.front.reader.ThreadIndex(c.r.Context())
	if index == nil {
		return errNoThreads()
	}
	t, err := c.front.reader.Timeline(c.r.Context())
	if err != nil {
		return err
	}
	in, back, err := bounds.span(t, &room)
	if err != nil {
		return err
	}
	page, err := planUnfolded(t, index, &room, in, back, bounds.limit)
	if err != nil {
		return err
	}
	list, err := c.readPlaces(t, id, page.places)
	if err != nil {
		return err
	}
	h := page.coverage(&room, bounds, back)
	if view.ByTime(st, &room) {
		h = pageByTime(&room, list, bounds.before, in, back, page.more)
	}
	if h.Messages, err = c.inPlace(id, list); err != nil {
		return err
	}
	return answer.JSON(c.w, http.StatusOK, h)
}

// coverage returns which ids a page stands for, in a room whose ids are in the order of posting.
func (p *unfoldedPage) coverage(room *chat.Room, bounds pageBounds, back bool) History {
	h := History{First: bounds.after + 1, Last: room.LastMessage}
	if bounds.before != 0 {
		h.First, h.Last = 1, min(bounds.before-1, room.LastMessage)
	}
	switch {
	case p.more && back:
		h.First = p.edge
	case p.more:
		h.Last = p.edge
	}
	return h
}

// readPlaces reads the messages at some places, in the order of posting.
func (c *call) readPlaces(t history.Timeline, room event.RoomID, places []history.Place) ([]history.Message, error) {
	var list []history.Message
	if len(places) == 0 { // the rules still check the right
		_, _, err := c.history(&chat.ReadHistory{Room: room, From: 2, UpTo: 1})
		return nil, err
	}
	ranges, err := t.Ranges(room, places, math.MaxUint64)
	for i := 0; i < len(ranges) && err == nil; i++ {
		read := &chat.ReadHistory{Room: room, From: ranges[i].First, UpTo: ranges[i].Last, Counted: true}
		read.Last = uint64(min(len(places), chat.MaxHistory))
		var part []history.Message
		_, part, err = c.history(read)
		list = slices.Concat(list, part)
	}
	history.Sort(list)
	return list, err
}
