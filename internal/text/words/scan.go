package words

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// token is a part of a typed query.
type token struct {
	kind tokenKind
	text string // of an operator, without invisible characters
}

type tokenKind int

const (
	termToken     tokenKind = iota // a word, a phrase in quotes, or only punctuation
	operatorToken                  // AND, OR or NOT
	foreignToken                   // an operator of other search tools
	openBracket
	closeBracket
	openQuote // that nothing closes
)

var (
	foreignOperator = regexp.MustCompile(
		`^(?:XOR|ANDNOT|(?:O?NEAR|ADJ)\d*|(?i:o?near|adj|pre|not|w)?/\d+|[Ww]?/[SsPp]|~\d+|&&|\|\|?)$`)
	// The bracket of a smiley is no bracket of the query.
	smiley     = regexp.MustCompile(`^\(-?[:;=](?:\s|$)`)
	smileyEyes = regexp.MustCompile(`[:;=]['-]?$`)
	// Nor is that of a smiley with another bracket.
	otherSmiley = regexp.MustCompile(`[:;=]['-]?[\[\]{}]$`)
	wildcard    = regexp.MustCompile(`\*|\pL\?\pL`)
)

// isPhrase reports whether a term is in quotes.
func isPhrase(term string) bool {
	first, _ := utf8.DecodeRuneInString(term)
	return isQuote(first)
}

// groupsWithOtherBracket reports whether a token begins or ends a group with a bracket that is not ( or ).
func groupsWithOtherBracket(t token) bool {
	if t.kind != termToken || isPhrase(t.text) || otherSmiley.MatchString(t.text) {
		return false
	}
	depth := 0
	for _, r := range t.text {
		if strings.ContainsRune("[{（［｛【", r) {
			depth++
		} else if strings.ContainsRune("]}）］｝】", r) {
			depth--
		}
	}
	return depth != 0
}

func isOperator(word string) bool { return word == "AND" || word == "OR" || word == "NOT" }

// isQuote reports whether a character is a double quotation mark of any language.
func isQuote(r rune) bool { return r == '"' || r > unicode.MaxASCII && Fold(string(r)) == `"` }

// scan splits a query into tokens. It accepts every text.
func scan(text string) []token {
	var tokens []token
	for {
		text = strings.TrimLeftFunc(text, func(r rune) bool { return unicode.IsSpace(r) || invisible(r) })
		if text == "" {
			return tokens
		}
		next, size := firstToken(text)
		tokens, text = append(tokens, next), text[size:]
	}
}

// firstToken returns the token with which a text begins, and its length in bytes.
func firstToken(text string) (token, int) {
	first, size := utf8.DecodeRuneInString(text)
	switch {
	case first == '(' && !smiley.MatchString(text):
		return token{kind: openBracket}, size
	case first == ')':
		return token{kind: closeBracket}, size
	case isQuote(first):
		if end := phraseLength(text); end > 0 {
			return token{termToken, text[:end]}, end
		}
		return token{kind: openQuote}, size
	}
	word := text[:wordLength(text)]
	switch visible := ReplaceInvisible(word, ""); {
	case isOperator(visible):
		return token{operatorToken, visible}, len(word)
	case foreignOperator.MatchString(visible):
		return token{foreignToken, visible}, len(word)
	}
	return token{termToken, word}, len(word)
}

// phraseLength returns the length of the phrase whose opening quote begins a text, or 0 if no quote closes it.
func phraseLength(text string) int {
	for at, r := range text {
		if at > 0 && isQuote(r) {
			return at + utf8.RuneLen(r)
		}
	}
	return 0
}

// wordLength returns the length of the word with which a text begins. Brackets that open inside it, as in f(x), are a
// part of it.
func wordLength(text string) int {
	const longestOperator = 32 // bytes, with invisible characters
	depth := 0
	for at := 0; at < len(text); {
		r, size := utf8.DecodeRuneInString(text[at:])
		switch {
		case unicode.IsSpace(r):
			return at
		case at <= longestOperator && (r == '(' || isQuote(r)) && endsAsOperator(text[:at]):
			return at
		case isQuote(r) && at > 0 && strings.ContainsRune(",;(", rune(text[at-1])):
			size = max(size, phraseLength(text[at:]))
		case r == '(':
			depth++
		case r == ')' && depth > 0:
			depth--
		case r == ')' && !smileyEyes.MatchString(text[max(at-2, 0):at]):
			return at
		}
		at += size
	}
	return len(text)
}

// endsAsOperator reports whether the beginning of a word is an operator, as in NOT(a) and NEAR(a b).
func endsAsOperator(beginning string) bool {
	visible := ReplaceInvisible(beginning, "")
	return isOperator(visible) || foreignOperator.MatchString(visible)
}

func hasKind(tokens []token, kind tokenKind) bool {
	return slices.ContainsFunc(tokens, func(t token) bool { return t.kind == kind })
}

// HasOperators reports whether a text has AND, OR or NOT outside quotes.
func HasOperators(text string) bool { return hasKind(scan(text), operatorToken) }

// FirstOperator returns the first word of a text that is an operator here or in other search tools, or "".
func FirstOperator(text string) string {
	for _, t := range scan(text) {
		if t.kind == operatorToken || t.kind == foreignToken {
			return t.text
		}
	}
	return ""
}

// EndsInBrackets reports whether a text has opened a bracket that it does not close.
func EndsInBrackets(text string) bool {
	depth := 0
	for _, t := range scan(text) {
		if t.kind == openBracket {
			depth++
		} else if t.kind == closeBracket && depth > 0 {
			depth--
		}
	}
	return depth > 0
}

// Outline returns a text of the same length with an x for each byte between quotation marks, so that what is left of
// brackets, signs and operators belongs to the query. isClosed is false if a quotation mark is opened and not closed.
func Outline(text string) (outline string, isClosed bool) {
	masked, at := []byte(text), 0
	isClosed = true
	for _, t := range scan(text) {
		isClosed = isClosed && t.kind != openQuote
		if t.kind != termToken {
			continue
		}
		at += strings.Index(text[at:], t.text)
		for rest := t.text; ; {
			quote := strings.IndexFunc(rest, isQuote)
			if quote < 0 || phraseLength(rest[quote:]) == 0 {
				break
			}
			start, length := at+len(t.text)-len(rest)+quote, phraseLength(rest[quote:])
			copy(masked[start:], `"`+strings.Repeat("x", length-2)+`"`)
			rest = rest[quote+length:]
		}
		at += len(t.text)
	}
	return string(masked), isClosed
}

// TypedTerms returns the words and phrases of a query as they were typed, including those after NOT.
func TypedTerms(text string) []string {
	var terms []string
	for _, t := range scan(text) {
		if t.kind == termToken {
			terms = append(terms, t.text)
		}
	}
	return terms
}

// hints explain words that are searched for as text, although they are operators in other search tools.
var hints = []struct {
	word *regexp.Regexp
	hint string
}{
	{regexp.MustCompile(`^(?i:and|or|not)$`),
		"and, or and not are operators only in capitals, and otherwise words to find"},
	{regexp.MustCompile(`^[-!]["“„«(\pL]`),
		"a - or ! before a word is searched for as text; to exclude a word, write NOT"},
	{regexp.MustCompile(`^\+["“„«(\pL]`),
		"a + before a word is searched for as text; every word is required without it"},
	{regexp.MustCompile(`^\pL+:["“„«(\pL\d]`),
		"a word such as field:value is searched for as text, and selects no field"},
	{regexp.MustCompile(`^\pL+(?:[*?]+\pL+|~\d*)$`),
		"*, ? and ~ in a word are searched for as text, and are no wildcards"},
	{regexp.MustCompile(`\pL(?:&&|\|\|?)\pL`),
		"&& and | in a word are searched for as text; write AND or OR"},
}

// Hint says which part of a valid query may not mean what its author thinks, or returns "". It quotes no word.
func Hint(text string) string {
	for _, term := range TypedTerms(text) {
		if isPhrase(term) {
			if wildcard.MatchString(term) {
				return "* and ? in a phrase are no wildcards; write its words in full"
			}
			continue
		}
		for _, h := range hints {
			if h.word.MatchString(term) {
				return h.hint
			}
		}
	}
	return ""
}
