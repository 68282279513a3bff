package search

import (
	"context"
	"sync"

	"github.com/RoaringBitmap/roaring/v2"

	"parley/internal/text/compliancequery"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat/match"
)

// SetCompliance lets Search.Audit find what a query of the compliance search finds, in the place of Match and Parts.
func (q *MessageQuery) SetCompliance(compiled *compliancequery.Query) { q.compliance = compiled }

var indexers = sync.Pool{New: func() any { return new(compliancequery.Indexer) }}

// addForCompliance adds the keys of a message to a field that has the terms of its folded text.
func (f *field) addForCompliance(m *event.ChatMessage, folded string) {
	text := compliancequery.Join(match.Texts(m.Title, m.Text, m.RTF, m.Links))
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
