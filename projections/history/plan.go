package history

import (
	"math"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
)

// maxReads is the maximum number of ranges of ids in a plan, because each is an event. A page that needs more is shorter.
const maxReads = 16

// Plan says how a user gets a page of a room in the order of posting. The log records reads by ranges of ids, so a page that imports
// have put together takes several.
type Plan struct {
	Reads []chat.ReadHistory // at least one, so that the rules check the right

	in   Span
	back bool
	n    int
	more bool
}

// Plan plans a page with the first n messages of a span, or with back the last n. The timeline must have the messages of the state.
func (t Timeline) Plan(s *chat.State, room event.RoomID, in Span, back bool, n int) (*Plan, error) {
	p := &Plan{in: in, back: back, n: max(1, min(n, chat.MaxHistory))}
	places, err := t.Places(room, in, back, p.n+1)
	if err != nil {
		return nil, err
	}
	var ranges []Range
	for ; ; p.n /= 2 {
		if p.more = len(places) > p.n; p.more {
			if edge := places[p.n-1]; back {
				p.in.First = edge
			} else {
				p.in.Last = edge
			}
		}
		if ranges, err = t.Ranges(room, places[:min(p.n, len(places))], math.MaxUint64); err != nil {
			return nil, err
		}
		if len(ranges) <= maxReads {
			break
		}
	}
	r, _ := s.Room(room)
	tail := r.LastMessage
	for _, x := range ranges {
		read := chat.ReadHistory{Room: room, From: x.First, UpTo: x.Last, Last: uint64(p.n), Counted: true}
		p.Reads = append(p.Reads, read)
		tail = max(tail, x.Last)
	}
	// The leader may know newer posts than this node. A page at the end has them, or a client that has just joined would miss them.
	end := max(tail, s.IDFloor()) + chat.MaxHistory
	switch last := len(p.Reads) - 1; {
	case p.in.Last.At != math.MaxInt64 && last < 0:
		p.Reads = []chat.ReadHistory{{Room: room, From: 2, UpTo: 1}} // nothing
	case p.in.Last.At != math.MaxInt64:
	case last >= 0 && p.Reads[last].UpTo == tail:
		p.Reads[last].UpTo = end
	default:
		newer := chat.ReadHistory{Room: room, From: end - chat.MaxHistory + 1, UpTo: end, Last: chat.MaxHistory}
		p.Reads = append(p.Reads, newer)
	}
	return p, nil
}

// Page returns the page from the messages of all reads, oldest first, and whether the span has more.
func (p *Plan) Page(read []Message) (page []Message, more bool) {
	page = slices.DeleteFunc(read, func(m Message) bool { return !p.in.Has(m.Place()) })
	Sort(page)
	over := max(len(page)-p.n, 0)
	if p.back {
		return page[over:], p.more || over > 0
	}
	return page[:len(page)-over], p.more || over > 0
}
