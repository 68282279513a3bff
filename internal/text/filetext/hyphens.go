package filetext

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"parley/internal/text/words"
)

// A hyphen at the end of a line may split a word ("kick-back") or belong to it ("third-party"). Nothing tells which, so
// one spelling goes into the running text, and the other becomes a label.

// maxHalf is the most bytes of a word that are looked at on each side of a hyphen.
const maxHalf = 80

// labelSplitWords adds the words that hyphens at the ends of lines may have split.
func (r *reading) labelSplitWords(source string) {
	for before, rest, found := strings.Cut(source, "-"); found; before, rest, found = strings.Cut(rest, "-") {
		if after, atLineEnd := cutLineEnd(rest); atLineEnd {
			if first, second, ok := halves(before, after); ok {
				r.labelSpelling(first + second)
			}
		}
	}
}

// pdfHyphens replaces the characters with which PDFium marks a hyphen that ended a line.
var pdfHyphens = strings.NewReplacer("\x02", "-\n", "\ufffe", "-\n", "\u00ad\r", "-\r", "\u00ad\n", "-\n",
	"\u2010\r", "-\r", "\u2010\n", "-\n")

// joinPDFLines joins the words of a PDF text that were split at the end of a line, and spells out its ligatures.
func (r *reading) joinPDFLines(source string) string {
	var joined strings.Builder
	rest := pdfHyphens.Replace(withoutPresentationForms(source))
	for {
		before, after, found := strings.Cut(rest, "-")
		joined.WriteString(before)
		if !found {
			return joined.String()
		}
		rest = after
		next, atLineEnd := cutLineEnd(after)
		first, second, ok := halves(before, next)
		if !atLineEnd || !ok {
			joined.WriteByte('-')
			continue
		}
		rest = next
		last, _ := utf8.DecodeLastRuneInString(first)
		initial, _ := utf8.DecodeRuneInString(second)
		if unicode.IsLetter(last) && unicode.IsLetter(initial) && (unicode.IsUpper(last) || !unicode.IsUpper(initial)) {
			r.labelSpelling(first + "-" + second)
		} else { // as in "Smith-Jones" and "4711-0815"
			joined.WriteByte('-')
			r.labelSpelling(first + second)
		}
	}
}

// cutLineEnd returns what follows the line end at the start of a text, and whether there is one.
func cutLineEnd(s string) (after string, found bool) {
	after = strings.TrimLeft(s, " \t\r\n")
	return after, strings.ContainsAny(s[:len(s)-len(after)], "\r\n")
}

// halves returns the word at the end of one text and the word at the start of another, and whether both exist.
func halves(before, after string) (first, second string, ok bool) {
	before, after = before[max(0, len(before)-maxHalf):], after[:min(len(after), maxHalf)]
	first = before[len(strings.TrimRightFunc(before, words.IsLetter)):]
	second = after[:len(after)-len(strings.TrimLeftFunc(after, words.IsLetter))]
	return first, second, first != "" && second != ""
}

// withoutPresentationForms replaces ligatures, and the shapes of Arabic letters, with the letters that people type.
func withoutPresentationForms(s string) string {
	var letters strings.Builder
	for _, c := range s {
		if c >= 0xfb00 && c <= 0xfdff || c >= 0xfe70 && c <= 0xfefc {
			letters.WriteString(norm.NFKC.String(string(c)))
		} else {
			letters.WriteRune(c)
		}
	}
	return letters.String()
}
