package words

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file reads the lines of content policies with the parser of searches.

const nearPrefix = "NEAR/"

var (
	nearOperator = regexp.MustCompile(`^NEAR/\d{1,3}$`)
	// What supervision tools have beyond foreignOperator: proximity, fuzzy words, weights, signs and wildcards.
	foreignNotation = regexp.MustCompile(`^(?i:o?near|around|within|adj|pre|w|n)[/(:=~{\[]-?\d|^O?NEAR[/:=]|` +
		`^(?i:o?near)\(|^(?:FOLLOWED_?BY|NOTNEAR|AND[/_](?:OR|NOT))\b|.[~^]\d*$|^[-+!]["“„«(\pL]|&&|^\pL+\?+\pL+\*?$|` +
		`^\pL+%$|^\pL{3,}\(e?s\)$|^(?i:body|content|text|subject|title|from|to):\S`)
	// Notations that also occur in phrases and names: wear N95 masks, pump & dump, why?
	ambiguousNotation = regexp.MustCompile(`^[^"“„«]*(?:\S [WN]\d{1,2} \S|\b\p{Ll}+\*? [&+] \p{Ll})|` +
		`(?:^|\(|OR |AND |NOT |/\d+ )\p{Ll}+[!?](?:$|[ )])`)
	patternNotation = regexp.MustCompile(
		`\\[dwsbDWSB](?:\PL|$)|^\\b|\\[.+?(]|\\p[L{]|\{\d+(?:,\d*)?\}|[)\].][?+]|[)\].]\*.|\.\*|\(\?|\||` +
			`\[\^?\w-\w|\pL\[\S+\]|\[\S+\]\pL|^\^\S|\pL{4}\$$|^/.+/i?$`)

	errNearOperand = errors.New("each side of NEAR must be a word, a phrase, or several of them with OR in brackets")
	errLineOnlyNot = errors.New("NOT only narrows a line; add a word that the text must have, as in: gift NOT birthday")
	errNoOperator  = errors.New("an operator is missing beside a bracket or a phrase in quotes; " +
		"add AND, OR or NEAR/0, or put the whole phrase in quotes")
)

// ParseLine reads a line of a content policy. The caller matches the leaves, so the result is not for Finds. The
// grammar is that of Parse, with these differences:
//
//   - Words that follow each other are one phrase, and so is a whole line without an operator.
//   - AND may be left out only before NOT.
//   - NEAR/5 is an operator, and binds most tightly.
//   - More notations of other tools are refused, because nobody notices that a line never matches.
func ParseLine(line string) (Query, error) {
	tokens := scanLine(line)
	if err := checkLine(tokens); err != nil {
		return Query{}, err
	}
	if !hasKind(tokens, operatorToken) {
		return Query{Op: Leaf, Term: unquoted(line)}, nil
	}
	if slices.ContainsFunc(tokens, groupsWithOtherBracket) {
		return Query{}, errOtherBracket
	}
	tokens = joinWords(tokens)
	p := parser{rest: tokens, verbatim: true}
	q, err := p.any()
	switch {
	case err != nil:
		return Query{}, err
	case len(p.rest) > 0:
		return Query{}, errStrayBracket
	case lacksOperator(tokens):
		return Query{}, errNoOperator
	case holdsWithoutWords(q):
		return Query{}, errLineOnlyNot
	}
	return q, nil
}

// LooksLikeQuery reports whether a line has an operator of ParseLine or of another tool, outside quotes.
func LooksLikeQuery(line string) bool {
	tokens := scanLine(line)
	if len(tokens) == 1 && !strings.ContainsAny(line, "~&?") { // such as the ticker OR
		return false
	}
	return hasKind(tokens, operatorToken) || hasKind(tokens, foreignToken)
}

// LooksLikePattern reports whether a line has a part of a regular expression, outside quotes.
func LooksLikePattern(line string) bool {
	if !strings.ContainsAny(line, `\{[?+*|^$/`) {
		return false
	}
	outsideQuotes := line
	for _, t := range scan(line) {
		if isPhrase(t.text) {
			outsideQuotes = strings.Replace(outsideQuotes, t.text, " ", 1)
		} else if patternNotation.MatchString(t.text) {
			return true
		}
	}
	return patternNotation.MatchString(outsideQuotes)
}

// LineHint says how a line that ParseLine accepts may not mean what its author thinks, or returns "".
func LineHint(line string) string {
	tokens := scanLine(line)
	switch {
	case slices.Contains(tokens, notToken) && !slices.Contains(tokens, andToken) && inCapitals(tokens):
		return "excludes the words after NOT; write AND NOT if you mean that, or put the phrase in quotes"
	case innerWord(tokens, "and") != "":
		return "is one phrase; write AND for the operator, or put the phrase in quotes"
	case ambiguousNotation.MatchString(line):
		return "has a word or sign that is an operator in other tools, but text here; " +
			"use AND, NEAR/5 or *, or put the phrase in quotes"
	}
	return ""
}

// scanWithNear is scan with the operator NEAR/5.
func scanWithNear(text string) []token {
	tokens := scan(text)
	for i, t := range tokens {
		if t.kind == foreignToken && nearOperator.MatchString(t.text) {
			tokens[i].kind = operatorToken
		}
	}
	return tokens
}

// scanLine is scan with the operators of a line.
func scanLine(line string) []token {
	tokens := scanWithNear(line)
	for i, t := range tokens {
		pair := ""
		if i+1 < len(tokens) {
			pair = t.text + " " + tokens[i+1].text
		}
		switch {
		case pair == "BUT NOT", pair == "FOLLOWED BY", pair == "PRECEDED BY":
			tokens[i] = token{foreignToken, pair}
		case t.text == "WITHIN" && !inCapitals(tokens), isWord(t) && foreignNotation.MatchString(t.text):
			tokens[i].kind = foreignToken
		}
	}
	return tokens
}

func checkLine(tokens []token) error {
	if i := slices.IndexFunc(tokens, func(t token) bool { return t.kind == foreignToken }); i >= 0 {
		if tokens[i].text == "NEAR" {
			return errors.New("NEAR without a slash and a number is an unknown notation; write NEAR/5, " + orQuote)
		}
		return fmt.Errorf("%s is an unknown notation; use AND, OR, NOT or NEAR/5, %s", tokens[i].text, orQuote)
	}
	isQuoted := func(t token) bool { return isPhrase(t.text) }
	doubtful := []string{"or"} // the others are frequent in phrases: pump and dump, do not tell
	if hasKind(tokens, operatorToken) || slices.ContainsFunc(tokens, isQuoted) {
		doubtful = append(doubtful, "and", "not", "near")
	}
	if word := innerWord(tokens, doubtful...); word != "" {
		return fmt.Errorf("%q is no operator; write AND, OR, NOT or NEAR/5 in capitals, or put the phrase in quotes",
			word)
	}
	if len(tokens) > 1 && isQuoted(tokens[0]) && isQuoted(tokens[len(tokens)-1]) && !hasKind(tokens, operatorToken) {
		return errors.New("the line has several phrases in quotes; put AND or OR between them")
	}
	return checkTokens(tokens, operatorsWithNear)
}

// innerWord returns the first token between two others that is one of some words in any case, and no operator.
func innerWord(tokens []token, words ...string) string {
	for i := 1; i < len(tokens)-1; i++ {
		if isWord(tokens[i]) && slices.Contains(words, strings.ToLower(tokens[i].text)) {
			return tokens[i].text
		}
	}
	return ""
}

func isWord(t token) bool { return t.kind == termToken && !isPhrase(t.text) }

func unquoted(term string) string { return strings.TrimSpace(strings.TrimFunc(term, isQuote)) }

// joinWords makes one token of words that follow each other.
func joinWords(tokens []token) (joined []token) {
	for i, t := range tokens {
		if i > 0 && isWord(t) && isWord(tokens[i-1]) {
			joined[len(joined)-1].text += " " + t.text
		} else {
			joined = append(joined, t)
		}
	}
	return joined
}

// lacksOperator reports whether an operand follows another one directly.
func lacksOperator(tokens []token) bool {
	for i := 1; i < len(tokens); i++ {
		before, after := tokens[i-1].kind, tokens[i].kind
		if (before == termToken || before == closeBracket) && (after == termToken || after == openBracket) {
			return true
		}
	}
	return false
}

// near reads one operand, and those that NEAR joins to it. A user's search has no such token.
func (p *parser) near() (Query, error) {
	left, err := p.operand()
	if err != nil {
		return Query{}, err
	}
	for len(p.rest) > 0 && p.rest[0].kind == operatorToken && strings.HasPrefix(p.rest[0].text, nearPrefix) {
		p.take(p.rest[0])
		distance, err := strconv.Atoi(strings.TrimPrefix(p.last.text, nearPrefix))
		if err != nil {
			return Query{}, err
		}
		right, err := p.operand()
		if err != nil {
			return Query{}, err
		}
		left = Query{Op: Near, Operands: []Query{left, right}, Distance: distance}
		if lacksPosition(left) {
			return Query{}, errNearOperand
		}
	}
	return left, nil
}

func lacksPosition(q Query) bool {
	return q.Op == And || q.Op == Not || slices.ContainsFunc(q.Operands, lacksPosition)
}

// holdsWithoutWords reports whether a line matches a text that has none of its terms.
func holdsWithoutWords(q Query) bool {
	switch q.Op {
	case Not:
		return !holdsWithoutWords(q.Operands[0])
	case Or:
		return slices.ContainsFunc(q.Operands, holdsWithoutWords)
	case And:
		return !slices.ContainsFunc(q.Operands, func(operand Query) bool { return !holdsWithoutWords(operand) })
	default:
		return false
	}
}
