package words

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Explain says which messages a query that ParseWithNear accepts finds, as in: with "do" and without "share".
func Explain(text string) string {
	p := parser{rest: slices.DeleteFunc(scanWithNear(text), isPunctuation), verbatim: true}
	q, err := p.any()
	if err != nil {
		return ""
	}
	return q.explain(false, false)
}

// explain moves each NOT down to the words.
func (q *Query) explain(negated, nested bool) string {
	switch {
	case q.Op == Not:
		return q.Operands[0].explain(!negated, nested)
	case q.Op == Near:
		left, right := q.Operands[0].explain(false, true), q.Operands[1].explain(false, true)
		near := fmt.Sprintf("%s at most %d words from %s", left, q.Distance, strings.ReplaceAll(right, `with "`, `"`))
		if negated {
			return "not (" + near + ")"
		}
		return near
	case q.Op == Leaf && negated:
		return "without " + strconv.Quote(q.Term)
	case q.Op == Leaf:
		return "with " + strconv.Quote(q.Term)
	}
	conjunction := " or "
	if (q.Op == And) != negated {
		conjunction = " and "
	}
	var parts []string
	for i := range q.Operands {
		parts = append(parts, q.Operands[i].explain(negated, true))
	}
	if nested {
		return "(" + strings.Join(parts, conjunction) + ")"
	}
	return strings.Join(parts, conjunction)
}
