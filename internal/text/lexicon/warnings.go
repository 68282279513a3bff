package lexicon

import (
	"regexp"
	"strings"

	"parley/internal/text/words"
)

var (
	operatorAfterPattern = regexp.MustCompile(`/i? (AND|OR|NOT|NEAR/\d+) `)
	watchListHeader      = regexp.MustCompile(`(?i)^(ticker|symbol|isin|cusip|issuer)s?$`)
)

// WarningAbout says how a valid term may not mean what its author thinks, or returns "". The term is the subject.
func WarningAbout(term string, options Options) string {
	body := strings.TrimSpace(strings.TrimPrefix(term, "!"))
	switch {
	case strings.HasPrefix(body, "/"):
		if operatorAfterPattern.MatchString(body) {
			return "is one pattern, because patterns take no operators; write one on each line"
		}
	case watchListHeader.MatchString(term):
		return `is matched as a term; if it is the header of a column, change it to "term"`
	case options.Operators && !IsException(term):
		return words.LineHint(term)
	case words.LooksLikeQuery(body):
		if IsException(term) {
			return "is one phrase, because exceptions take no operators; write one on each line"
		}
		return "looks like a query, but is matched as a phrase; AND, OR, NOT and NEAR/5 need operators (--operators)"
	case words.LooksLikePattern(body):
		return "looks like a pattern, but is matched as a phrase; put a pattern between slashes"
	}
	return ""
}

// HasOperator reports whether a term has one of some operators, if operators are on. It is quick for most terms.
func HasOperator(term string, operators ...string) bool {
	for _, operator := range operators {
		if strings.Contains(term, operator) {
			return !IsException(term) && !strings.HasPrefix(term, "/") && words.FirstOperator(term) != ""
		}
	}
	return false
}
