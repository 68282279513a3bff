package words

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var (
	// What the tools of eDiscovery have beyond foreignNotation: fields, comparisons, wildcards and functions.
	searchNotation = regexp.MustCompile(`^\pL+:["“„«(\[@#\pL\d]|^\pL+(?:[<>]=?|<>)["\d]|^\pL+[*?%]+\pL+\*?$|` +
		`\pL\|\|?\pL|^(?:ALL|ANY|NONE|WORDS|XRANK)\(|^(?i:from|to|in|has|before|after):$`)
	addressScheme = regexp.MustCompile(`^(?i:sips?|mailto|tel):`)
	wildcardEnd   = regexp.MustCompile(`\pL\*[\s"“”»]`)
	proximity     = regexp.MustCompile(`^(?i:o?near|adj|pre|w)/(?:\d+|[sp])$`)
)

// CheckNotation refuses a compliance search with a notation of another tool, such as Relativity, dtSearch, KQL or
// Lucene. As a word to find, the notation would narrow the search. Parse accepts many of these notations, because it
// also reads recorded searches.
func CheckNotation(text string) error {
	tokens := scanLine(text)
	isForeign := func(t token) bool {
		return t.kind == foreignToken ||
			isWord(t) && searchNotation.MatchString(t.text) && !addressScheme.MatchString(t.text)
	}
	if i := slices.IndexFunc(tokens, isForeign); i >= 0 {
		return fmt.Errorf("%s is a notation of other search tools; use %s, %s",
			tokens[i].text, operatorsWithNear, orQuote)
	}
	if slices.ContainsFunc(tokens, func(t token) bool { return isPhrase(t.text) && wildcardEnd.MatchString(t.text) }) {
		return errors.New("a phrase has no wildcards; write its words in full, or join them with NEAR/1 without quotes")
	}
	if word := innerWord(tokens, "and", "not"); word != "" {
		return fmt.Errorf("%q is an operator only in capitals; write %s, or put the phrase in quotes",
			word, strings.ToUpper(word))
	}
	return nil
}

// FirstProximity returns the first operator such as NEAR/5 or W/5 between two words of a line, or "".
func FirstProximity(line string) string {
	tokens := scan(line)
	for i := 1; i < len(tokens)-1; i++ {
		if proximity.MatchString(tokens[i].text) {
			return tokens[i].text
		}
	}
	return ""
}
