package blocks

import (
	"slices"

	"parley/projections/chat"
	"parley/projections/history"
	"parley/sipfront/xccos"
)

// Past is added to the id of a message to mean the one that follows it in the direction of a question. An answer says so where to
// go on in a room with imported messages, whose ids are not in the order of posting. No message has such an id.
const Past = 1 << 62

// PagesByTime returns the parts of the answer for a room with imported messages. limited says that the client has asked for the last
// messages only, and is not told of older ones.
func PagesByTime(plan *history.Plan, uri string, back, reverse, limited bool) (pages []Page) {
	for i, r := range plan.Reads {
		pages = append(pages, Page{Read: r, URI: uri, Part: i, plan: plan, back: back, reverse: reverse, limited: limited})
	}
	return pages
}

// ByTime reports whether the page is one of PagesByTime.
func (p *Page) ByTime() bool { return p.plan != nil }

// AddByTime is Add for all parts of PagesByTime at once. read has their messages, also those that were replaced.
func (p *Page) AddByTime(room *xccos.ChanIB, st *chat.State, read []history.Message, budget *int) (next uint64) {
	_, more := p.plan.Page(nil)
	history.Sort(read)
	// The parts of a repeated command have the ranges of the first time, which a further part may overlap.
	page := slices.CompactFunc(read, func(a, b history.Message) bool { return a.ID == b.ID })
	if len(page) == 0 {
		room.Exceeded = p.Shortened
		return 0
	}
	current := history.Current(slices.Clone(page))
	shown := p.fit(st, current, budget)
	cut := len(shown) < len(current)
	if cut {
		page = shown
	}
	if room.Exceeded = cut || p.Shortened || more && !p.limited; room.Exceeded && len(page) > 0 {
		if next = Past + page[len(page)-1].ID; p.back {
			next = Past + page[0].ID
		}
	}
	if r, _ := st.Room(p.Read.Room); room.Exceeded && !p.limited {
		room.Total = r.MessageCount()
	}
	room.Posts = p.posts(st, shown)
	return next
}
