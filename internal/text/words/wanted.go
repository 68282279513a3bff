package words

import "slices"

// WantedTerms returns the words and phrases of a query that ParseWithNear accepts, without their quotes, and without
// those that NOT excludes.
func WantedTerms(text string) []string {
	p := parser{rest: slices.DeleteFunc(scanWithNear(text), isPunctuation), verbatim: true}
	q, err := p.any()
	if err != nil {
		return nil
	}
	return q.appendWanted(nil, false)
}

func (q *Query) appendWanted(terms []string, negated bool) []string {
	if q.Op == Leaf && !negated && !slices.Contains(terms, q.Term) {
		return append(terms, q.Term)
	}
	for i := range q.Operands {
		terms = q.Operands[i].appendWanted(terms, negated != (q.Op == Not))
	}
	return terms
}
