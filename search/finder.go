package search

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"sort"

	"github.com/RoaringBitmap/roaring/v2"

	"parley/log/event"
	"parley/projections"
)

// finder is one search. Posted messages are in the order of time in the log, so it goes through their blocks, and puts the
// imported ones between them, era by era. It stops when the page is full, so it never looks at most segments.
type finder struct {
	Result
	q           *MessageQuery
	which       *selection
	visible     func(event.RoomID) bool
	first, last event.Offset // the posted messages of the page are between them
	passed      *moment      // the page begins after it; nil: at the newest or the oldest message
	limit       int
	of          map[*segment]*candidates
	corrections []event.Correction // of the clock

	within func(event.RoomID, event.Offset) bool // nil: all messages

	eras     []place     // still to be read, in order
	imported []candidate // of the last era that was read, in order
}

// moment is the place of a message in the order of posting.
type moment struct {
	at     event.Time
	offset event.Offset
}

func (m moment) compare(o moment) int {
	return cmp.Or(cmp.Compare(m.at, o.at), cmp.Compare(m.offset, o.offset))
}

// order compares as the hits are ordered.
func (f *finder) order(a, b moment) int {
	if f.q.Oldest {
		return a.compare(b)
	}
	return b.compare(a)
}

// posted returns the moment of an event of the log. Unlike their times, these moments rise with the offset.
func (f *finder) posted(at event.Time, o event.Offset) moment {
	return moment{event.NotAfterCorrections(o, at, f.corrections), o}
}

// begin finds where the page begins.
func (f *finder) begin(src projections.Source) (err error) {
	f.corrections = event.CorrectionsOf(src)
	f.first = f.q.PostedAfter + 1
	from := f.q.Before
	if f.q.Oldest {
		from = f.q.After
	}
	if from == 0 {
		return nil
	}
	read := func(o event.Offset) event.Envelope {
		run, failed := src.Read(o, 1)
		if err = cmp.Or(err, failed); len(run) == 0 {
			return event.Envelope{At: math.MaxInt64}
		}
		return run[0]
	}
	e := read(from)
	f.passed = new(f.posted(e.At, from))
	before, after := from-1, from+1
	if m, ok := e.Event.(*event.MessageImported); ok {
		f.passed.at = m.PostedAt
		before = event.Offset(sort.Search(int(from)-1, func(i int) bool {
			o := event.Offset(i + 1)
			return f.posted(read(o).At, o).at > m.PostedAt
		}))
		after = before + 1
	}
	if f.q.Oldest {
		f.first = max(f.first, after)
	} else {
		f.last = before
	}
	return err
}

func (f *finder) candidates(ctx context.Context, s *segment) *candidates {
	if f.of[s] == nil {
		f.of[s] = f.which.candidates(ctx, s)
	}
	return f.of[s]
}

// place is a block, an era or a document in a segment.
type place struct {
	moment // of a block or a document the offset, of an era the time
	in     *segment
	doc    uint32
}

func (f *finder) sort(places []place) {
	slices.SortFunc(places, func(a, b place) int { return f.order(a.moment, b.moment) })
}

// candidate is a message whose row was read.
type candidate struct {
	moment
	hit Hit // empty if it does not match

	unchecked *place // set if only its moment is known so far
}

// locate is check for a candidate that the search may not reach. Checking files reads their texts, so that waits.
func (f *finder) locate(in *segment, doc uint32) (c candidate, err error) {
	if f.which.files == nil {
		return f.check(in, doc)
	}
	c.unchecked = &place{in: in, doc: doc}
	err = in.row(doc, func(o event.Offset, r row) { c.moment = moment{r.at, o} })
	return c, err
}

func (f *finder) check(in *segment, doc uint32) (c candidate, err error) {
	err = in.row(doc, func(o event.Offset, r row) {
		if c.moment = (moment{r.at, o}); f.which.has(r) {
			room := r.roomID()
			isShown := (f.visible == nil || f.visible(room)) && !f.q.hasExpired(room, r.at)
			if isShown && (f.within == nil || f.within(room, o)) {
				c.hit = Hit{Offset: o, Room: room, MessageID: r.id}
			}
		}
	})
	return c, err
}

// errFull ends a search whose page is full.
var errFull = errors.New("the page is full")

// pass takes the next candidate. Only then does a search look at ctx, so that it can be continued to its end.
func (f *finder) pass(ctx context.Context, c candidate) (err error) {
	if c.unchecked != nil {
		if c, err = f.check(c.unchecked.in, c.unchecked.doc); err != nil {
			return err
		}
	}
	again := len(f.Hits) > 0 && f.Hits[len(f.Hits)-1].Offset == c.offset // by its other document
	if f.Next = c.offset; c.hit.Offset != 0 && !again {
		if f.Hits = append(f.Hits, c.hit); len(f.Hits) == f.limit {
			return errFull
		}
	}
	return ctx.Err()
}

// page finds the hits.
func (f *finder) page(ctx context.Context, all []*segment) error {
	if err := f.merge(ctx, all); !errors.Is(err, errFull) {
		return err
	}
	return nil
}

func (f *finder) merge(ctx context.Context, all []*segment) (err error) {
	var blocks, docs []place
	for _, s := range all {
		for _, b := range s.blocks {
			if b+(1<<blockBits-1) >= f.first && b <= f.last {
				blocks = append(blocks, place{moment: moment{offset: b}, in: s})
			}
		}
		for _, at := range s.eras {
			if _, end := f.ends(at); at+(1<<eraBits-1) >= f.which.from && at <= f.which.to && (f.passed == nil || f.order(*f.passed, end) < 0) {
				f.eras = append(f.eras, place{moment: moment{at: at}, in: s})
			}
		}
	}
	f.sort(blocks)
	f.sort(f.eras)
	for i, b := range blocks {
		if docs, err = f.appendBlock(ctx, docs, b); err != nil {
			return err
		}
		if i+1 < len(blocks) && blocks[i+1].offset == b.offset {
			continue
		}
		f.sort(docs)
		for _, d := range docs {
			c, err := f.check(d.in, d.doc)
			if err == nil {
				err = f.passImported(ctx, new(f.posted(c.at, c.offset)))
			}
			if err == nil {
				err = f.pass(ctx, c)
			}
			if err != nil {
				return err
			}
		}
		docs = docs[:0]
	}
	return f.passImported(ctx, nil)
}

// appendBlock appends the posted candidates in a block of a segment.
func (f *finder) appendBlock(ctx context.Context, docs []place, block place) ([]place, error) {
	c := *f.candidates(ctx, block.in)
	if c.keep(blockTag(block.offset)); len(c.eras) > 0 {
		imported := c
		imported.keep(tagImport)
		c.docs, c.err = roaring.AndNot(c.docs, imported.docs), imported.err
	}
	for it := c.docs.Iterator(); c.err == nil && it.HasNext(); {
		doc := it.Next()
		var id []byte
		id, c.err = c.DocID(uint64(doc))
		if o := offsetOf(id); o >= f.first && o <= f.last {
			docs = append(docs, place{moment{offset: o}, block.in, doc})
		}
	}
	return docs, c.err
}

// ends returns where the search enters an era, and where it leaves it.
func (f *finder) ends(era event.Time) (begin, end moment) {
	begin, end = moment{era, 0}, moment{era + (1<<eraBits - 1), math.MaxUint64}
	if f.q.Oldest {
		return begin, end
	}
	return end, begin
}

// passImported takes the imported candidates that come before a moment, or with nil all.
func (f *finder) passImported(ctx context.Context, until *moment) error {
	due := func(m moment) bool { return until == nil || f.order(m, *until) < 0 }
	for {
		for ; len(f.imported) > 0; f.imported = f.imported[1:] {
			if !due(f.imported[0].moment) {
				return nil
			}
			if err := f.pass(ctx, f.imported[0]); err != nil {
				return err
			}
		}
		if len(f.eras) == 0 {
			return nil
		}
		if begin, _ := f.ends(f.eras[0].at); !due(begin) {
			return nil
		}
		if err := f.readEra(ctx); err != nil {
			return err
		}
	}
}

// readEra orders the candidates of the next era, in all segments.
func (f *finder) readEra(ctx context.Context) error {
	for era := f.eras[0].at; len(f.eras) > 0 && f.eras[0].at == era; f.eras = f.eras[1:] {
		c := *f.candidates(ctx, f.eras[0].in)
		c.keep(eraTag(era))
		for it := c.docs.Iterator(); c.err == nil && it.HasNext(); {
			var next candidate
			if next, c.err = f.locate(c.segment, it.Next()); f.passed == nil || f.order(*f.passed, next.moment) < 0 {
				f.imported = append(f.imported, next)
			}
		}
		if c.err != nil {
			return c.err
		}
	}
	slices.SortFunc(f.imported, func(a, b candidate) int { return f.order(a.moment, b.moment) })
	return nil
}

func (f *finder) count(ctx context.Context, all []*segment) error {
	for _, s := range all {
		c := f.candidates(ctx, s)
		if c.exact && c.err == nil {
			f.Total += c.docs.GetCardinality()
		} else if err := c.each(ctx, f.which, func(event.Offset, row) { f.Total++ }); err != nil {
			return err
		}
	}
	return nil
}
