package lexicon

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// depth says which disguises a reading removes. Removing one can also destroy a word that was written plainly, so a
// text is read at each depth that makes a difference.
type depth int

const (
	asWritten  depth = iota // case, accents, width, invisible characters and markup
	asLatin                 // also look-alikes from other scripts, and the %20 of links
	asRendered              // also 0, 1 and I for o and l, and the address in [label](address)
	depths
)

// maxRemembered bounds the characters whose forms a Text keeps.
const maxRemembered = 1 << 14

// Text is a text in its normal forms, for any number of lexicons. Set reuses its memory, so one goroutine owns it.
// The zero value is the empty text.
type Text struct {
	original string
	readings []*reading
	subjects []subject // made when the first pattern needs them

	memory [depths]reading
	forms  map[rune]forms
}

// reading is one normal form of a text.
type reading struct {
	characters []character
	units      []unit
	tracks     [tracks]track

	endsInASCII bool // apart from seams
}

// The tracks of a reading. Signs have their own, so that they do not interrupt the words of a phrase.
const (
	wordTrack = iota
	signTrack
	tracks
)

// track is the input of one trie: either the signs of a reading, or all its other units.
type track struct {
	key   []byte  // a byte for each of these units
	units []int32 // and its index in reading.units
}

// symbol is what terms and texts are compared by: a character that is no separator, and what precedes it.
type symbol struct {
	r       rune
	class   class
	capital bool
	before  class // the strongest separator since the previous symbol
	link    link
}

// unit is a symbol at its place in a text.
type unit struct {
	symbol
	start, end int32 // the bytes of the original text
}

// Set replaces the text.
func (t *Text) Set(text string) {
	t.original, t.subjects = text, t.subjects[:0]
	t.readings = append(t.readings[:0], t.read(text, asWritten))
	if !isASCII(text) || strings.Contains(text, "%") {
		t.addReading(asLatin)
	}
	if strings.ContainsAny(text, "01I") || strings.Contains(text, "](") {
		t.addReading(asRendered)
	}
}

func (t *Text) addReading(d depth) {
	next := t.read(t.original, d)
	if !slices.Equal(next.characters, t.readings[len(t.readings)-1].characters) {
		t.readings = append(t.readings, next)
	}
}

// read returns a normal form of a text. It is valid until the next call with that depth.
func (t *Text) read(text string, d depth) *reading {
	out := &t.memory[d]
	out.characters, out.endsInASCII = out.characters[:0], false
	for at := 0; at < len(text); {
		r, size := utf8.DecodeRuneInString(text[at:])
		switch {
		case r == '%' && d >= asLatin:
			r, size = decodePercent(text[at:])
		case r == ']' && d >= asRendered:
			size += linkAddressLength(text[at+1:])
		case r == keycap && d == asWritten:
			out.makeDigitASign()
		}
		if r < utf8.RuneSelf {
			out.addCharacter(asciiForms[r], at, at+size)
		} else {
			out.add(t.formOf(r, d), at, at+size)
		}
		at += size
	}
	if d >= asRendered {
		out.replaceASCIILookalikes(text)
	}
	out.findUnits()
	return out
}

func (t *Text) formOf(r rune, d depth) []character {
	known, ok := t.forms[r]
	if !ok {
		if t.forms == nil || len(t.forms) >= maxRemembered {
			t.forms = map[rune]forms{}
		}
		known = formsOf(r)
		t.forms[r] = known
	}
	if d == asWritten {
		return known.plain
	}
	return known.latin
}

// add appends the form of one original character.
func (r *reading) add(form []character, start, end int) {
	if n := len(r.characters); n > 0 {
		if len(form) == 0 || form[0].class == mark && r.endsInASCII { // an accent
			r.characters[n-1].end = int32(end)
			return
		}
	}
	for _, c := range form {
		if c.class != letter || !r.extendSyllable(c.r, end) {
			r.addCharacter(c, start, end)
		}
	}
}

// extendSyllable adds a Korean letter to the last visible character if they form a syllable, and reports that.
func (r *reading) extendSyllable(next rune, end int) bool {
	last := len(r.characters) - 1
	for last >= 0 && r.characters[last].class == seam {
		last--
	}
	if last < 0 {
		return false
	}
	syllable, ok := composeHangul(r.characters[last].r, next)
	if ok {
		r.characters = r.characters[:last+1]
		r.characters[last].r, r.characters[last].end = syllable, int32(end)
	}
	return ok
}

func (r *reading) addCharacter(c character, start, end int) {
	c.start, c.end = int32(start), int32(end)
	r.characters = append(r.characters, c)
	if c.class != seam {
		r.endsInASCII = c.r < utf8.RuneSelf
	}
}

// makeDigitASign changes the class of the last character if that is a digit. A variation selector may follow it.
func (r *reading) makeDigitASign() {
	last := len(r.characters) - 1
	if last > 0 && r.characters[last].class == seam {
		last--
	}
	if last >= 0 && isDigit(r.characters[last].r) {
		r.characters[last].class = sign
	}
}

// replaceASCIILookalikes reads a 0 or a 1 beside a letter, and an I after a small letter, as o and l.
func (r *reading) replaceASCIILookalikes(text string) {
	all := r.characters
	var afterLetter, afterSmall bool
	for i := range all {
		c := &all[i]
		if c.class == seam {
			continue
		}
		besideLetter := afterLetter || i+1 < len(all) && isLatin(all[i+1].r)
		afterLetter = isLatin(c.r)
		switch {
		case c.r == '0' && besideLetter:
			c.r, c.capital = 'o', isAmongCapitals(all, i)
		case c.r == '1' && besideLetter, text[c.start] == 'I' && afterSmall:
			c.r, c.capital = 'l', false
		default:
			afterSmall = isLatin(rune(text[c.start]))
		}
	}
}

// isAmongCapitals reports whether the letter after a character is a capital, or else the character before it.
func isAmongCapitals(all []character, i int) bool {
	if i+1 < len(all) && isLatin(all[i+1].r) {
		return all[i+1].capital
	}
	return i > 0 && all[i-1].capital
}

func (r *reading) findUnits() {
	r.units = r.units[:0]
	for i, old := range r.tracks {
		r.tracks[i] = track{old.key[:0], old.units[:0]}
	}
	before, previous := stop, letter
	gapStart := 0 // the index after the character of the previous unit
	for i, c := range r.characters {
		linked := unlinked
		if c.class == letter && previous == letter && gapStart > 0 && gapStart < i {
			linked = linkOf(r.characters[gapStart-1].r, r.characters[gapStart:i], r.characters[i:])
		}
		switch {
		case c.class.separates():
			before = max(before, c.class)
			continue
		case c.class != mark:
			isKoreanEnding := isHangulSyllable(c.r) && i > 0 && isLatin(r.characters[i-1].r) // AAPL을
			if c.class >= single || previous >= single || isKoreanEnding {
				before = max(before, seam)
			}
			previous = c.class
		case before >= blank || previous == sign: // a mark without a letter, as in ≠, is no part of a word
			c.class, previous = sign, sign
		}
		own := &r.tracks[wordTrack]
		if c.class == sign {
			own = &r.tracks[signTrack]
		}
		own.key, own.units = append(own.key, byte(c.r%keyValues)), append(own.units, int32(len(r.units)))
		r.units = append(r.units, unit{symbol{c.r, c.class, c.capital, before, linked}, c.start, c.end})
		before, gapStart = joined, i+1
	}
}

// decodePercent returns the percent-encoded character at the start of a text, or else the percent sign.
func decodePercent(text string) (r rune, size int) {
	const encodedByte = len("%20")
	decoded := make([]byte, 0, utf8.UTFMax)
	for !utf8.FullRune(decoded) && len(text) >= encodedByte && text[0] == '%' {
		value, err := strconv.ParseUint(text[1:encodedByte], 16, 8)
		if err != nil {
			break
		}
		decoded, text = append(decoded, byte(value)), text[encodedByte:]
	}
	r, size = utf8.DecodeRune(decoded)
	if r == utf8.RuneError {
		return '%', 1
	}
	return r, size * encodedByte
}

// linkAddressLength returns the length of the "(address)" at the start of a text, or 0.
func linkAddressLength(text string) int {
	if !strings.HasPrefix(text, "(") {
		return 0
	}
	open := 0
	for i := range len(text) {
		switch text[i] {
		case '(':
			open++
		case ')':
			open--
		case ' ', '\n':
			return i
		}
		if open == 0 {
			return i + 1
		}
	}
	return len(text)
}
