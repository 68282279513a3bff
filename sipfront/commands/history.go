package commands

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"strings"

	"parley/internal/base/panics"
	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/sipfront/blocks"
	"parley/sipfront/xccos"
)

// maxRooms is the maximum number of rooms in one query for messages: each room needs a search or a scan.
const maxRooms = 100

// context returns the newest messages of a room, or the messages after a given one. It uses only the first of several
// rooms, because clients request the context of a single room.
func (d *Desk) context(k *Call) {
	room, refusal := d.roomOf(k.data().Chans[0].URI)
	if refusal != nil {
		k.fail(refusal)
		return
	}
	d.selectPages(k, []event.RoomID{room}, func(ctx context.Context, s *selection) error {
		limit := s.state.Limits().DefaultChatHistory
		if d.ordersByTime(room) {
			return d.byTime(ctx, k, s, room, history.During(0, 0), limit)
		}
		pages := []blocks.Page{blocks.PageOf(k.Item, room, limit)}
		if recent, narrows := k.recent(room, limit); narrows {
			r, _ := s.state.Room(room)
			pages = recent.Narrow(r, pages)
		}
		return s.addByID(ctx, pages)
	})
}

// recent calls Recent if the command is cmd:bccontext. limit is the number of messages if the client gives none.
func (k *Call) recent(room event.RoomID, limit uint64) (r blocks.Recent, narrows bool) {
	if k.Recent == nil || k.Item.ID != xccos.CmdBCContext {
		return blocks.Recent{}, false
	}
	if q := k.data().Context; q != nil && q.Last != nil && q.Last.N > 0 {
		limit = uint64(q.Last.N)
	}
	return k.Recent(room, limit)
}

// ordersByTime reports whether a room cannot be paged by its ids: it has imported messages, whose ids may not be in the
// order of posting, or its ids have gaps.
func (d *Desk) ordersByTime(room event.RoomID) bool {
	_, can := d.Pool.(history.Timelines)
	r, _ := d.Pool.State().Room(room)
	return can && (r.LastImported != 0 || r.HasGaps())
}

// byTime selects the pages of such a room. in are the dates of the query, and limit is how many messages it gets if it
// has no number.
//
// A client that catches up asks for the id after its last one. So going forwards from an id leaves out older history with higher ids.
func (d *Desk) byTime(ctx context.Context, k *Call, s *selection, id event.RoomID, in history.Span, limit uint64,
) error {
	st, q := s.state, cmp.Or(k.data().Context, new(xccos.BCQ))
	room, _ := st.Room(id)
	t, err := d.Pool.(history.Timelines).Timeline(ctx)
	last := k.Item.ID == xccos.CmdBCContext
	back, count := last || q.NewestFirst, q.Limit
	switch {
	case err != nil:
	case last:
		count = q.Last
	case q.MsgID == nil:
	case q.MsgID.ID > blocks.Past:
		in, err = t.Beyond(&room, q.MsgID.ID-blocks.Past, back)
	case !back:
		in, err = t.Missed(&room, max(q.MsgID.ID, 1)-1)
	default:
		if in = history.During(0, 0); q.MsgID.ID <= room.LastMessage {
			in.Last, err = t.Find(id, max(q.MsgID.ID, 1))
		}
	}
	if err != nil {
		return err
	}
	if count != nil && count.N > 0 {
		limit = uint64(count.N)
	}
	recent, narrows := k.recent(id, limit)
	if narrows {
		limit = recent.Count
	}
	return s.addByTime(ctx, in, func(in history.Span) ([]blocks.Page, error) {
		plan, err := t.Plan(st, id, in, back, int(min(limit, chat.MaxHistory)))
		if err != nil {
			return nil, err
		}
		pages := blocks.PagesByTime(plan, d.spelling(k, id), back, q.ReturnNewest, last)
		if narrows {
			pages = recent.Narrow(room, pages)
		}
		return pages, nil
	})
}

// roomsOf returns the rooms of a query for messages, without duplicates.
func (d *Desk) roomsOf(k *Call) ([]event.RoomID, *chat.Refusal) {
	var rooms []event.RoomID
	known := map[event.RoomID]bool{}
	for i := range k.data().Chans {
		room, refusal := d.roomOf(k.data().Chans[i].URI)
		if refusal != nil {
			return nil, refusal
		}
		if !known[room] {
			known[room] = true
			rooms = append(rooms, room)
		}
	}
	if len(rooms) > maxRooms {
		return nil, chat.Refuse(chat.CodeTooLarge, "the query has %d rooms; the maximum is %d", len(rooms), maxRooms)
	}
	return rooms, nil
}

// spelling returns the URI of a room as the client wrote it, because the client may not recognise another spelling.
func (d *Desk) spelling(k *Call, room event.RoomID) string {
	for i := range k.data().Chans {
		if id, refusal := d.roomOf(k.data().Chans[i].URI); refusal == nil && id == room {
			return k.data().Chans[i].URI
		}
	}
	return chat.RoomURI(d.Pool.State().Domain(), room)
}

// byWhat answers a query for messages by what it contains: words or authors, a first message, or dates. It is not
// certain which element names Microsoft's clients use in it, so it accepts several.
func (d *Desk) byWhat(k *Call) {
	q := k.data().Context
	switch {
	case q != nil && (q.Text != nil && strings.TrimSpace(q.Text.Words) != "" || len(q.Authors) > 0):
		d.searchMessages(k)
	case q != nil && q.MsgID != nil && k.Item.ID == xccos.CmdBCByMsg:
		d.context(k)
	default:
		d.byDate(k)
	}
}

// timesOf parses a range of time.
func timesOf(r *xccos.DateRange) (from, to event.Time, refusal *chat.Refusal) {
	if r == nil {
		return 0, 0, nil
	}
	read := func(text string) (t event.Time) {
		ok := true
		if text != "" {
			t, ok = xccos.ParseTime(text)
		}
		if !ok {
			refusal = chat.Refuse(chat.CodeInvalid, "a date is not an ISO 8601 time")
		}
		return t
	}
	from = read(r.From)
	to = read(r.To)
	return from, to, refusal // returned after both were read
}

// maxRanges is the maximum number of ranges of a room in one answer, because each is an event.
const maxRanges = 8

// byDate returns the messages that were posted in a range of time. It first finds the ranges of ids in the history;
// the log then fixes which of them are shown. If the query names a first message, dates are ignored.
func (d *Desk) byDate(k *Call) {
	rooms, refusal := d.roomsOf(k)
	q := k.data().Context
	if q == nil {
		q = new(xccos.BCQ)
	}
	from, to, bad := timesOf(q.Date)
	if refusal := cmp.Or(refusal, bad); refusal != nil {
		k.fail(refusal)
		return
	}
	d.selectPages(k, rooms, func(ctx context.Context, s *selection) error {
		for _, room := range rooms {
			if d.ordersByTime(room) {
				if err := d.byTime(ctx, k, s, room, history.During(from, to), chat.MaxHistory); err != nil {
					return err
				}
				continue
			}
			var ranges []history.Range
			var err error
			switch {
			case q.MsgID != nil && q.NewestFirst:
				ranges = []history.Range{{First: 1, Last: max(q.MsgID.ID, 1)}}
			case q.MsgID != nil:
				ranges = []history.Range{{First: max(q.MsgID.ID, 1), Last: math.MaxUint64}}
			case s.state.Rights(room, k.user()).ReadHistory: // the rules refuse the other rooms anyway
				ranges, err = d.Pool.Period(ctx, room, from, to, q.NewestFirst, maxRanges+1)
			}
			if err == nil {
				err = s.addByID(ctx, blocks.PagesAmong(q, room, d.spelling(k, room), ranges, maxRanges))
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// pages reads messages of rooms. Each read is an event, so the log fixes the range of messages, and auditors know
// what the user has seen. If a client repeats a read because it got no answer, the answer has the same messages even if
// there are new posts.
func (d *Desk) pages(k *Call, pages []blocks.Page, prefetch *gate.Prefetch) {
	for i := range pages {
		if p := &pages[i]; p.ByTime() && p.Part > 0 { // the first part shows the messages of all
			p.Context = pages[i-p.Part].Context
		} else {
			p.Context = d.newContext()
		}
	}
	var (
		mu      panics.PlainMutex
		left    = len(pages)
		reads   = make([]gate.Read, len(pages))
		at      event.Offset
		refusal *chat.Refusal
	)
	for i := range pages {
		room := pages[i].Read.Room
		if pages[i].Part > 0 { // another command, which needs its own identity
			room += event.RoomID(fmt.Sprintf(" part %d", pages[i].Part))
		}
		gate.For(d.Pool, k.origin(room)).Read(&pages[i].Read, func(r gate.Read, err error) {
			mu.Lock()
			defer mu.Unlock()
			if reads[i] = r; err != nil && refusal == nil {
				refusal = chat.AsRefusal(err)
			}
			at = max(at, r.Offset)
			if left--; left > 0 {
				return
			}
			if refusal != nil {
				k.fail(refusal)
				return
			}
			k.After(at, func() { d.load(k, at, pages, reads, prefetch) }) // by then this node has the messages
		})
	}
}

// load reads the messages that were decided to be shown.
func (d *Desk) load(k *Call, at event.Offset, pages []blocks.Page, reads []gate.Read, prefetch *gate.Prefetch) {
	d.read(k, func(ctx context.Context) {
		messages := make([][]history.Message, len(pages))
		for i := range pages {
			list, err := prefetch.Messages(ctx, &reads[i])
			if err == nil {
				err = d.addContext(ctx, pages[i].Context, pages[i].Read.Room, &reads[i], list)
			}
			if err != nil {
				d.broken(k, "history", err)
				return
			}
			if p := &pages[i]; p.ByTime() { // the first part has the messages of all
				messages[i-p.Part] = append(messages[i-p.Part], list...)
			} else {
				messages[i] = history.Current(list)
			}
		}
		k.Reply(at, func(st *chat.State) (*xccos.Data, *chat.Refusal) {
			for i := range pages {
				if refusal := gate.May(st, pages[i].Read.Room, k.user()); refusal != nil {
					return nil, refusal
				}
			}
			if k.LiveAfter != nil && k.Item.ID == xccos.CmdBCContext {
				pages[0].LiveAfter = k.LiveAfter(pages[0].Read.Room) // the first part shows the messages of all
			}
			var rooms []xccos.ChanIB
			var next uint64
			for i := range pages {
				p := &pages[i]
				if p.Part == 0 {
					rooms = append(rooms, xccos.ChanIB{URI: p.URI})
				} else if next > 0 || p.ByTime() {
					continue // the answer is full, or has this part
				}
				if room := &rooms[len(rooms)-1]; p.ByTime() {
					next = p.AddByTime(room, st, messages[i], nil)
				} else {
					next = p.Add(room, st, reads[i].First, reads[i].Last, messages[i], nil)
				}
			}
			return blocks.Pages(rooms, next), nil
		})
	})
}
