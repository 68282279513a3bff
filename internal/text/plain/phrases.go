package plain

import (
	"fmt"
	"regexp"
	"strings"
)

// Truncate returns the whole characters among the first maxBytes bytes of s. It drops bytes that are not UTF-8.
func Truncate(s string, maxBytes int) string {
	return strings.ToValidUTF8(s[:min(len(s), maxBytes)], "")
}

// Count returns a number with a noun whose plural ends in "s", such as "1 day" and "2 days".
func Count[N ~int | ~uint32 | ~uint64](n N, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// quotedOrRule matches a quoted name, or the number of a rule as refusals cite it.
var quotedOrRule = regexp.MustCompile(`"(?:[^"\\]|\\.)*"| \(rule [A-Z]\d+\)`)

// WithoutRules returns a text for users, who do not know rule numbers such as "(rule R23)". Quoted names stay as they
// are.
func WithoutRules(text string) string {
	return quotedOrRule.ReplaceAllStringFunc(text, func(match string) string {
		if strings.HasPrefix(match, `"`) {
			return match
		}
		return ""
	})
}
