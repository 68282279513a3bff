package search

import (
	"bytes"
	"errors"
	"slices"

	"github.com/RoaringBitmap/roaring/v2"
	"github.com/blevesearch/bleve/v2/index/scorch"
	segment_api "github.com/blevesearch/scorch_segment_api/v2"

	"parley/internal/base/panics"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
)

// segment is a part of the index of messages, as one search sees it. Bleve never changes a segment, except that it marks
// documents as deleted. Searches read its sets of documents directly, because Bleve's searchers visit every match, even
// for one page.
type segment struct {
	*scorch.SegmentSnapshot
	dict segment_api.TermDictionary
	*summary
}

// summary is what searches remember of a segment.
//
// Its mutex and that of summaries are plain ones, because a panic at a damaged file must reach recovered. The data
// behind them is replaced in one assignment.
type summary struct {
	blocks []event.Offset // the first offset of each block that it has messages of, ascending
	eras   []event.Time   // the first moment of each era that it has imported messages of

	mu    panics.PlainMutex
	terms []byte // those of texts, each between two line feeds; nil until a search needs them
	keys  []byte // the same for those with tagKey
}

// summaries has the summaries of an index by the ids of their segments.
type summaries struct {
	mu panics.PlainMutex
	of map[uint64]*summary
}

// read passes the segments of the index to a function. They, and all that is read from them, are valid until it returns.
func (i *index) read(do func([]*segment) error) error {
	return i.readUpTo(func(all []*segment, _ event.Offset) error { return do(all) })
}

// readUpTo is read that also passes the last event that the segments are known to have.
func (i *index) readUpTo(do func([]*segment, event.Offset) error) (err error) {
	i.mu.RLock()
	defer i.mu.RUnlock()
	if i.closed {
		return ErrClosed
	}
	defer recovered(&err)()
	now, err := snapshotOf(i.b)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, now.Close()) }()
	all, err := i.summaries.open(now)
	if err != nil {
		return err
	}
	var cp projections.Checkpoint
	row, err := now.GetInternal(checkpointKey)
	if err = errors.Join(err, wire.Unmarshal(row, &cp)); err != nil {
		return err
	}
	return do(all, cp.Offset)
}

// open returns the segments of a snapshot, and forgets all others.
func (m *summaries) open(now *scorch.IndexSnapshot) (all []*segment, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	of := map[uint64]*summary{}
	for _, in := range now.Segments() {
		s := &segment{SegmentSnapshot: in, summary: m.of[in.Id()]}
		if s.dict, err = in.Segment().Dictionary(fieldText); err != nil {
			return nil, err
		}
		if s.summary == nil {
			s.summary = &summary{}
			err := s.walk(tagBlock, after(tagBlock), func(tag string) bool {
				s.blocks = append(s.blocks, offsetOf(tag[len(tagBlock):])<<blockBits)
				return true
			})
			err = errors.Join(err, s.walk(tagImport+"\x00", after(tagImport), func(tag string) bool {
				s.eras = append(s.eras, eraOf(tag))
				return true
			}))
			if err != nil {
				return nil, err
			}
		}
		all, of[in.Id()] = append(all, s), s.summary
	}
	m.of = of
	return all, nil
}

// after returns a key behind all terms that begin with a prefix. UTF-8 has no byte 0xff, and tags have no five of them.
func after(prefix string) string { return prefix + "\xff\xff\xff\xff\xff" }

// walk visits the terms from first to before end, until visit returns false.
func (s *segment) walk(first, end string, visit func(string) bool) error {
	for it := s.dict.AutomatonIterator(nil, []byte(first), []byte(end)); ; {
		if e, err := it.Next(); err != nil || e == nil || !visit(e.Term) {
			return err
		}
	}
}

// termAround returns the bounds of the term at a position in a list from listOf.
func termAround(list []byte, at int) (start, end int) {
	return bytes.LastIndexByte(list[:at], '\n') + 1, at + bytes.IndexByte(list[at:], '\n')
}

func visitContaining(rest []byte, part string, visit func(string) bool) {
	for {
		at := bytes.Index(rest, []byte(part))
		if at < 0 {
			break
		}
		start, end := termAround(rest, at)
		if !visit(string(rest[start:end])) {
			break
		}
		rest = rest[end:]
	}
}

// listOf returns a list of the summary, which has the terms from first to before end.
func (s *segment) listOf(cached *[]byte, first, end string) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if *cached == nil {
		list := []byte{'\n'}
		err := s.walk(first, end, func(t string) bool {
			list = append(append(list, t...), '\n')
			return true
		})
		if err != nil {
			return nil, err
		}
		*cached = slices.Clone(list) // without spare capacity
	}
	return *cached, nil
}

// having returns those of some documents that have any of some terms.
func (s *segment) having(docs *roaring.Bitmap, terms ...string) (*roaring.Bitmap, error) {
	sets := make([]*roaring.Bitmap, 0, len(terms))
	for _, t := range terms {
		list, err := s.dict.PostingsList([]byte(t), nil, nil)
		if err != nil {
			return nil, err
		}
		if list.Count() == 0 {
			continue
		}
		it, ok := list.Iterator(false, false, false, nil).(segment_api.OptimizablePostingsIterator)
		if !ok {
			return nil, errors.New("internal error: a segment has no sets of documents")
		}
		if doc, one := it.DocNum1Hit(); one {
			sets = append(sets, roaring.BitmapOf(uint32(doc)))
		} else {
			sets = append(sets, it.ActualBitmap())
		}
	}
	if len(sets) == 1 {
		return roaring.And(docs, sets[0]), nil
	}
	return roaring.And(docs, roaring.FastOr(sets...)), nil
}

// row passes the offset and the row of a document to a function, unless it is the placeholder.
func (s *segment) row(doc uint32, visit func(event.Offset, row)) (err error) {
	var offset event.Offset
	failed := s.VisitDocument(uint64(doc), func(name string, _ byte, value []byte, _ []uint64) bool {
		if name != fieldText { // the id, which comes first
			offset = offsetOf(value)
			return true
		}
		var r row
		if r, err = parseRow(value); err == nil {
			visit(offset, r)
		}
		return true
	})
	return errors.Join(err, failed)
}
