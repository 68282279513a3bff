package pdf

import (
	"cmp"
	"slices"
	"unicode"

	"golang.org/x/text/unicode/bidi"
)

// A PDF file says where glyphs are drawn, and not in which order they are read. PDFium's guess reverses words and
// letters, so a line with right-to-left text is sorted as it is drawn, and the bidirectional algorithm is undone.

func classOf(character rune) bidi.Class {
	properties, _ := bidi.LookupRune(character)
	return properties.Class()
}

func isRightToLeft(character rune) bool {
	class := classOf(character)
	return class == bidi.R || class == bidi.AL
}

func isLeftToRight(character rune) bool { return classOf(character) == bidi.L }

// sortAlongBaseline sorts a line from left to right, which on the page is the direction (dx, dy). Words stay whole,
// because texts can overlap.
func sortAlongBaseline(line []glyph, dx, dy float64) {
	compare := func(a, b glyph) int {
		if order := cmp.Compare(a.x*dx+a.y*dy, b.x*dx+b.y*dy); order != 0 || a.isSpace() == b.isSpace() {
			return order
		}
		if a.isSpace() { // see placeSpaces
			return -1
		}
		return 1
	}
	var words [][]glyph
	for start, end := 0, 1; start < len(line); start, end = end, end+1 {
		for end < len(line) && areLettersOfOneWord(line[start].text[0], line[end].text[0]) {
			end++
		}
		slices.SortStableFunc(line[start:end], compare)
		words = append(words, line[start:end])
	}
	slices.SortStableFunc(words, func(a, b []glyph) int { return compare(a[0], b[0]) })
	placeSpaces(words, dx, dy)
	copy(line, slices.Concat(words...))
}

// placeSpaces moves a space behind the single glyph with its origin, if the gap is there. PDFium gives the spaces that
// it adds the origin of either neighbour.
func placeSpaces(words [][]glyph, dx, dy float64) {
	gap := func(a, b glyph) float64 {
		endOfA := max(a.left*dx, a.right*dx) + max(a.bottom*dy, a.top*dy)
		return min(b.left*dx, b.right*dx) + min(b.bottom*dy, b.top*dy) - endOfA
	}
	for i := 0; i+2 < len(words); i++ {
		space, single, after := words[i][0], words[i+1][0], words[i+2][0]
		if !space.isSpace() || len(words[i+1]) > 1 || space.x != single.x || space.y != single.y || after.isSpace() {
			continue
		}
		before := space
		if i > 0 {
			before = words[i-1][len(words[i-1])-1]
		}
		if before.isSpace() || gap(single, after) > gap(before, single) {
			words[i], words[i+1] = words[i+1], words[i]
		}
	}
}

func areLettersOfOneWord(a, b rune) bool {
	return unicode.IsLetter(a) && unicode.IsLetter(b) && isRightToLeft(a) == isRightToLeft(b)
}

// sortForReading takes a line that is sorted from left to right.
func sortForReading(line []glyph) error {
	fromRight := isMostlyRightToLeft(line)
	runs, err := directionalRuns(line, fromRight)
	if err != nil {
		return err
	}
	if fromRight {
		reverseRuns(line, runs)
	}
	for i := 0; i < len(runs) && !fromRight; i++ {
		if !runs[i].fromRight {
			continue
		}
		first := i
		for i+2 < len(runs) && !hasLeftToRightLetter(line[runs[i+1].start:runs[i+1].end]) { // a number in a phrase
			i += 2
		}
		reverseRuns(line, runs[first:i+1])
	}
	turnBrackets(line)
	return nil
}

// isMostlyRightToLeft guesses the direction of a line's paragraph by counting words.
func isMostlyRightToLeft(line []glyph) bool {
	lead, counted := 0, false
	for _, g := range line {
		switch {
		case g.isSpace():
			counted = false
		case !counted && isRightToLeft(g.text[0]):
			lead, counted = lead+1, true
		case !counted && isLeftToRight(g.text[0]):
			lead, counted = lead-1, true
		}
	}
	return lead >= 0
}

func hasLeftToRightLetter(glyphs []glyph) bool {
	return slices.ContainsFunc(glyphs, func(g glyph) bool { return isLeftToRight(g.text[0]) })
}

// run is a part of a line with one direction.
type run struct {
	start, end int
	fromRight  bool
}

// directionalRuns returns the runs of a line, whose directions alternate.
func directionalRuns(line []glyph, fromRight bool) (runs []run, err error) {
	characters := []rune{'\u200e'} // this mark sets the direction of the paragraph
	if fromRight {
		characters[0] = '\u200f'
	}
	for _, g := range line {
		character := g.text[0]
		properties, _ := bidi.LookupRune(character)
		if class := properties.Class(); properties.IsBracket() || class == bidi.B || class >= bidi.Control {
			character = '!' // in a drawn line it has no effect on other characters
		}
		characters = append(characters, character)
	}
	var paragraph bidi.Paragraph
	if _, err := paragraph.SetString(string(characters)); err != nil {
		return nil, err
	}
	order, err := paragraph.Order()
	if err != nil {
		return nil, err
	}
	for i := range order.NumRuns() {
		found := order.Run(i)
		first, last := found.Pos() // these count the mark
		runs = append(runs, run{max(first-1, 0), last, found.Direction() == bidi.RightToLeft})
	}
	return runs, nil
}

// reverseRuns reverses the order of adjacent runs, and that of the glyphs in those which are read from the right.
func reverseRuns(line []glyph, runs []run) {
	for _, r := range runs {
		if !r.fromRight {
			slices.Reverse(line[r.start:r.end])
		}
	}
	slices.Reverse(line[runs[0].start:runs[len(runs)-1].end])
}

// turnBrackets lets a bracket open before a word and close after one. PDFium has mirrored some by its own guess.
func turnBrackets(line []glyph) {
	isWord := func(i int) bool {
		return i >= 0 && i < len(line) && unicode.In(line[i].text[0], unicode.Letter, unicode.Digit)
	}
	for i, g := range line {
		properties, _ := bidi.LookupRune(g.text[0])
		if properties.IsBracket() && isWord(i-1) != isWord(i+1) && properties.IsOpeningBracket() != isWord(i+1) {
			g.text[0] = []rune(bidi.ReverseString(string(g.text[0])))[0]
		}
	}
}
