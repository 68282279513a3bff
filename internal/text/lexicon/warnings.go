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

// listSyntax is what a list in a document has around its terms. A term with it matches only texts that have it too.
var listSyntax = []struct {
	pattern *regexp.Regexp
	warning string
}{
	{regexp.MustCompile(`^(\(?(\d{1,4}(\.\d{1,3})*|[a-z]|[ivx]{2,5})[.):]|\[\d{1,4}\]|\d{1,4} [-–—])\s+\S|` +
		`^\d{1,4}[.)]\pL`),
		"looks like a numbered item, but its number is a part of the term; remove the numbering"},
	{regexp.MustCompile(`^(#+(\s|$)|;|--\s)|\s(#|//|--)\s`),
		"looks as if it has a comment, but the whole line is the term; remove the comment"},
	{regexp.MustCompile(`\pL\*?"?\s*[,;|，、；]\s*"?\pL|\pL\*? / \pL`),
		"looks like several terms, but is matched as one phrase; if you mean several, write one on each line"},
}

// companySuffix is the end of a name such as "Acme, Inc.", whose comma separates no terms.
var companySuffix = regexp.MustCompile(
	`(?i),\s*(inc|incorporated|ltd|llc|l\.?l?\.?p|plc|corp|co|n\.?a|s\.?a|[js]r)\.?"?$`)

// listWarning says which syntax of a list a term has, or returns "". Quotes mark a phrase that is meant as it is.
func listWarning(term string) string {
	if strings.HasPrefix(term, `"`) && strings.HasSuffix(term, `"`) && strings.Count(term, `"`) == 2 {
		return ""
	}
	term = companySuffix.ReplaceAllString(term, "")
	for _, syntax := range listSyntax {
		if syntax.pattern.MatchString(term) {
			return syntax.warning
		}
	}
	return ""
}

// WarningAbout says how a valid term may not mean what its author thinks, or returns "". The term is the subject.
func WarningAbout(term string, options Options) string {
	body := strings.TrimSpace(strings.TrimPrefix(term, "!"))
	switch {
	case strings.HasPrefix(body, "/"):
		if operatorAfterPattern.MatchString(body) {
			return "is one pattern, because patterns take no operators; write one on each line"
		}
		return ""
	case watchListHeader.MatchString(term):
		return `is matched as a term; if it is the header of a column, change it to "term"`
	case options.Operators && !IsException(term):
		if hint := words.LineHint(term); hint != "" {
			return hint
		}
	case words.LooksLikeQuery(body):
		if IsException(term) {
			return "is one phrase, because exceptions take no operators; write one on each line"
		}
		return "looks like a query, but is matched as a phrase; AND, OR, NOT and NEAR/5 need operators (--operators)"
	case words.LooksLikePattern(body):
		return "looks like a pattern, but is matched as a phrase; put a pattern between slashes"
	}
	return listWarning(body)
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
