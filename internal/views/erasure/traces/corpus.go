package traces

import (
	"index/suffixarray"
	"slices"

	"parley/internal/text/compliancequery"
	"parley/internal/text/words"
)

// corpus lets the matcher of the compliance search run many queries on the messages of a pile. Like the search index,
// it first narrows a query down by the terms and keys of each message.
type corpus struct {
	texts  []string // from compliancequery.Join
	folded [][]byte

	terms     []byte // and keys, with a blank before each
	starts    []int  // of each message in terms
	unindexed []int  // the messages with more terms than words.JoinedTerms returns
	indexer   compliancequery.Indexer

	index *suffixarray.Index     // of terms
	names *compliancequery.Names // of the people whom the texts mention; may be nil
}

// mostCandidates is the number above which it is not worth listing the messages that a query may find.
const mostCandidates = 2000

func (c *corpus) add(written []string, shown ...string) {
	text := compliancequery.Join(written)
	folded := words.FoldText(text, shown...)
	c.starts = append(c.starts, len(c.terms))
	known := map[string]bool{}
	addTerm := func(term string) {
		if !known[term] {
			known[term] = true
			c.terms = append(append(c.terms, ' '), term...)
		}
	}
	for term := range words.Terms(folded) {
		addTerm(term)
	}
	c.indexer.Indexed(text, folded, func(word []byte) bool { return known[string(word)] }, addTerm)
	joined, complete := words.JoinedTerms(folded)
	for _, term := range joined {
		addTerm(term)
	}
	if !complete {
		c.unindexed = append(c.unindexed, len(c.texts))
	}
	c.texts, c.folded = append(c.texts, text), append(c.folded, []byte(folded))
}

// finds reports whether a query finds a message whose position passes a test.
func (c *corpus) finds(query *compliancequery.Query, among func(position int) bool) bool {
	isHit := func(i int) bool { return among(i) && query.FindsFolded(c.folded[i], c.texts[i]) }
	places, isNarrow := c.placesOf(query.Needs())
	if !isNarrow {
		for i := range c.texts {
			if isHit(i) {
				return true
			}
		}
		return false
	}
	candidates := slices.Clone(c.unindexed)
	for _, place := range places {
		next, _ := slices.BinarySearch(c.starts, place) // no term begins where a message does
		candidates = append(candidates, next-1)
	}
	slices.Sort(candidates)
	return slices.ContainsFunc(slices.Compact(candidates), isHit)
}

// placesOf returns places in terms, at least one in each message that meets a condition. If isNarrow is false, any
// message may meet it.
func (c *corpus) placesOf(condition *compliancequery.Condition) (places []int, isNarrow bool) {
	switch condition.Op {
	case words.Leaf:
		places = c.index.Lookup([]byte(condition.Need.Term), mostCandidates)
		return places, condition.Need.Term != "" && len(places) < mostCandidates
	case words.Or:
		for i := range condition.Operands {
			more, areNarrow := c.placesOf(&condition.Operands[i])
			if !areNarrow {
				return nil, false
			}
			places = append(places, more...)
		}
		return places, true
	}
	for i := range condition.Operands { // all must be met, so the rarest is enough
		others, areNarrow := c.placesOf(&condition.Operands[i])
		if areNarrow && (!isNarrow || len(others) < len(places)) {
			places, isNarrow = others, true
		}
	}
	return places, isNarrow
}
