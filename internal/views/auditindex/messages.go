package auditindex

import (
	"context"
	"iter"

	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"parley/log/event"
	"parley/projections/chat"
)

// Log is a Source that knows the times of its events.
type Log interface {
	Source
	// At returns the last offset whose time is not later than t, 0 if there is none.
	At(t event.Time) (event.Offset, error)
}

// IDs has ids of messages by room. nil has all.
type IDs map[event.RoomID]*roaring64.Bitmap

// logCost is about how many messages the history reads in the time that the log takes for a single one.
const logCost = 8

// Messages returns the candidates for the authors and the period of a query, among the messages that a state has in some rooms,
// or in all if none is given. It returns nil if it is cheaper to read the rooms' history.
func (x *Index) Messages(ctx context.Context, log Log, s *chat.State, rooms []event.RoomID, q event.Query) (IDs, error) {
	if len(q.Authors) == 0 && q.From == 0 && q.To == 0 {
		return nil, nil
	}
	before, last, err := event.Offset(0), s.Offset(), error(nil)
	if q.From != 0 {
		if before, err = log.At(q.From - 1); err != nil {
			return nil, err
		}
	}
	if q.To != 0 {
		if last, err = log.At(q.To); err != nil {
			return nil, err
		}
	}
	authors := s.People().Find(q.Authors...)
	people, in := People(authors.Addresses()...), Rooms(rooms...)
	found := x.Find(before+1, min(last, s.Offset()), All{people, in, Kinds(event.KindPosted)})
	found.Add(x.Find(1, s.Offset(), All{Dated(q.From, q.To), people, in}))
	if q.From != 0 { // their own times can be in the period, although the log finds them before it
		misdated, err := x.Misdated(log, min(before, s.Offset()), All{people, in, Kinds(event.KindPosted)})
		if err != nil {
			return nil, err
		}
		found.Add(misdated)
	}
	if found.Len()*logCost > count(s, rooms) {
		return nil, nil
	}
	out := IDs{}
	return out, found.Skim(ctx, log, func(e *event.Envelope) error {
		m, ok := event.MessageOf(e)
		late := m.Importer != "" && q.To != 0 && m.At > q.To // the log has found the posted ones by their time
		if !ok || q.From != 0 && m.At < q.From || late || !authors.Allows(m.By, m.At) {
			return nil
		}
		if out[e.Room] == nil {
			out[e.Room] = roaring64.New()
		}
		out[e.Room].Add(m.ID)
		return nil
	})
}

// Misdated returns the candidates for a question among the events up to last that a clock has dated beyond its
// correction.
func (x *Index) Misdated(src Log, last event.Offset, question All) (Candidates, error) {
	found := Range(1, 0)
	for _, c := range event.CorrectionsOf(src) {
		before, err := src.At(c.At - 1)
		if err != nil {
			return found, err
		}
		found.Add(x.Find(before+1, min(c.Offset-1, last), question))
	}
	return found, nil
}

// count returns how many messages were posted in some rooms, or in all.
func count(s *chat.State, rooms []event.RoomID) (n uint64) {
	for _, id := range rooms {
		r, _ := s.Room(id)
		n += r.MessageCount()
	}
	if len(rooms) == 0 {
		for r := range s.Rooms() {
			n += r.MessageCount()
		}
	}
	return n
}

// Ranges returns ranges of ids that have all candidates of a room, in order, both ends included.
func (ids IDs) Ranges(room *chat.Room) iter.Seq2[uint64, uint64] {
	return func(yield func(first, last uint64) bool) {
		if ids == nil {
			yield(1, room.LastMessage)
		}
		if ids[room.ID] == nil {
			return
		}
		for it := ids[room.ID].Iterator(); it.HasNext(); {
			first := it.Next()
			last := first
			for it.HasNext() && it.PeekNext() <= last+maxGap+1 {
				last = it.Next()
			}
			if !yield(first, last) {
				return
			}
		}
	}
}
