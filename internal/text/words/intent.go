package words

import (
	"errors"
	"slices"
	"strings"
	"unicode"
)

var errCapitals = errors.New("NOT is no operator if all words are in capitals; " +
	"to exclude a word, write the other words in lower case, and to find the phrase, put it in quotes")

// Intent says how a typed search is meant.
type Intent struct {
	Boolean bool  // AND, OR and NOT are its operators. Otherwise it means what AllOf says
	Doubt   error // why it is only words, although it looks like more; the person must be told
}

// IntentOf decides whether a text is a query with operators. People also search for sentences and code, which may have
// a lone bracket, && or NOT. So a mistake is an error only if the text is plainly a query: it has an operator between
// two words, and is no sentence in capitals.
func IntentOf(text string) (Intent, error) {
	_, mistake := Parse(text, Inside)
	return intentOf(scan(text), mistake)
}

// IntentWithNear is IntentOf for a search that has NEAR/5. mistake says why the text is no valid query, or is nil.
func IntentWithNear(text string, mistake error) (Intent, error) {
	return intentOf(scanWithNear(text), mistake)
}

func intentOf(tokens []token, mistake error) (Intent, error) {
	shouted := inCapitals(tokens)
	switch {
	case shouted && slices.Contains(tokens, notToken) && !hasKind(tokens, openBracket):
		return Intent{Doubt: errCapitals}, nil // DO NOT MERGE would exclude the very message that is wanted
	case mistake == nil:
		return Intent{Boolean: hasKind(tokens, operatorToken)}, nil
	case shouted || !hasOperatorBetweenWords(tokens):
		return Intent{Doubt: mistake}, nil
	}
	return Intent{}, mistake
}

// inCapitals reports whether the words and phrases have capitals, and no letter in lower case.
func inCapitals(tokens []token) bool {
	has := func(isLetter func(rune) bool) bool {
		return slices.ContainsFunc(tokens, func(t token) bool {
			return t.kind == termToken && strings.ContainsFunc(t.text, isLetter)
		})
	}
	return has(unicode.IsUpper) && !has(unicode.IsLower)
}

func hasOperatorBetweenWords(tokens []token) bool {
	for i, t := range tokens {
		if t.kind == operatorToken && hasKind(tokens[:i], termToken) && hasKind(tokens[i+1:], termToken) {
			return true
		}
	}
	return false
}
