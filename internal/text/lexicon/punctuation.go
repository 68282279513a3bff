package lexicon

import (
	"slices"
	"unicode"
)

// link says what the separators between two letters mean. All but unlinked may be left out.
type link uint8

const (
	unlinked    link = iota // there are none, or they include white space
	punctuation             // e-mail, l'argent: a word may end before it, and begin after it
	contraction             // bribe's, we'll: what follows is no word
	negation                // won't: nor is what precedes
)

// linkOf classifies the separators between a letter and the rest of a text.
func linkOf(previous rune, gap, rest []character) link {
	if slices.ContainsFunc(gap, func(c character) bool { return unicode.IsSpace(c.r) }) {
		return unlinked
	}
	if len(gap) > 1 {
		return punctuation
	}
	switch gap[0].r {
	case '.', ',':
		if isDigit(previous) && isDecimalFraction(rest) { // 2.5 is not 25, but 2,500 is 2500
			return unlinked
		}
	case '\'', '`':
		isNext := func(word string) bool { return beginsWithWord(rest, word) }
		if previous == 'n' && isNext("t") {
			return negation
		}
		if slices.ContainsFunc([]string{"s", "d", "m", "ll", "re", "ve"}, isNext) {
			return contraction
		}
	}
	return punctuation
}

// isDecimalFraction reports whether a text begins with one or two digits, and no more.
func isDecimalFraction(text []character) bool {
	return isDigit(text[0].r) && (len(text) < 3 || !isDigit(text[1].r) || !isDigit(text[2].r))
}

// beginsWithWord reports whether a text begins with a whole word, which is in ASCII.
func beginsWithWord(text []character, word string) bool {
	for i, r := range word {
		if i == len(text) || text[i].r != r {
			return false
		}
	}
	return len(text) == len(word) || text[len(word)].class != letter
}

// wordStarts returns the first byte of each word that NEAR counts. In a script without blanks, each character counts.
func (r *reading) wordStarts() (starts []int) {
	previous := sign
	for _, u := range r.units {
		if u.class == single || u.class == letter && (previous >= single || u.before >= blank && u.link < contraction) {
			starts = append(starts, int(u.start))
		}
		previous = u.class
	}
	return starts
}
