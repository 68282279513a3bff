package plain

import (
	"fmt"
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
