package blocks

import (
	"math"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/sipfront/internal/display"
	"parley/sipfront/xccos"
)

// Page is what a client asked of a room's history: its end (cmd:bccontext), from one message on, forwards or backwards
// (cmd:bcbymsg), or a span of time (cmd:bcbydate).
//
// A reply holds at most as many messages as the rules allow (chat.MaxHistory) and as much text as fits an INFO. If there
// are more, the reply says so and names the message with which the next request must begin. So a client that has missed any
// number of messages can read all of them: it begins after the last message that it has, and repeats the request until a
// reply has no more. If it has joined the room before its last request, it gets newer messages live.
type Page struct {
	Read    chat.ReadHistory // the command
	URI     string           // of the room, as it was asked for: clients drop a reply that spells it in another way
	Site    Site
	Context *display.Context // of the messages; nil: only Site is known
	back    bool             // from the newest to the oldest, so that a limit leaves out the oldest
	reverse bool             // shown newest first
	first   uint64           // what was asked for: ids, for all but cmd:bccontext
	last    uint64
	Part    int    // of the answer for a room, from 0: a period can have several ranges of ids
	rest    uint64 // where the next part begins, if the answer does not have it; 0: there is none

	count  uint64 // how many ids were asked for; see Resolve
	oldest uint64 // cmd:bccontext has asked for no lower id

	plan    *history.Plan // see PagesByTime
	limited bool
	// Shortened says that a page by time has fewer messages than were asked for, because no more fit into the reply.
	Shortened bool

	// LiveAfter leaves out the posts after this offset, because the client has got them live. 0 leaves out none.
	LiveAfter event.Offset
}

// PageOf reads a client's request for the last messages of a room, or for those from a message on, which is included.
// limit is how many messages are returned if the client gives no number.
func PageOf(it *xccos.Item, room event.RoomID, limit uint64) Page {
	p := Page{Read: chat.ReadHistory{Room: room}, URI: it.Data.Chans[0].URI, back: true}
	q := it.Data.Context
	if q == nil {
		return p
	}
	p.reverse = q.ReturnNewest
	if it.ID == xccos.CmdBCContext {
		if q.Last != nil {
			p.Read.Last = uint64(q.Last.N)
		}
		return p
	}
	if q.NewestFirst {
		return p.among(q, 1, max(q.MsgID.ID, 1), limit)
	}
	return p.among(q, max(q.MsgID.ID, 1), math.MaxUint64, limit)
}

// PagesAmong reads a client's request for the messages in some ranges of ids. If the client gives no number, it gets as
// many as fit into an answer. The result has at least one page and at most the given number, in the order of the
// ranges.
func PagesAmong(q *xccos.BCQ, room event.RoomID, uri string, ranges []history.Range, most int) (pages []Page) {
	if len(ranges) == 0 {
		ranges = []history.Range{{First: 2, Last: 1}} // nothing is there: the rules know no message before the first
	}
	left := uint64(chat.MaxHistory)
	if q.Limit != nil && q.Limit.N > 0 {
		left = min(left, uint64(q.Limit.N))
	}
	for i, r := range ranges {
		if i > 0 && (left == 0 || i == most) {
			if pages[i-1].rest = r.First; q.NewestFirst {
				pages[i-1].rest = r.Last
			}
			break
		}
		part := *q
		if i > 0 {
			part.Limit = &xccos.Count{N: uint32(left)}
		}
		p := Page{Read: chat.ReadHistory{Room: room, Last: chat.MaxHistory}, URI: uri, reverse: q.ReturnNewest, Part: i}
		pages = append(pages, p.among(&part, r.First, r.Last, chat.MaxHistory))
		left -= min(left, r.Last-r.First+1)
	}
	return pages
}

func (p Page) among(q *xccos.BCQ, first, last, limit uint64) Page {
	p.first, p.last, p.back = first, last, q.NewestFirst
	if q.Limit != nil {
		p.Read.Last = uint64(q.Limit.N)
	}
	p.Read.From, p.Read.UpTo = first, last
	if p.back && first <= last {
		n := p.Read.Last
		if n == 0 {
			n = limit
		}
		n = min(n, chat.MaxHistory)
		p.Read.From = max(first, last-min(n, last)+1)
	}
	return p
}

// Add adds this part to the reply for a room: the messages with ids from first to last that are kept. Oldest first
// unless it was asked for otherwise: clients print in document order. next is the message with which the next request
// must begin, 0 if there are no more. budget is nil if the read is known to fit; any other limits the bytes.
func (p *Page) Add(room *xccos.ChanIB, st *chat.State, first, last uint64, messages []history.Message, budget *int) (next uint64) {
	shown := p.fit(st, messages, budget)
	switch left := len(messages) - len(shown); {
	case left > 0 && p.back:
		first = messages[left-1].ID + 1
	case left > 0:
		last = messages[len(shown)].ID - 1
	}
	next = last + 1
	if p.back {
		next = first - 1
	}
	r, ok := st.Room(p.Read.Room)
	if ok && p.first > 0 && first > 0 {
		end := min(p.last, r.LastMessage)
		room.Exceeded = next >= p.first && next <= end
		if room.Exceeded { // an upper bound: ids of messages that are not kept count too
			room.Total = end - p.first + 1
		}
	} else {
		// The recorded range tells whether it was narrowed, also if the command is repeated.
		narrowed := p.first == 0 && first > max(p.oldest, 1) && last-first+1 < p.count
		room.Exceeded = narrowed || len(shown) < len(messages)
	}
	if !room.Exceeded {
		next, room.Exceeded = p.rest, p.rest > 0
	}
	if room.Exceeded && (p.Part > 0 || p.rest > 0) {
		room.Total = r.LastMessage
	}
	if posts := p.posts(st, shown); p.back == p.reverse {
		room.Posts = append(room.Posts, posts...)
	} else {
		room.Posts = append(posts, room.Posts...)
	}
	return next
}

// posts returns messages in the order in which the client wants them.
func (p *Page) posts(st *chat.State, shown []history.Message) (posts []xccos.Post) {
	for i := range shown {
		m := &shown[i]
		wasLive := p.LiveAfter != 0 && m.Offset > p.LiveAfter && m.Importer == "" // imports are not sent live
		if m.Erased || wasLive {
			continue
		}
		posts = append(posts, p.post(st, m))
	}
	if p.reverse {
		slices.Reverse(posts)
	}
	return posts
}

// post returns a message of the page.
func (p *Page) post(st *chat.State, m *history.Message) xccos.Post {
	if p.Context == nil {
		return p.Site.Record(st, p.URI, p.Read.Room, m)
	}
	post := p.Context.Post(st, p.Read.Room, m)
	post.ChanURI = p.URI
	return post
}

// Record is a message of the history.
func (s Site) Record(st *chat.State, uri string, room event.RoomID, m *history.Message) xccos.Post {
	post := (&display.Context{Site: string(s)}).Post(st, room, m)
	post.ChanURI = uri
	return post
}

// Pages is the reply to a question for the history of rooms. next, the message with which the next request begins, is for
// one room only.
func Pages(rooms []xccos.ChanIB, next uint64) *xccos.Data {
	d := &xccos.Data{Chans: rooms, Count: new(xccos.Shown)}
	for i := range rooms {
		d.Count.N += uint64(len(rooms[i].Posts))
		d.Count.Over = d.Count.Over || rooms[i].Exceeded || rooms[i].Incomplete != ""
	}
	if len(rooms) == 1 && next > 0 {
		d.Context = &xccos.BCQ{MsgID: &xccos.MsgID{ID: next}}
	}
	return d
}

// fit leaves out what would make the answer too long, at the end that was asked for last.
func (p *Page) fit(st *chat.State, all []history.Message, budget *int) []history.Message {
	if budget == nil {
		return all
	}
	for n := range all {
		i := n
		if p.back {
			i = len(all) - 1 - n
		}
		if post := p.post(st, &all[i]); PostFits(&post, budget) {
			continue
		}
		if p.back {
			return all[i+1:]
		}
		return all[:i]
	}
	return all
}
