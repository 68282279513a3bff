package lexicon

import (
	"cmp"
	"slices"

	"parley/internal/text/words"
)

// maxOperandMatches bounds the matches for one operand of a line, because thousands of lines can share that operand.
const maxOperandMatches = 100

// query is a line with operators.
type query struct {
	line string
	root words.Query
}

// operandsOf returns the different words and phrases of a query.
func operandsOf(q *words.Query) (terms []string) {
	if q.Op == words.Leaf {
		return []string{q.Term}
	}
	for i := range q.Operands {
		terms = append(terms, operandsOf(&q.Operands[i])...)
	}
	slices.Sort(terms)
	return slices.Compact(terms)
}

// operandUses counts the lines that have each word or phrase.
type operandUses map[string]int

// index lists each line under its triggers. So "buy" alone tries none of the lines "NAME AND buy" of a watch list.
func (u operandUses) index(queries []*query) map[string][]*query {
	byTrigger := map[string][]*query{}
	for _, q := range queries {
		for _, term := range u.triggers(&q.root, false) {
			byTrigger[term] = append(byTrigger[term], q)
		}
	}
	return byTrigger
}

// triggers returns operands of which a text needs at least one to make a query true, or false if it is negated. It
// prefers those that few lines share, and returns nil if a text needs none.
func (u operandUses) triggers(q *words.Query, negated bool) []string {
	switch {
	case q.Op == words.Not:
		return u.triggers(&q.Operands[0], !negated)
	case q.Op == words.Leaf && negated:
		return nil
	case q.Op == words.Leaf:
		return []string{q.Term}
	}
	var sides [][]string
	for i := range q.Operands {
		if side := u.triggers(&q.Operands[i], negated); side != nil {
			sides = append(sides, side)
		}
	}
	oneIsEnough := (q.Op == words.Or) != negated
	switch {
	case len(sides) == 0, oneIsEnough && len(sides) < len(q.Operands):
		return nil
	case oneIsEnough:
		return slices.Concat(sides...)
	}
	return slices.MinFunc(sides, func(a, b []string) int { return u.total(a) - u.total(b) })
}

func (u operandUses) total(terms []string) (lines int) {
	for _, term := range terms {
		lines += u[term]
	}
	return lines
}

// position is a place between two bytes of a text.
type position struct {
	text, offset int
	words        int // that begin before it
}

func comparePositions(a, b position) int { return cmp.Or(a.text-b.text, a.offset-b.offset) }

// span is one occurrence of an operand.
type span struct{ start, end position }

// occurrences has the spans of each operand. Its methods take negated, which says that a part of a query follows an odd
// number of NOTs. Exceptions do not apply there, so an exception never makes a policy find more.
type occurrences struct {
	all  map[string][]span
	kept map[string][]span // without those that an exception cancels
}

func (o *occurrences) add(m Match, wordStarts []int, excepted bool) {
	if o.all == nil {
		o.all, o.kept = map[string][]span{}, map[string][]span{}
	}
	at := func(offset int) position {
		before, _ := slices.BinarySearch(wordStarts, offset)
		return position{text: m.Text, offset: offset, words: before}
	}
	found := span{at(m.Start), at(m.End)}
	o.all[m.Term] = append(o.all[m.Term], found)
	if !excepted {
		o.kept[m.Term] = append(o.kept[m.Term], found)
	}
}

// satisfy reports whether a query is true.
func (o *occurrences) satisfy(q *words.Query, negated bool) bool {
	if q.Op == words.Not {
		return !o.satisfy(&q.Operands[0], !negated)
	}
	oneIsEnough := q.Op == words.Or
	for i := range q.Operands {
		if o.satisfy(&q.Operands[i], negated) == oneIsEnough {
			return oneIsEnough
		}
	}
	if q.Op == words.Leaf || q.Op == words.Near {
		return len(o.spans(q, negated)) > 0
	}
	return !oneIsEnough
}

// spans returns the occurrences that satisfy a query without AND and NOT. The caller must not change them.
func (o *occurrences) spans(q *words.Query, negated bool) (found []span) {
	switch {
	case q.Op == words.Leaf && negated:
		return o.all[q.Term]
	case q.Op == words.Leaf:
		return o.kept[q.Term]
	case q.Op == words.Near:
		left, right := o.spans(&q.Operands[0], negated), o.spans(&q.Operands[1], negated)
		return append(spansNear(left, right, q.Distance), spansNear(right, left, q.Distance)...)
	}
	for i := range q.Operands {
		found = append(found, o.spans(&q.Operands[i], negated)...)
	}
	return found
}

// spansNear returns the candidates that one of the others precedes or follows, with at most distance words between.
func spansNear(candidates, others []span, distance int) (found []span) {
	starts, ends := make([]position, len(others)), make([]position, len(others))
	for i, other := range others {
		starts[i], ends[i] = other.start, other.end
	}
	slices.SortFunc(starts, comparePositions)
	slices.SortFunc(ends, comparePositions)
	isNear := func(from, to position) bool { return from.text == to.text && to.words-from.words <= distance }
	for _, c := range candidates {
		next, _ := slices.BinarySearchFunc(starts, c.end, comparePositions)
		ended, adjoins := slices.BinarySearchFunc(ends, c.start, comparePositions)
		if adjoins || ended > 0 && isNear(ends[ended-1], c.start) || next < len(starts) && isNear(c.end, starts[next]) {
			found = append(found, c)
		}
	}
	return found
}

// appendMatches appends the occurrences in a part of a line that help to make the line true.
func (o *occurrences) appendMatches(to []Match, line string, q *words.Query, negated bool) []Match {
	if o.satisfy(q, negated) == negated {
		return to
	}
	if q.Op == words.Leaf || q.Op == words.Near {
		found := o.spans(q, negated)
		for _, s := range found[:min(len(found), maxOperandMatches)] {
			to = append(to, Match{Term: line, Text: s.start.text, Start: s.start.offset, End: s.end.offset})
		}
		return to
	}
	for i := range q.Operands {
		to = o.appendMatches(to, line, &q.Operands[i], negated != (q.Op == words.Not))
	}
	return to
}
