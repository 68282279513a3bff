package words

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Part says which part of a word is enough to find it.
type Part int

// The parts.
const (
	Whole Part = iota
	Beginning
	Inside
)

// shortest is how many letters a word needs to be found as a part of others.
const shortest = 3

// Pattern is a word or a phrase that somebody searches for. The signs in and at a word are part of it, as in "e-mail"
// and "C++"; those of the sentence around it are not.
type Pattern struct {
	pieces []piece // in this order, with only white space and punctuation between them
	Needs  []Need  // a text that has the pattern has all of these
	typed  string
}

// Typed returns the word or phrase as it was typed, but folded.
func (p *Pattern) Typed() string { return p.typed }

// Need is one of the Terms of a text, or a part of one.
type Need struct {
	Term string
	Part Part
}

// piece is text that must be there as it is.
type piece struct {
	text        []byte // without seams
	seams       []int  // where in text the search had invisible characters; a gap may be there
	left, right edge
}

// edge says what may be next to a piece.
type edge int

const (
	open   edge = iota // anything
	closed             // no letter
	alone              // nor what makes another word of a short one: "it's" has no s, "C++" no C, and 1.5 no 5
	number             // nothing that makes another number of it: v2.6 has 2.6, but 12.6 and 1.2.6 do not
)

var (
	quoted = regexp.MustCompile(`(?:^|[\s,;(])"([^"]*)"`)
	typed  = regexp.MustCompile(`(?:\d(?:,\d)*|[^\s,;、。])+`)

	// A number with dots, such as a version, is not short although its parts are.
	dottedStart = regexp.MustCompile(`^\d\d?\.\d`)
	dottedEnd   = regexp.MustCompile(`\d\.\d\d?$`)
)

// splitTyped folds a search, and returns the words of each phrase in quotes, and the other words.
func splitTyped(text string) (phrases [][]string, single []string) {
	text = foldTyped(text)
	for _, m := range quoted.FindAllStringSubmatch(text, -1) {
		phrases = append(phrases, typed.FindAllString(m[1], -1))
	}
	return phrases, typed.FindAllString(quoted.ReplaceAllString(text, " "), -1)
}

// Patterns returns the words of a search, and its phrases in quotes.
func Patterns(text string, part Part) (out []Pattern) {
	phrases, single := splitTyped(text)
	for _, phrase := range phrases {
		out = append(out, pattern(phrase, Whole))
	}
	for _, w := range single {
		out = append(out, pattern([]string{w}, part))
	}
	return slices.DeleteFunc(out, func(p Pattern) bool { return len(p.pieces) == 0 })
}

// Phrase returns a whole text as one pattern, or none if it has no word.
func Phrase(text string) []Pattern {
	if p := pattern(typed.FindAllString(foldTyped(text), -1), Whole); len(p.pieces) > 0 {
		return []Pattern{p}
	}
	return nil
}

func pattern(words []string, part Part) (p Pattern) {
	p.typed = strings.Join(words, " ")
	for _, w := range words {
		w = strings.TrimLeftFunc(w, func(r rune) bool { return around(r) || strings.ContainsRune("<¿¡", r) })
		w = strings.TrimRightFunc(w, func(r rune) bool { return around(r) || r == '>' || unicode.Is(unicode.Terminal_Punctuation, r) })
		// People write "500€" with and without a space.
		start, before := 0, gap
		for at, r := range w {
			c := classOf(r)
			if c != before && c != gap && before != gap {
				p.add(w[start:at], part)
				start = at
			}
			before = c
		}
		p.add(w[start:], part)
	}
	return p
}

// around reports whether a character is put around words: a bracket, a quote, or emphasis.
func around(r rune) bool {
	return strings.ContainsRune("\"'`*_", r) || unicode.In(r, unicode.Ps, unicode.Pe, unicode.Pi, unicode.Pf)
}

// add adds a piece, unless it has only punctuation.
func (p *Pattern) add(text string, part Part) {
	if strings.Contains(text, seam) {
		p.addWithSeams(strings.Split(text, seam), part)
		return
	}
	terms := slices.Collect(Terms(text))
	if len(terms) == 0 {
		return
	}
	c := piece{text: []byte(text)}
	for i, t := range terms {
		need := Need{t, Whole}
		r, size := utf8.DecodeRuneInString(t)
		if classOf(r) == unspaced {
			if size == len(t) { // the term in the text also has the next character
				need.Part = Beginning
			}
			p.Needs = append(p.Needs, need)
			continue
		}
		// edgeFor returns the edge at this term, which is open from some part on.
		edgeFor := func(from Part) edge {
			switch {
			case short(t):
				return alone
			case part < from:
				return closed
			}
			need.Part = max(need.Part, from)
			return open
		}
		if i == 0 && part == Inside && dottedStart.MatchString(text) {
			c.left = number
			continue // the other terms are enough for an index, in which too many have these digits
		}
		if i == 0 && strings.HasPrefix(text, t) {
			c.left = edgeFor(Inside)
		}
		if i == len(terms)-1 && strings.HasSuffix(text, t) {
			if c.right = edgeFor(Beginning); part >= Beginning && dottedEnd.MatchString(text) {
				c.right = closed
			}
		}
		p.Needs = append(p.Needs, need)
	}
	p.pieces = append(p.pieces, c)
}

// addWithSeams adds a piece whose parts may be one word or several. So a text need only have them inside its terms.
func (p *Pattern) addWithSeams(parts []string, part Part) {
	var joined Pattern
	joined.add(strings.Join(parts, ""), part)
	c, at := joined.pieces[0], 0 // a seam is between letters, so there is a piece
	for _, one := range parts[:len(parts)-1] {
		at += len(one)
		c.seams = append(c.seams, at)
	}
	for term := range Terms(strings.Join(parts, " ")) {
		if first, _ := utf8.DecodeRuneInString(term); classOf(first) == unspaced || !short(term) {
			p.Needs = append(p.Needs, Need{term, Inside})
		}
	}
	p.pieces = append(p.pieces, c)
}

// short reports whether a term is too short to be a part of others. A Korean syllable has several letters.
func short(term string) bool {
	r, _ := utf8.DecodeRuneInString(term)
	return utf8.RuneCountInString(term) < shortest && !unicode.Is(unicode.Hangul, r)
}

// Simple reports whether every text that has the pattern's needs has the pattern.
func (p *Pattern) Simple() bool {
	return len(p.Needs) == 1 && len(p.pieces) == 1 && p.Needs[0].Term == string(p.pieces[0].text) &&
		p.pieces[0].left != alone
}

// Finds reports whether a folded text has all patterns, or one of them if that is enough.
func Finds(patterns []Pattern, oneIsEnough bool, text []byte) bool {
	seams := bytes.Contains(text, []byte(seam))
	for i := range patterns {
		if patterns[i].in(text, seams) == oneIsEnough {
			return oneIsEnough
		}
	}
	return !oneIsEnough
}

// in reports whether a text has the pattern. seams says whether the text has any.
func (p *Pattern) in(text []byte, seams bool) bool {
	start := p.pieces[0].text
	if seams || len(p.pieces[0].seams) > 0 {
		_, size := utf8.DecodeRune(start)
		start = start[:size]
	}
	for at := 0; ; at++ {
		n := bytes.Index(text[at:], start)
		if n < 0 {
			return false
		}
		if at += n; p.at(text, at) {
			return true
		}
	}
}

// surelyIn reports whether the first reading of a text has the pattern, whatever the seams in either stand for.
func (p *Pattern) surelyIn(text []byte, seams bool) bool {
	if slices.ContainsFunc(p.pieces, func(c piece) bool { return len(c.seams) > 0 }) {
		return false
	}
	text, _, _ = bytes.Cut(text, []byte(string(readingSeparator)))
	if seams {
		const foreignLetter = "Ω" // no folded pattern has a capital, so it neither joins a word nor ends one
		text = bytes.ReplaceAll(text, []byte(seam), []byte(foreignLetter))
	}
	return p.in(text, false)
}

// at reports whether the pattern begins at a place.
func (p *Pattern) at(text []byte, at int) bool {
	for i := range p.pieces {
		c := &p.pieces[i]
		length := c.lengthIn(text[at:])
		for ; length == 0; length = c.lengthIn(text[at:]) {
			size := gapLength(text[at:])
			if size == 0 || i == 0 {
				return false
			}
			at += size
		}
		before := text[:at]
		if at += length; !c.mayFollow(before) || !c.mayPrecede(text[at:]) {
			return false
		}
	}
	return true
}

// gapLength returns the length of the first character of a text if that is a gap, and otherwise 0.
func gapLength(text []byte) int {
	if r, size := utf8.DecodeRune(text); classOf(r) == gap && r != readingSeparator {
		return size
	}
	return 0
}

// lengthIn returns how many bytes at the beginning of a text are the piece, or 0 if the text begins otherwise.
func (c *piece) lengthIn(text []byte) int {
	if bytes.HasPrefix(text, c.text) {
		return len(c.text)
	}
	at := 0
	for i, b := range c.text {
		if slices.Contains(c.seams, i) {
			for size := gapLength(text[at:]); size > 0; size = gapLength(text[at:]) {
				at += size
			}
		} else if i > 0 && bytes.HasPrefix(text[at:], []byte(seam)) {
			at += len(seam)
		}
		if at == len(text) || text[at] != b {
			return 0
		}
		at++
	}
	return at
}

func (c *piece) mayFollow(text []byte) bool {
	if c.left == open || len(text) == 0 {
		return true
	}
	r, size := utf8.DecodeLastRune(text)
	if c.left >= alone && len(text) > size {
		second, _ := utf8.DecodeLastRune(text[:len(text)-size])
		if r == '\'' && classOf(second) == letter || r == '.' && unicode.IsDigit(second) && digit(c.text[0]) {
			return false
		}
	}
	return classOf(r) != letter || c.left == number && !unicode.IsDigit(r)
}

func (c *piece) mayPrecede(text []byte) bool {
	if c.right == open || len(text) == 0 {
		return true
	}
	if c.right == alone {
		numeric := digit(c.text[len(c.text)-1])
		if numeric && len(text) > 1 && text[0] == '.' && digit(text[1]) || !numeric && (text[0] == '#' || bytes.HasPrefix(text, []byte("++"))) {
			return false
		}
	}
	r, _ := utf8.DecodeRune(text)
	return classOf(r) != letter
}

func digit(b byte) bool { return '0' <= b && b <= '9' }
