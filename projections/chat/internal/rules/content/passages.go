package content

import (
	"slices"
	"strings"

	"parley/internal/rules/chatcmd"
	"parley/internal/text/lexicon"
)

// Limits of what the record of a match quotes from a file, for each policy.
const (
	maxQuotedMatches  = 20
	maxQuotedPerTerm  = 4 // a line with operators has a match for each operand
	passageSideBytes  = 150
	passageMatchBytes = 500
)

// findingsIn returns the first terms that match a text, and the passages around them.
func findingsIn(text string, matches []lexicon.Match) (found chatcmd.PolicyFindings) {
	quoted := map[string][]string{} // by term
	var spans []lexicon.Match
	for _, m := range matches {
		words, known := quoted[m.Term]
		matched := strings.ToLower(text[m.Start:m.End])
		switch {
		case !known && len(found.Terms) < maxRecordedTerms:
			found.Terms = append(found.Terms, m.Term)
		case !known, len(spans) >= maxQuotedMatches, len(words) == maxQuotedPerTerm, slices.Contains(words, matched):
			continue
		}
		quoted[m.Term] = append(words, matched)
		spans = append(spans, m)
	}
	for i := 0; i < len(spans); {
		start, end := max(0, spans[i].Start-passageSideBytes), 0
		first, last := spans[i].Start, 0
		for ; i < len(spans) && (end == 0 || spans[i].Start-passageSideBytes <= end); i++ {
			last = max(last, min(spans[i].End, spans[i].Start+passageMatchBytes))
			end = min(len(text), last+passageSideBytes)
		}
		found.Passages = append(found.Passages, passage(text, start, first, last, end))
	}
	return found
}

// passage returns text[start:end] without the words that these limits cut, but with all of text[first:last].
func passage(text string, start, first, last, end int) string {
	const blanks = " \t\n"
	var before, after string
	if start > 0 {
		before = "… "
		start += strings.IndexAny(text[start:first], blanks) + 1
	}
	if end < len(text) {
		after = " …"
		if blank := strings.LastIndexAny(text[last:end], blanks); blank >= 0 {
			end = last + blank
		}
	}
	return before + strings.TrimSpace(strings.ToValidUTF8(text[start:end], "")) + after
}
