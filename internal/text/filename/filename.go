// Package filename reads the names of shared files as the systems of their receivers will.
package filename

import (
	"path"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"parley/internal/text/plain"
)

// Clean returns the name under which a file is shown and saved. It has no directories, nothing that is invisible or changes the
// direction of text, no run of blanks, and no dots or blanks at its end, which Windows and browsers drop. A colon, which names
// a stream of another file on Windows, becomes "_".
func Clean(name string) string {
	var out []rune
	last, joiner := ' ', rune(0) // the last visible character, and a joiner after it
	for _, r := range path.Base(strings.ReplaceAll(strings.ToValidUTF8(name, ""), `\`, "/")) {
		switch {
		case r == '\u200c', r == '\u200d': // part of the spelling in Persian, in Indian scripts and in emoji
			joiner = r
		case unicode.Is(unicode.Variation_Selector, r) && beyondASCII(last):
			out = append(out, r)
		case invisible(r), unicode.IsSpace(r) && unicode.IsSpace(last):
		default:
			if joiner != 0 && beyondASCII(last) && beyondASCII(r) {
				out = append(out, joiner)
			}
			out, last, joiner = append(out, r), r, 0
		}
	}
	name = strings.TrimRightFunc(strings.ReplaceAll(string(out), ":", "_"), func(r rune) bool { return r == '.' || unicode.IsSpace(r) })
	if name == "" || name == "/" {
		return "file"
	}
	return name
}

func beyondASCII(r rune) bool { return r >= utf8.RuneSelf && !unicode.IsSpace(r) }

func invisible(r rune) bool {
	return plain.Steers(r) || unicode.In(r, unicode.Cf, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector)
}

// HasType reports whether some receiver takes a name for one that ends in an extension, such as "bat" or "tar.gz". Besides what
// Clean drops, receivers ignore case, may turn full-width forms into ASCII, and may end the name at a colon.
func HasType(name, extension string) bool {
	end := "." + fold(strings.TrimPrefix(extension, "."))
	if strings.HasSuffix(Clean(fold(Clean(name))), end) {
		return true
	}
	// A colon before a blank is punctuation, as in "example.com: prices.txt".
	for part := range strings.SplitSeq(strings.ReplaceAll(fold(name), ": ", "_ "), ":") {
		if strings.HasSuffix(Clean(part), end) {
			return true
		}
	}
	return false
}

func fold(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case invisible(r):
			return -1
		case r == '。':
			return '.'
		}
		return unicode.ToLower(unicode.ToUpper(r))
	}, norm.NFKC.String(s))
}
