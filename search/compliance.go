package search

import (
	"context"
	"sync"

	"github.com/RoaringBitmap/roaring/v2"

	"parley/internal/text/asread"
	"parley/internal/text/compliancequery"
	"parley/internal/text/words"
	"parley/log/event"
)

// SetCompliance lets Search.Audit find what a query of the compliance search finds, in the place of Match and Parts.
func (q *MessageQuery) SetCompliance(compiled *compliancequery.Query) { q.compliance = compiled }

var indexers = sync.Pool{New: func() any { return new(compliancequery.Indexer) }}

// addForCompliance adds the keys of a message to a field that has the terms of its folded text.
func (f *field) addForCompliance(m *event.ChatMessage, folded string) {
	text := compliancequery.Join(asread.Of(m).Texts(asread.Written))
	if !f.addKeys(text, folded) {
		f.row = appendOriginal(f.row, text)
	}
}

// addKeys adds the keys of a text to a field that has the terms of its folded form.
func (f *field) addKeys(text, folded string) (foldedIsEnough bool) {
	indexer := indexers.Get().(*compliancequery.Indexer)
	defer indexers.Put(indexer)
	isTerm := func(word []byte) bool { return f.terms[string(word)] != nil }
	return indexer.Indexed(text, folded, isTerm, func(key string) { f.terms[tagKey+key] = present })
}

// meet narrows down by a condition.
func (c *candidates) meet(ctx context.Context, condition *compliancequery.Condition) {
	switch need := condition.Need; {
	case c.err != nil || c.docs.IsEmpty():
	case condition.Op == words.And:
		for i := range condition.Operands {
			c.meet(ctx, &condition.Operands[i])
		}
	case condition.Op == words.Or:
		met := roaring.New()
		for i := range condition.Operands {
			one := *c
			one.meet(ctx, &condition.Operands[i])
			met.Or(one.docs)
			c.err = one.err
			if met.GetCardinality() == c.docs.GetCardinality() {
				break
			}
		}
		c.docs = met
	case !condition.IsKey:
		c.need(ctx, need)
	case need.Part == words.Whole:
		c.keep(tagKey + need.Term)
	default:
		c.narrow(ctx, 0, func(visit func(string) bool) error { return c.keysContaining(need.Term, visit) })
	}
}

// partsInList knows where a list of terms of one segment has the many parts of words that a long query needs.
type partsInList struct {
	finder *compliancequery.InsideFinder
	places map[string][]int // nil until they are needed
}

// containing visits the terms that have a part, until visit returns false. It looks through a copy of the terms, which
// is several hundred times faster than a walk through Bleve's dictionary.
func (c *candidates) containing(part string, visit func(string) bool) error {
	list, err := c.listOf(&c.terms, firstTerm, after(""))
	c.inTerms.visit(list, part, visit)
	return err
}

// keysContaining is containing for the terms with tagKey.
func (c *candidates) keysContaining(part string, visit func(string) bool) error {
	list, err := c.listOf(&c.keys, tagKey, after(tagKey))
	c.inKeys.visit(list, part, visit)
	return err
}

// visit visits the terms of the list that have a part. p may be nil.
func (p *partsInList) visit(list []byte, part string, visit func(string) bool) {
	if p == nil || !p.finder.Has(part) {
		visitContaining(list, part, visit)
		return
	}
	if p.places == nil {
		p.places = p.finder.Places(list)
	}
	for _, at := range p.places[part] {
		if start, end := termAround(list, at); !visit(string(list[start:end])) {
			return
		}
	}
}
