package words

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// An invisible character between two letters may be inside a word or between two words, and nothing tells which. So a
// folded text keeps a seam in its place, which a pattern takes either for nothing or for the end of a word.
const seam = "\u200b"

// invisible reports whether a character is default-ignorable, or another format character.
func invisible(r rune) bool {
	return r > unicode.MaxASCII &&
		unicode.In(r, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
}

// HasInvisible reports whether a text has an invisible character, such as a zero-width space or a soft hyphen.
func HasInvisible(text string) bool { return strings.ContainsFunc(text, invisible) }

// ReplaceInvisible puts another text in the place of each run of invisible characters between visible ones, and drops
// those at the ends.
func ReplaceInvisible(text, by string) string {
	return strings.Join(strings.FieldsFunc(text, invisible), by)
}

// FoldText returns the form of a text in which a Pattern or a Query is looked for. It is Fold, except that no invisible
// character hides a word. Further readings of the text can only make a query find it, never exclude it. Indexes store
// this form, so a change needs new versions of them.
func FoldText(text string, readings ...string) string {
	isLetter := func(r rune) bool { return classOf(r) == letter }
	folded := foldWithSeams(text, isLetter)
	if seen := withoutInnerMarks(text); seen != text {
		folded += "\n" + string(readingSeparator) + "\n" + foldWithSeams(seen, isLetter)
	}
	for _, reading := range readings {
		folded += "\n" + string(readingSeparator) + "\n" + FoldText(reading)
	}
	return folded
}

// readingSeparator is between two readings of a text, and no phrase reaches across it. Fold drops this character, so
// an author cannot break a phrase with it.
const readingSeparator = '\u2063'

// wordJoiner is beside the marks of a style that begins or ends inside a word. Package mrkdwn writes it.
const wordJoiner = "\u2060"

var marksAsJoiners = strings.NewReplacer("*", wordJoiner, "_", wordJoiner, "~", wordJoiner, "`", wordJoiner)

// withoutInnerMarks returns a text whose lines with a style inside a word are as readers see them. That is only a
// second reading, because a mark may be an ordinary character.
func withoutInnerMarks(text string) string {
	if !strings.Contains(text, wordJoiner) {
		return text
	}
	var out strings.Builder
	for line := range strings.Lines(text) {
		if strings.Contains(line, wordJoiner) {
			line = marksAsJoiners.Replace(line)
		}
		out.WriteString(line)
	}
	return out.String()
}

// foldTyped is FoldText for what somebody searches for. It also has seams in scripts without spaces.
func foldTyped(text string) string {
	return foldWithSeams(text, IsLetter)
}

// FoldVisible is Fold for Contains: it keeps an invisible character wherever the text has some between visible ones.
func FoldVisible(text string) string {
	return foldWithSeams(text, func(r rune) bool { return r != 0 })
}

// foldWithSeams folds a text, and keeps a seam where invisible characters are between two letters.
func foldWithSeams(text string, isLetter func(rune) bool) string {
	if !HasInvisible(text) {
		return Fold(text)
	}
	var out strings.Builder
	var last rune
	for _, part := range visibleParts(text) {
		folded := Fold(part)
		if folded == "" {
			continue
		}
		if first, _ := utf8.DecodeRuneInString(folded); isLetter(last) && isLetter(first) {
			out.WriteString(seam)
		}
		out.WriteString(folded)
		last, _ = utf8.DecodeLastRuneInString(folded)
	}
	return out.String()
}

// visibleParts splits a text at its invisible characters, except before a character that combines with the one before.
func visibleParts(text string) []string {
	var parts []string
	var part strings.Builder
	for _, run := range strings.FieldsFunc(text, invisible) {
		if norm.NFKC.PropertiesString(run).BoundaryBefore() {
			parts = append(parts, part.String())
			part.Reset()
		}
		part.WriteString(run)
	}
	return append(parts, part.String())
}

// maxJoined is the most parts of a word that JoinedTerms joins in all ways.
const maxJoined = 8

// JoinedTerms returns what an index keeps of a folded text beside its Terms: the words that reach across seams.
// If there are too many, complete is false, and the index must assume that the text has any word.
func JoinedTerms(folded string) (terms []string, complete bool) {
	if !strings.Contains(folded, seam) {
		return nil, true
	}
	endsWord := func(r rune) bool { return classOf(r) != letter && !invisible(r) }
	for word := range strings.FieldsFuncSeq(folded, endsWord) {
		parts := strings.Split(word, seam)
		if len(parts) > maxJoined {
			return nil, false
		}
		for first := range parts {
			for end := first + 2; end <= len(parts); end++ {
				terms = append(terms, strings.Join(parts[first:end], ""))
			}
		}
	}
	return terms, true
}

// Contains reports whether a text has a part. Invisible characters in either count as nothing or as a space.
func Contains(text, part string) bool {
	part = strings.TrimFunc(part, invisible)
	for at, r := range text {
		if part != "" && !invisible(r) && beginsWith(text[at:], part) {
			return true
		}
	}
	return false
}

func beginsWith(text, part string) bool {
	for part != "" {
		visibleText, visiblePart := strings.TrimLeftFunc(text, invisible), strings.TrimLeftFunc(part, invisible)
		switch {
		case visibleText != "" && visibleText[0] == visiblePart[0]:
			text, part = visibleText[1:], visiblePart[1:]
		case len(visibleText) < len(text) && visiblePart[0] == ' ':
			text, part = visibleText, visiblePart[1:]
		case len(visiblePart) < len(part) && strings.HasPrefix(visibleText, " "):
			text, part = visibleText[1:], visiblePart
		default:
			return false
		}
	}
	return true
}
