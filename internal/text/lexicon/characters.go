package lexicon

import (
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/mtibben/confusables"
	"golang.org/x/text/unicode/norm"

	"parley/internal/text/words"
)

// class says what a character means for the boundaries of words.
type class uint8

// The separators come first, from the weakest to the strongest.
const (
	joined class = iota // no separator: the inside of a word
	seam                // invisible, or markup: counts either as nothing or as a blank
	blank               // white space, and punctuation within a clause
	stop                // the end of a clause or line

	letter // or digit
	mark   // belongs to the character before it
	single // a character of a script without blanks: a word may begin or end on either side
	sign   // an emoji or another symbol: like single, but it counts as a blank within a phrase that lacks it
)

func (c class) separates() bool { return c <= stop }

// character is a character of the normal form.
type character struct {
	r          rune
	class      class
	capital    bool  // in the original text
	start, end int32 // the bytes of the original text that it stands for
}

func classOf(r rune) class {
	switch {
	case strings.ContainsRune(".,;:!?)\n\r\u2028\u2029。、،؟।", r): // a ) also ends the address of a link
		return stop
	case unicode.IsSpace(r):
		return blank
	case isMarkup(r), unicode.IsControl(r):
		return seam
	case unicode.IsMark(r):
		return mark
	case strings.ContainsRune("%+#&@", r), words.Unspaced(r) && unicode.IsSymbol(r):
		return sign
	case words.Unspaced(r):
		return single
	case words.IsLetter(r):
		return letter
	}
	return blank
}

var asciiForms = func() (forms [utf8.RuneSelf]character) {
	for r := range rune(utf8.RuneSelf) {
		forms[r] = character{r: unicode.ToLower(r), class: classOf(unicode.ToLower(r)), capital: unicode.IsUpper(r)}
	}
	return forms
}()

// forms are the normal forms of a character outside ASCII.
type forms struct {
	plain []character // without case, accents and width
	latin []character // the Latin letters that it looks like, or else the same as plain
}

const (
	hairSpace    = '\u200a'
	brailleBlank = '\u2800'
	keycap       = '\u20e3' // makes an emoji of a digit
	letterEmoji  = '\u2139' // the only emoji that Unicode counts as a letter
)

func formsOf(r rune) forms {
	if r == hairSpace || words.HasInvisible(string(r)) {
		invisible := []character{{class: seam}}
		return forms{plain: invisible, latin: invisible}
	}
	switch r {
	case brailleBlank:
		r = ' '
	case '´': // many keyboards make it easier to type than the apostrophe
		r = '\''
	}
	var plain string
	for _, part := range norm.NFKD.String(string(r)) {
		plain += words.Fold(string(part))
	}
	latin := plain
	if !isASCII(plain) {
		latin = cmp.Or(latinLookalike(r), plain)
	}
	return forms{plain: charactersOf(r, plain, sign), latin: charactersOf(r, latin, single)}
}

// charactersOf gives the class standIn to the letters that a symbol stands for. So ™ and ¹ do not make the word before
// them another word.
func charactersOf(original rune, folded string, standIn class) (out []character) {
	isSymbol := !unicode.IsLetter(original) && !unicode.IsDigit(original) || original == letterEmoji
	capital := unicode.In(original, unicode.Upper, unicode.Title, unicode.Other_Uppercase)
	for _, r := range folded {
		c := classOf(r)
		if isSymbol && (c == letter || c == single && r != original) {
			c = standIn
		}
		out = append(out, character{r: r, class: c, capital: capital})
	}
	return out
}

// latinLookalike returns the Latin letters that a character can be mistaken for, or "".
func latinLookalike(r rune) string {
	for _, a := range []rune{'🅐', '🅰', '🇦'} { // Unicode decomposes none of these alphabets
		if r >= a && r < a+26 {
			return string('a' + r - a)
		}
	}
	if unicode.IsMark(r) || unicode.ToLower(r) == 'б' { // в reads as b too, and the term вред must not match бред
		return ""
	}
	own, lower := latinSkeleton(r), latinSkeleton(unicode.ToLower(r))
	if own == "l" && lower == "i" { // the skeleton of every capital I is an l
		return lower
	}
	return cmp.Or(own, latinSkeleton(unicode.ToUpper(r)), lower)
}

// latinSkeleton returns the skeleton of Unicode Technical Standard 39 in lower case, if it consists of Latin letters.
func latinSkeleton(r rune) string {
	skeleton := strings.ToLower(strings.TrimRightFunc(confusables.Skeleton(string(r)), unicode.IsMark))
	if strings.ContainsFunc(skeleton, func(r rune) bool { return !isLatin(r) }) {
		return ""
	}
	return strings.ReplaceAll(skeleton, "rn", "m") // the skeleton of every m
}

// composeHangul returns the syllable that a Korean letter forms with the character before it (Unicode, section 3.12).
func composeHangul(before, r rune) (syllable rune, ok bool) {
	const (
		firstInitial, initials = 0x1100, 19
		firstVowel, vowels     = 0x1161, 21
		noFinal, finals        = 0x11a7, 28
	)
	switch {
	case r >= firstVowel && r < firstVowel+vowels && before >= firstInitial && before < firstInitial+initials:
		return '가' + ((before-firstInitial)*vowels+r-firstVowel)*finals, true
	case r > noFinal && r < noFinal+finals && isHangulSyllable(before) && (before-'가')%finals == 0:
		return before + r - noFinal, true
	}
	return 0, false
}

func isHangulSyllable(r rune) bool { return r >= '가' && r <= '힣' }

func isMarkup(r rune) bool { return strings.ContainsRune("*_~`\\[]", r) }

func isLatin(r rune) bool { return r >= 'a' && r <= 'z' }

func isDigit(r rune) bool { return r >= '0' && r <= '9' }

func isASCII(text string) bool {
	for i := range len(text) {
		if text[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}
