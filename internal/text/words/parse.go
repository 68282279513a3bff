package words

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Limits of a query with operators.
const (
	MaxQueryBytes = 1024
	MaxQueryTerms = 32 // words and phrases
	MaxQueryDepth = 8  // brackets within brackets
)

const orQuote = "or put it in quotes to find it as text"

var (
	errOpenBracket   = errors.New("a bracket is opened and not closed; add ), " + orQuote)
	errStrayBracket  = errors.New("a bracket is closed that was not opened; add (, " + orQuote)
	errOtherBracket  = errors.New("only round brackets group words; replace the other bracket by ( or ), " + orQuote)
	errEmptyBrackets = errors.New("a pair of brackets has no word; add one, or remove the brackets")
	errOpenQuote     = errors.New("a quotation mark is opened and not closed; add the second one, or remove it")
	errOnlyNot       = errors.New("NOT only narrows a search; add a word that the messages must have, " +
		"as in: merger NOT lunch")
)

// Parse reads a query as people type it. Its error explains the mistake to them.
//
//	query = all { "OR" all }
//	all   = one { [ "AND" ] one }
//	one   = "NOT" one | "(" query ")" | word | phrase in quotes
//
// Only capitals are operators. NOT excludes whole words whatever part says, or with a * at the end their beginnings. So
// a wider part never finds less. A query that would match a text without any of its words is refused.
//
// A text without AND, OR and NOT means what AllOf says. Recorded searches are read again with this function, so the
// meaning of a query that it accepts must not change.
func Parse(text string, part Part) (Query, error) {
	return parse(text, scan(text), part, "AND, OR or NOT")
}

// ParseWithNear is Parse with the operator NEAR/5, which binds most tightly. Query.Finds takes it for AND, so the
// caller must check the distance.
func ParseWithNear(text string, part Part) (Query, error) {
	return parse(text, scanWithNear(text), part, operatorsWithNear)
}

const operatorsWithNear = "AND, OR, NOT or NEAR/5"

// parse names the operators in its errors.
func parse(text string, tokens []token, part Part, operators string) (Query, error) {
	plain := AllOf(text, part)
	if plain.Size() == 0 {
		return plain, nil
	}
	if err := checkTokens(tokens, operators); err != nil {
		return Query{}, err
	}
	if EndsInBrackets(text) {
		return Query{}, errOpenBracket
	}
	if !hasKind(tokens, operatorToken) {
		return plain, nil
	}
	if slices.ContainsFunc(tokens, groupsWithOtherBracket) {
		return Query{}, errOtherBracket
	}
	if len(text) > MaxQueryBytes {
		return Query{}, fmt.Errorf("the query has %d bytes; the maximum is %d", len(text), MaxQueryBytes)
	}
	p := parser{rest: slices.DeleteFunc(tokens, isPunctuation), part: part}
	q, err := p.any()
	switch {
	case err != nil:
		return Query{}, err
	case len(p.rest) > 0:
		return Query{}, errStrayBracket
	case q.Size() > MaxQueryTerms:
		return Query{}, fmt.Errorf("there are %d words to find; the maximum is %d", q.Size(), MaxQueryTerms)
	case q.Finds(nil):
		return Query{}, errOnlyNot
	}
	return q, nil
}

func isPunctuation(t token) bool { return t.kind == termToken && len(leaves(t.text, Whole)) == 0 }

// checkTokens refuses the tokens that no query can have.
func checkTokens(tokens []token, operators string) error {
	for _, t := range tokens {
		switch t.kind {
		case openQuote:
			return errOpenQuote
		case foreignToken:
			return fmt.Errorf("%s is not an operator of this search; use %s, %s", t.text, operators, orQuote)
		case termToken:
			parts := strings.FieldsFunc(t.text, invisible)
			if i := slices.IndexFunc(parts, isOperator); i >= 0 && !strings.ContainsFunc(t.text, isQuote) {
				return fmt.Errorf("an invisible character joins %s to a word; type a space there, %s",
					parts[i], orQuote)
			}
		}
	}
	return nil
}

// parser has a method for each rule of the grammar.
type parser struct {
	rest     []token
	last     token // that was taken
	part     Part
	depth    int  // of brackets
	negated  bool // by an odd number of NOTs
	verbatim bool // leaves have a Term, and no Pattern
}

func (p *parser) next(want token) bool { return len(p.rest) > 0 && p.rest[0] == want }

func (p *parser) take(want token) bool {
	if !p.next(want) {
		return false
	}
	p.last, p.rest = want, p.rest[1:]
	return true
}

var (
	andToken   = token{operatorToken, "AND"}
	orToken    = token{operatorToken, "OR"}
	notToken   = token{operatorToken, "NOT"}
	openToken  = token{kind: openBracket}
	closeToken = token{kind: closeBracket}
)

func (p *parser) any() (Query, error) {
	return p.list(Or, p.all, func() bool { return p.take(orToken) })
}

func (p *parser) all() (Query, error) {
	return p.list(And, p.one, func() bool {
		return p.take(andToken) || len(p.rest) > 0 && !p.next(orToken) && !p.next(closeToken)
	})
}

// list reads one operand, and more as long as another follows.
func (p *parser) list(op Op, operand func() (Query, error), another func() bool) (Query, error) {
	var operands []Query
	for more := true; more; more = another() {
		q, err := operand()
		if err != nil {
			return Query{}, err
		}
		operands = append(operands, q)
	}
	return combine(op, operands), nil
}

func (p *parser) one() (Query, error) {
	if p.take(notToken) {
		p.negated = !p.negated
		q, err := p.one()
		p.negated = !p.negated
		return Query{Op: Not, Operands: []Query{q}}, err
	}
	return p.near()
}

func (p *parser) operand() (Query, error) {
	switch {
	case p.take(openToken):
		return p.inBrackets()
	case len(p.rest) > 0 && p.rest[0].kind == termToken:
		term := p.rest[0]
		p.take(term)
		if p.verbatim {
			return Query{Op: Leaf, Term: unquoted(term.text)}, nil
		}
		return AllOf(term.text, p.partOf(term.text)), nil
	case p.last.kind == operatorToken:
		return Query{}, fmt.Errorf("%s needs a word after it; add one, %s", p.last.text, orQuote)
	case len(p.rest) > 0 && p.rest[0].kind == operatorToken:
		return Query{}, fmt.Errorf("%s needs a word before it; add one, %s", p.rest[0].text, orQuote)
	case p.last == openToken:
		return Query{}, errEmptyBrackets
	}
	return Query{}, errStrayBracket
}

func (p *parser) inBrackets() (Query, error) {
	if p.depth == MaxQueryDepth {
		return Query{}, fmt.Errorf("brackets are nested too deeply; the maximum is %d levels", MaxQueryDepth)
	}
	p.depth++
	q, err := p.any()
	p.depth--
	if err == nil && !p.take(closeToken) {
		err = errOpenBracket
	}
	return q, err
}

// partOf returns which part of a word in a text is enough for a term.
func (p *parser) partOf(term string) Part {
	switch {
	case !p.negated:
		return p.part
	case strings.HasSuffix(term, "*"):
		return Beginning
	}
	return Whole
}
