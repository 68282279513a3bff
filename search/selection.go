package search

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/RoaringBitmap/roaring/v2"

	"parley/internal/text/compliancequery"
	"parley/internal/text/words"
	"parley/log/event"
)

// Costs, in rows that can be checked in the same time.
const (
	termCost    = 4  // of reading the documents of one term
	termsPerRow = 60 // terms that can be searched for a part
)

// selection says which messages are wanted. It is not safe for concurrent use.
type selection struct {
	words     words.Query
	rooms     map[string]bool // by their tags; empty: all
	authors   []string        // tags; empty: all
	during    event.Tenures   // narrows authors
	file      bool
	important bool
	without   []string   // tags that exclude a document
	from, to  event.Time // both included
	text      []byte     // for has

	compliance *compliancequery.Query // in the place of words; may be nil
	files      *byFiles               // an alternative to the words; may be nil
	originals  *byOriginals           // another one; may be nil
	hasNoRows  bool                   // the documents are those of files
}

// selecting returns the selection of all messages in some rooms by some authors.
func selecting(rooms []event.RoomID, authors []event.Principal) *selection {
	s := &selection{rooms: make(map[string]bool, len(rooms)), from: math.MinInt64, to: math.MaxInt64}
	for _, r := range rooms {
		s.rooms[roomTag(r)] = true
	}
	for _, a := range authors {
		s.authors = append(s.authors, authorTag(a))
	}
	return s
}

// has reports whether the row of a candidate is selected. Authors are not in the row; candidates have them.
func (s *selection) has(r row) bool {
	if r.at < s.from || r.at > s.to || len(s.rooms) > 0 && !s.rooms[tagRoom+string(r.room)] {
		return false
	}
	return s.hasWords(r) || s.files != nil && s.files.selects(r) || s.originals != nil && s.originals.selects(r)
}

func (s *selection) hasWords(r row) bool {
	s.text = appendUnpacked(s.text[:0], r.text)
	if s.compliance != nil {
		return s.compliance.FindsFolded(s.text, string(r.original))
	}
	return s.words.Finds(s.text)
}

// candidates are the documents of a segment that may be selected. Each condition narrows them down by its terms, unless
// it is cheaper to check the rows of those that are left. So a part of a word in a small room costs a look at the room's
// messages, and in a large one a look at the terms.
type candidates struct {
	*segment
	docs  *roaring.Bitmap
	exact bool // all of them are selected
	err   error

	hasNoRows bool // so terms are always worth reading

	inTerms, inKeys *partsInList // may be nil
}

// candidates narrows down no further when ctx has ended.
func (s *selection) candidates(ctx context.Context, in *segment) *candidates {
	return s.candidatesAmong(ctx, in, in.DocNumbersLive())
}

func (s *selection) candidatesAmong(ctx context.Context, in *segment, docs *roaring.Bitmap) *candidates {
	c := &candidates{segment: in, docs: docs, exact: true, hasNoRows: s.hasNoRows}
	if len(s.without) > 0 {
		excluded := *c
		excluded.keep(s.without...)
		c.docs, c.err = roaring.AndNot(c.docs, excluded.docs), excluded.err
	}
	if len(s.authors) > 0 {
		c.keep(s.authors...)
	}
	if s.file {
		c.keep(tagFile)
	}
	if s.important {
		c.keep(tagImportant)
	}
	split, sharing, forwarding := *c, *c, *c
	required, others := s.words.Required()
	c.needs(ctx, required, words.Whole)
	if len(s.rooms) > 0 {
		c.narrow(ctx, len(s.rooms)-1, func(visit func(string) bool) error {
			for tag := range s.rooms {
				visit(tag)
			}
			return nil
		})
	}
	c.needs(ctx, required, words.Beginning, words.Inside)
	for i := range others {
		c.mayMatch(ctx, &others[i])
	}
	if s.compliance != nil {
		c.inTerms, c.inKeys = &partsInList{finder: s.compliance.Inside()}, &partsInList{finder: s.compliance.Inside()}
		c.meet(ctx, s.compliance.Needs())
		c.exact = false
	}
	if s.words.Size() > 0 || s.compliance != nil {
		split.keep(tagSplit)
		c.err = cmp.Or(c.err, split.err)
		if !split.docs.IsEmpty() {
			c.docs, c.exact = roaring.Or(c.docs, split.docs), false
		}
	}
	if s.files != nil {
		s.files.narrow(ctx, &sharing)
		c.docs, c.exact, c.err = roaring.Or(c.docs, sharing.docs), false, cmp.Or(c.err, sharing.err)
	}
	if s.originals != nil {
		s.originals.narrow(&forwarding)
		c.exact = c.exact && forwarding.docs.IsEmpty()
		c.docs, c.err = roaring.Or(c.docs, forwarding.docs), cmp.Or(c.err, forwarding.err)
	}
	if s.from != math.MinInt64 || s.to != math.MaxInt64 {
		c.narrow(ctx, 1, func(visit func(string) bool) error { return c.walk(periodTag(s.from), after(periodTag(s.to)), visit) })
		c.exact = false // the first and the last period have others too
	}
	if len(s.during) > 0 {
		c.keepDuring(s.during)
	}
	return c
}

// keepDuring drops what others have written under the authors' addresses. That takes the rows, so it comes last.
func (c *candidates) keepDuring(during event.Tenures) {
	kept := roaring.New()
	for _, address := range during.Addresses() {
		one := *c
		if one.keep(authorTag(address)); slices.Contains(during, event.Tenure{Address: address}) {
			kept.Or(one.docs)
		} else {
			for it := one.docs.Iterator(); one.err == nil && it.HasNext(); {
				doc := it.Next()
				one.err = c.row(doc, func(_ event.Offset, r row) {
					if during.Has(address, r.at) {
						kept.Add(doc)
					}
				})
			}
		}
		c.err = one.err
	}
	c.docs = kept
}

// keep keeps the documents with any of some terms.
func (c *candidates) keep(terms ...string) {
	if c.err != nil || c.docs.IsEmpty() {
		return
	}
	if docs, err := c.having(c.docs, terms...); err != nil {
		c.err = err
	} else {
		c.docs = docs
	}
}

// mayMatch narrows down by what a query needs.
func (c *candidates) mayMatch(ctx context.Context, q *words.Query) {
	switch q.Op {
	case words.Leaf:
		c.needs(ctx, []words.Pattern{q.Pattern}, words.Whole, words.Beginning, words.Inside)
	case words.And:
		for i := range q.Operands {
			c.mayMatch(ctx, &q.Operands[i])
		}
	case words.Or:
		var each []*roaring.Bitmap
		for i := range q.Operands {
			one := *c
			one.mayMatch(ctx, &q.Operands[i])
			each, c.exact, c.err = append(each, one.docs), one.exact, one.err
		}
		c.docs = roaring.FastOr(each...)
	case words.Not, words.Near: // only the rows tell
		c.exact = false
	}
}

// needs narrows down by what patterns need, one kind of need after the other.
func (c *candidates) needs(ctx context.Context, patterns []words.Pattern, parts ...words.Part) {
	for _, part := range parts {
		for _, p := range patterns {
			c.exact = c.exact && p.Simple()
			for _, n := range p.Needs {
				if n.Part == part {
					c.need(ctx, n)
				}
			}
		}
	}
}

func (c *candidates) need(ctx context.Context, n words.Need) {
	switch n.Part {
	case words.Whole:
		c.keep(n.Term)
	case words.Beginning:
		c.narrow(ctx, 1, func(visit func(string) bool) error { return c.walk(n.Term, after(n.Term), visit) })
	default:
		cost := c.dict.Cardinality() / termsPerRow / termCost
		c.narrow(ctx, cost, func(visit func(string) bool) error { return c.containing(n.Term, visit) })
	}
}

// narrow keeps the documents with any of the terms that find visits, if that is worth it. Finding them costs as much as
// reading some terms.
func (c *candidates) narrow(ctx context.Context, some int, find func(visit func(string) bool) error) {
	if c.err != nil || c.docs.IsEmpty() {
		return
	}
	var terms []string
	most := int(c.docs.GetCardinality())/termCost + 1
	if c.hasNoRows {
		most = math.MaxInt
	}
	worth := some < most && ctx.Err() == nil
	if worth {
		c.err = find(func(t string) bool {
			terms = append(terms, t)
			return len(terms) <= most
		})
	}
	if worth && len(terms) <= most {
		c.keep(terms...)
	} else {
		c.exact = false
	}
}

// each visits the selected ones among the candidates, in no order.
func (c *candidates) each(ctx context.Context, s *selection, visit func(event.Offset, row)) error {
	check := func(o event.Offset, r row) {
		if s.has(r) {
			visit(o, r)
		}
	}
	for it := c.docs.Iterator(); c.err == nil && it.HasNext(); {
		if c.err = ctx.Err(); c.err == nil {
			c.err = c.row(it.Next(), check)
		}
	}
	return c.err
}
