package mrkdwn

import (
	"math"
	"regexp"
	"slices"
	"sort"
	"strings"
	"unicode"
	"unicode/utf8"
)

// textAndBlocks returns the lines of a text and of the blocks beside it. The text may be another form of the blocks, a
// summary, or a stand-in, so it is compared by its words. A line is left out if the blocks have its words in order.
func (r *reader) textAndBlocks(text []run, blocks []any) []string {
	shown := r.blocks(blocks)
	if len(shown) == 0 {
		return write(text)
	}
	typed := textOf(text)
	if typed == strings.Join(shown, "\n") { // as with most that people write
		return shown
	}
	known := wordsOf(shown...)
	if known.hasAll(typed) {
		return shown
	}
	lines := writeTrimmed(text)
	whole := strings.Join(lines, "\n")
	lacksLine := slices.ContainsFunc(shown, func(line string) bool { return !strings.Contains(whole, line) })
	if !lacksLine && wordsOf(lines...).hasAll(strings.Join(shown, "\n")) {
		return lines
	}
	return append(slices.DeleteFunc(lines, known.hasAll), shown...)
}

// wordIndex has the positions of each word of a text, in rising order. The words are in lower case.
type wordIndex map[string][]int

// wordsOf returns the words of lines. A word with a mark inside counts both whole and in its parts.
func wordsOf(lines ...string) wordIndex {
	index := wordIndex{}
	position := 0
	for _, line := range lines {
		for _, word := range splitWords(strings.ToLower(line)) {
			for part := range strings.FieldsFuncSeq(word, isMark) {
				position++
				index[part] = append(index[part], position)
			}
			if whole := withoutMarks(word); whole != word {
				index[whole] = append(index[whole], position)
			}
		}
	}
	return index
}

// splitWords returns the words of a line. The sign of a number belongs to it, as does the punctuation between its
// digits, but a hyphen inside a word does not. The signs for currencies and percent are words of their own.
func splitWords(line string) (words []string) {
	start := 0
	for at, r := range line {
		if !endsWord(r) {
			continue
		}
		end := at + utf8.RuneLen(r)
		next, _ := utf8.DecodeRuneInString(line[end:])
		beforeNumber := unicode.In(next, unicode.Nd, unicode.Sc)
		last := lastRune(line[:at])
		if strings.ContainsRune("-+−.", r) && beforeNumber && !alphanumeric(last) ||
			strings.ContainsRune(".,'’:/-", r) && unicode.IsDigit(last) && unicode.IsDigit(next) {
			continue
		}
		words = append(words, line[start:at])
		if r == '%' || unicode.Is(unicode.Sc, r) {
			words = append(words, line[at:end])
		}
		start = end
	}
	return Filled(append(words, line[start:]))
}

// listMark matches how Slack numbers the items of lists in a text.
var listMark = regexp.MustCompile(`^[> \t]*(?:\d+|[a-z]{1,2}|[ivxl]+)\. `)

// hasAll reports whether the index has the words of each line of a text, in the order of that line.
func (index wordIndex) hasAll(text string) bool {
	for line := range strings.Lines(strings.ToLower(text)) {
		if !index.hasLine(line[len(listMark.FindString(line)):]) {
			return false
		}
	}
	return true
}

const notFound = math.MaxInt

func (index wordIndex) hasLine(line string) bool {
	position := 0
	for _, word := range splitWords(line) {
		inParts := position
		for part := range strings.FieldsFuncSeq(word, isMark) {
			inParts = index.next(part, inParts)
		}
		position = min(inParts, index.next(withoutMarks(word), position))
	}
	return position != notFound
}

// next returns the first position of a word after another position, or notFound.
func (index wordIndex) next(word string, after int) int {
	positions := index[word]
	i := sort.Search(len(positions), func(i int) bool { return positions[i] > after })
	if i == len(positions) {
		return notFound
	}
	return positions[i]
}

func isMark(r rune) bool { return r == '*' || r == '_' || r == '~' || r == '`' || r == '\u2060' }

func withoutMarks(word string) string { return strings.Join(strings.FieldsFunc(word, isMark), "") }

// endsWord reports whether a character is no part of a word. Emoji are words, except those that Slack uses as bullets.
func endsWord(r rune) bool {
	if r <= unicode.MaxASCII {
		return !alphanumeric(r) && !isMark(r)
	}
	if r == '◦' || r == '▪' || unicode.Is(unicode.Variation_Selector, r) {
		return true
	}
	return !unicode.In(r, unicode.L, unicode.N, unicode.M, unicode.So) && !isMark(r)
}
