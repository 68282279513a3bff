package blocks

// This file narrows pages to what fits into a reply before their reads are recorded. So the audit log names no message
// that the reply omits.

import (
	"cmp"
	"slices"

	"parley/projections/chat"
	"parley/projections/history"
)

// Resolve replaces the request by the ids that the rules would choose in this state. Later posts are not read, because
// their sizes are unknown.
func (p *Page) Resolve(st *chat.State) {
	read := &p.Read
	room, _ := st.Room(read.Room)
	p.count = min(cmp.Or(read.Last, st.Limits().DefaultChatHistory), chat.MaxHistory)
	switch {
	case read.UpTo == 0:
		read.From, read.UpTo = chat.FirstOfNewest(&room, p.count), room.LastMessage
		read.Counted = room.HasGaps()
	case !read.Counted && read.From <= read.UpTo:
		read.UpTo = read.From + min(read.UpTo-read.From, p.count-1)
	}
	read.UpTo, p.last = min(read.UpTo, room.LastMessage), min(p.last, room.LastMessage)
	if p.readsNothing() {
		p.ReadNothing()
	}
}

// ReadNothing empties the page. The rules still check the right.
func (p *Page) ReadNothing() { p.Read.From, p.Read.UpTo = 2, 1 }

func (p *Page) readsNothing() bool { return p.Read.From > p.Read.UpTo }

// Order compares messages in the order in which they get room in the reply.
func (p *Page) Order(a, b history.Place) int {
	if p.back {
		a, b = b, a
	}
	if p.ByTime() {
		return a.Compare(b)
	}
	return cmp.Compare(a.ID, b.ID)
}

// EndBefore narrows a page that is ordered by ids to the messages before one, in the page's Order.
func (p *Page) EndBefore(omitted uint64) {
	if p.back {
		p.Read.From = omitted + 1
	} else {
		p.Read.UpTo = omitted - 1
	}
	if p.readsNothing() {
		p.ReadNothing()
		p.rest = omitted
	}
}

// Omit empties a page for which the reply has no room. It reports whether the page had any ids; then the reply says
// that there is more.
func (p *Page) Omit() bool {
	switch {
	case p.readsNothing():
		return false
	case p.ByTime():
		p.ReadNothing()
		p.Shortened = true
	case p.back:
		p.EndBefore(p.Read.UpTo)
	default:
		p.EndBefore(p.Read.From)
	}
	return true
}

// SpanBefore is EndBefore for a page by time. It returns the span that must be planned instead.
func (p *Page) SpanBefore(in history.Span, omitted history.Place) history.Span {
	if p.back {
		in.First = omitted.Next()
	} else {
		in.Last = omitted.Previous()
	}
	return in
}

// WithoutEmpty drops the parts of a room's answer that read nothing. One stays, so that the rules check the right.
func WithoutEmpty(pages []Page) []Page {
	nothing := pages[0]
	nothing.ReadNothing()
	pages = slices.DeleteFunc(pages, func(p Page) bool { return p.readsNothing() })
	if len(pages) == 0 {
		return []Page{nothing}
	}
	for i := range pages {
		pages[i].Part = i
	}
	return pages
}
