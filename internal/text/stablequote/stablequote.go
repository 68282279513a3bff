// Package stablequote quotes the texts in archives and proofs. Verifiers of other releases compare them, so the result
// must not change with the version of Go.
package stablequote

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/rangetable"
)

var unicode15 = rangetable.Assigned("15.0.0")

// Quote is strconv.Quote as of Unicode 15, which escapes all later characters.
func Quote(s string) string {
	var quoted strings.Builder
	for _, r := range strconv.Quote(s) {
		switch {
		case unicode.Is(unicode15, r):
			quoted.WriteRune(r)
		case r <= 0xffff:
			fmt.Fprintf(&quoted, `\u%04x`, r)
		default:
			fmt.Fprintf(&quoted, `\U%08x`, r)
		}
	}
	return quoted.String()
}
