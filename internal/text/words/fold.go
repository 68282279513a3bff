package words

import (
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/blevesearch/bleve/v2/analysis/char/asciifolding"
	"golang.org/x/text/unicode/norm"
)

// Fold returns the form in which the search compares texts. It has no case, no accents or other marks that writers may
// leave out, no invisible characters, and one form of each letter or digit that has several. Indexes store this form,
// so a change needs new versions of them.
func Fold(text string) string {
	if strings.IndexFunc(text, func(r rune) bool { return r > unicode.MaxASCII }) < 0 {
		return strings.ToLower(text)
	}
	var last rune
	return norm.NFC.String(strings.Map(func(r rune) rune {
		switch {
		case r == 0x306 && (last == 'и' || last == 'у'), r == 0x308 && last == 'і': // й, ў and ї are letters of their own
		case r == 0x200b: // the space of scripts without spaces
			r = ' '
		case r > unicode.MaxASCII && optional(r):
			return -1
		default:
			r = usual(unicode.ToLower(unicode.ToUpper(r)))
		}
		last = r
		return r
	}, string(asciifolding.New().Filter(norm.NFKD.Bytes([]byte(text))))))
}

// optional reports whether a character may be left out without making another word. The vowel signs of Indic scripts
// and of Thai may not.
func optional(r rune) bool {
	switch {
	case r == 0x640, r >= 0x1f3fb && r <= 0x1f3ff, unicode.Is(unicode.Cf, r): // tatweel, skin tones, invisible characters
		return true
	case !unicode.IsMark(r), r == 0x338, r == 0x3099, r == 0x309a: // the stroke of ≠, and the voicing of kana
		return false
	case r >= 0x93c && r <= 0xb3c && r&0x7f == 0x3c: // the nukta of five Indic scripts
		return true
	}
	return unicode.In(r, unicode.Inherited, unicode.Cyrillic, unicode.Hebrew, unicode.Arabic, unicode.Syriac)
}

// variants are letters that people write for each other.
var variants = map[rune]rune{
	0x05da: 0x05db, 0x05dd: 0x05de, 0x05df: 0x05e0, 0x05e3: 0x05e4, 0x05e5: 0x05e6, // Hebrew final forms
	0x05f3: '\'', 0x05f4: '"', 0x02bc: '\'', // geresh, gershayim, and the apostrophe of Ukrainian
	0x0671: 0x0627,                                 // alef wasla
	0x0649: 0x064a, 0x06cc: 0x064a, 0x06d2: 0x064a, // alef maksura, and the yeh of Persian and Urdu
	0x0629: 0x0647, 0x06c1: 0x0647, 0x06d5: 0x0647, // teh marbuta and other forms of heh
	0x06a9: 0x0643, // Persian kaf
	0x0901: 0x0902, // candrabindu
	'ґ':    'г',
}

// usual returns the form of a letter in lower case, or of a digit, that stands for all its forms.
func usual(r rune) rune {
	switch {
	case r <= unicode.MaxASCII:
		return r
	case r >= 'ァ' && r <= 'ヶ':
		return r - 'ァ' + 'ぁ'
	case unicode.IsDigit(r): // Unicode has them in rows from 0 to 9
		zero := r
		for unicode.IsDigit(zero - 1) {
			zero--
		}
		return '0' + (r-zero)%10
	}
	if v, ok := variants[r]; ok {
		return v
	}
	return r
}

// class says what a character is to the search.
type class int

const (
	gap      class = iota // white space and punctuation
	letter                // part of a word: also a digit or a mark
	unspaced              // a symbol, or of a script that does not separate its words
)

var unspacedScripts = []*unicode.RangeTable{unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Thai, unicode.Lao,
	unicode.Khmer, unicode.Myanmar, unicode.Yi, unicode.Tai_Le, unicode.New_Tai_Lue, unicode.Tai_Tham, unicode.Javanese, unicode.Balinese}

func classOf(r rune) class {
	switch {
	case 'a' <= r && r <= 'z', '0' <= r && r <= '9':
		return letter
	case r <= unicode.MaxASCII && r != '$':
		return gap
	case !IsLetter(r):
		if unicode.In(r, unicode.So, unicode.Sc) {
			return unspaced
		}
		return gap
	case r == 'ー', r >= 0xe00 && unicode.In(r, unspacedScripts...):
		return unspaced
	}
	return letter
}

// Terms returns what an index keeps of a folded text: each run of letters and digits, and each symbol or character of a
// script without spaces, together with the next one if that is one too.
func Terms(folded string) iter.Seq[string] {
	return func(yield func(string) bool) {
		start, before := 0, gap
		for at, r := range folded {
			c, end := classOf(r), at
			if c == letter && before == letter {
				continue
			}
			if c == unspaced && before == unspaced {
				end += utf8.RuneLen(r)
			}
			if before != gap && !yield(folded[start:end]) {
				return
			}
			start, before = at, c
		}
		if before != gap {
			yield(folded[start:])
		}
	}
}

// Unspaced reports whether a folded character is a symbol, or belongs to a script that does not separate its words.
func Unspaced(r rune) bool { return classOf(r) == unspaced }

// IsLetter reports whether words consist of a character: it is a letter, a digit or a mark, of any script.
func IsLetter(r rune) bool { return unicode.In(r, unicode.L, unicode.M, unicode.N) }

// JoinsWord reports whether a character forms one word with such characters beside it. The other letters are Unspaced.
func JoinsWord(r rune) bool { return IsLetter(r) && classOf(r) != unspaced }

// Split returns the words of a text in their order, without case, accents, punctuation and markup. They are its Terms,
// except that each Unspaced character is a word, and so is a web address, because different ones often begin alike.
func Split(text string) (all []string) {
	for rest := Fold(strings.ToValidUTF8(text, " ")); rest != ""; {
		var before, address string
		before, address, rest = cutAddress(rest)
		for term := range Terms(before) {
			if first, size := utf8.DecodeRuneInString(term); Unspaced(first) {
				term = term[:size]
			}
			all = append(all, term)
		}
		if address != "" {
			all = append(all, address)
		}
	}
	return all
}

// cutAddress cuts a folded text around its first web address, which is empty if there is none.
func cutAddress(folded string) (before, address, after string) {
	colon := strings.Index(folded, "://")
	if colon < 0 {
		return folded, "", ""
	}
	before = strings.TrimRightFunc(folded[:colon], func(r rune) bool { return r >= 'a' && r <= 'z' })
	end := len(folded)
	if n := strings.IndexFunc(folded[colon:], func(r rune) bool { return unicode.IsSpace(r) || Unspaced(r) }); n >= 0 {
		end = colon + n
	}
	return before, strings.TrimFunc(folded[len(before):end], func(r rune) bool { return !IsLetter(r) }), folded[end:]
}
