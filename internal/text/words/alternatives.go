package words

import "slices"

// AnyPhrase returns the query for any of some phrases. It leaves out those without a word.
func AnyPhrase(phrases []string) Query {
	var operands []Query
	for _, phrase := range phrases {
		if one := Exactly(phrase); one.Op == Leaf {
			operands = append(operands, one)
		}
	}
	return combine(Or, operands)
}

// Key returns the folded words of a pattern, with a blank between them.
func (p *Pattern) Key() string {
	var key []byte
	for i := range p.pieces {
		if i > 0 {
			key = append(key, ' ')
		}
		key = append(key, p.pieces[i].text...)
	}
	return string(key)
}

// WithAlternatives returns a query in which each word or phrase may also be one of the phrases that a function returns
// for its Pattern.Key.
func (q *Query) WithAlternatives(of func(key string) []string) Query {
	out := *q
	if q.Op == Leaf {
		if others := AnyPhrase(of(q.Pattern.Key())); others.Size() > 0 {
			return Query{Op: Or, Operands: []Query{out, others}}
		}
	}
	out.Operands = slices.Clone(q.Operands)
	for i := range out.Operands {
		out.Operands[i] = q.Operands[i].WithAlternatives(of)
	}
	return out
}
