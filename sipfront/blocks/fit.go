package blocks

// This file narrows pages to what fits into a reply before their reads are recorded. So the audit log names no message
// that the reply omits.

import (
	"cmp"
	"slices"

	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
)

// What a reply needs besides the content of a message, in bytes.
const (
	perMessage   = 256 // author, time and room
	perReference = 512 // the mark of a reply or an edit, with its quote
	perFile      = 128 // size and link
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
		read.Counted = room.HasGaps() && st.Uses(event.Format03)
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

// Fit narrows a page that is ordered by ids to the messages that fit, and reports whether that is all of them.
func (p *Page) Fit(sizes []gate.Size, budget *int) bool {
	if p.back {
		slices.Reverse(sizes)
	}
	fitting := countFitting(sizes, budget)
	if fitting == len(sizes) {
		return true
	}
	omitted := sizes[fitting].ID
	if p.back {
		p.Read.From = omitted + 1
	} else {
		p.Read.UpTo = omitted - 1
	}
	if p.readsNothing() {
		p.ReadNothing()
		p.rest = omitted
	}
	return false
}

// FitByTime returns the part of a span whose messages fit, and whether that is all of them.
func FitByTime(in history.Span, back bool, sizes []gate.Size, budget *int) (part history.Span, all bool) {
	slices.SortFunc(sizes, func(a, b gate.Size) int { return a.Compare(b.Place) })
	if back {
		slices.Reverse(sizes)
	}
	fitting := countFitting(sizes, budget)
	switch {
	case fitting == len(sizes):
		return in, true
	case back:
		in.First = sizes[fitting].Next()
	default:
		in.Last = sizes[fitting].Previous()
	}
	return in, false
}

// countFitting returns how many of the first messages fit, and subtracts them from the budget.
func countFitting(sizes []gate.Size, budget *int) int {
	for i, size := range sizes {
		bytes := size.Bytes + perMessage + size.Files*perFile
		if size.Refers {
			bytes += perReference
		}
		if !spend(budget, bytes) {
			return i
		}
	}
	return len(sizes)
}

// spend subtracts the size of a message from the budget, if it fits. The first message always fits: otherwise nobody
// could ever read a message that is larger than the budget.
func spend(budget *int, bytes int) bool {
	if bytes > *budget && *budget < historyBytes {
		return false
	}
	*budget -= bytes
	return true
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
