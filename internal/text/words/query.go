package words

import (
	"bytes"
	"slices"
	"strings"
)

// Op says how a Query combines its operands.
type Op int

// The operations.
const (
	And  Op = iota // all operands
	Or             // at least one operand
	Not            // not its only operand
	Leaf           // the pattern; there are no operands
	Near           // both operands, close to each other; only from ParseLine and ParseWithNear
)

// Query is what a search looks for: patterns, combined by AND, OR and NOT. The zero value finds every text.
type Query struct {
	Op       Op
	Operands []Query
	Pattern  Pattern

	Term     string // of a Leaf from ParseLine, as it was typed, in place of Pattern
	Distance int    // of Near: the most words between its operands

	oneWord bool // the operands are the readings of one word with seams
}

// AllOf returns the query for all words and phrases of a text. Operators are words to it.
func AllOf(text string, part Part) Query { return combine(And, leaves(text, part)) }

// AnyOf returns the query for any word or phrase of a text. Operators are words to it.
func AnyOf(text string, part Part) Query { return combine(Or, leaves(text, part)) }

// Exactly returns the query for a whole text as one phrase.
func Exactly(text string) Query {
	if phrase := Phrase(text); len(phrase) > 0 {
		return Query{Op: Leaf, Pattern: phrase[0]}
	}
	return Query{}
}

func combine(op Op, operands []Query) Query {
	switch len(operands) {
	case 0:
		return Query{}
	case 1:
		return operands[0]
	}
	return Query{Op: op, Operands: operands}
}

// leaves returns a query for each word and phrase of a text. A word with seams may also be several whole words.
func leaves(text string, part Part) []Query {
	var out []Query
	phrases, single := splitTyped(text)
	for _, phrase := range phrases {
		out = appendLeaf(out, pattern(phrase, Whole))
	}
	for _, word := range single {
		joined := appendLeaf(nil, pattern([]string{word}, part))
		if !strings.Contains(word, seam) {
			out = append(out, joined...)
			continue
		}
		var apart []Query
		for one := range strings.SplitSeq(word, seam) {
			apart = appendLeaf(apart, pattern([]string{one}, Whole))
		}
		out = append(out, Query{Op: Or, Operands: append(joined, combine(And, apart)), oneWord: true})
	}
	return out
}

func appendLeaf(to []Query, p Pattern) []Query {
	if len(p.pieces) == 0 {
		return to
	}
	return append(to, Query{Op: Leaf, Pattern: p})
}

// Size returns the number of words and phrases.
func (q *Query) Size() int {
	if q.Op == Leaf || q.oneWord {
		return 1
	}
	size := 0
	for i := range q.Operands {
		size += q.Operands[i].Size()
	}
	return size
}

// Finds reports whether a text matches. The text comes from FoldText. An invisible character counts in the way that
// makes the text match: it hides no word that is wanted, and makes none that NOT excludes.
func (q *Query) Finds(text []byte) bool {
	return q.finds(text, bytes.Contains(text, []byte(seam)), false)
}

// finds is Finds. If negated is set, only a match counts that depends on no invisible character.
func (q *Query) finds(text []byte, seams, negated bool) bool {
	switch {
	case negated && q.oneWord:
		return false
	case negated && q.Op == Leaf:
		return q.Pattern.surelyIn(text, seams)
	case q.Op == Leaf:
		return q.Pattern.in(text, seams)
	case q.Op == Not:
		return !q.Operands[0].finds(text, seams, !negated)
	}
	oneIsEnough := q.Op == Or
	for i := range q.Operands {
		if q.Operands[i].finds(text, seams, negated) == oneIsEnough {
			return oneIsEnough
		}
	}
	return !oneIsEnough
}

// Required splits a query into the patterns that every match has, and the other queries that it must match.
func (q *Query) Required() (patterns []Pattern, others []Query) {
	switch q.Op {
	case Leaf:
		return []Pattern{q.Pattern}, nil
	case And:
		for i := range q.Operands {
			more, rest := q.Operands[i].Required()
			patterns, others = slices.Concat(patterns, more), slices.Concat(others, rest)
		}
		return patterns, others
	}
	return nil, []Query{*q}
}
