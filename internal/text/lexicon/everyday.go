package lexicon

import (
	"fmt"
	"slices"
	"strings"
)

// everydayWords are frequent English words that equal another word, or an abbreviation, but for their punctuation.
var everydayWords = strings.Fields("I'd I'll he'll she'd she'll we'd we'll we're who're am as it so us")

// WarningAboutEverydayWord says which frequent word a term matches because punctuation is ignored, as shell matches
// "she'll" and U.S. matches "us". It returns "" if there is none, or if one of the terms is an exception for that word.
// The term is the subject.
func WarningAboutEverydayWord(term string, terms []string, options Options) string {
	letters := withoutPunctuation.Replace(term)
	for _, word := range everydayWords {
		if !strings.EqualFold(letters, withoutPunctuation.Replace(word)) || isSameWord(term, word) {
			continue
		}
		isException := func(other string) bool { return IsException(other) && isSameWord(other[1:], word) }
		alone, err := Compile([]string{term}, options)
		if err == nil && len(alone.Find(word)) > 0 && !slices.ContainsFunc(terms, isException) {
			return fmt.Sprintf("also matches %q; if you do not mean that, add the exception !%s", word, word)
		}
	}
	return ""
}

var withoutPunctuation = strings.NewReplacer("'", "", "’", "", ".", "", `"`, "")

func isSameWord(term, word string) bool {
	return strings.EqualFold(strings.ReplaceAll(strings.Trim(term, `" `), "’", "'"), word)
}
