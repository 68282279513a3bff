package spans

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"parley/log/event"
)

// Accounts looks up what stands after an @. known: it is the address of an account, the part before the @ of one, or the name of a group.
// user is who it means, which may be Here, and empty if that is not clear. more: a longer name may be known.
type Accounts func(name string) (user event.Principal, known, more bool)

// Invisible reports whether a character only steers how others are shown, as the marks of direction do. Names are compared without.
func Invisible(r rune) bool { return unicode.In(r, unicode.Cf, unicode.Variation_Selector) }

// Apostrophe reports whether keyboards write a character for an apostrophe.
func Apostrophe(r rune) bool { return strings.ContainsRune("'’‘ʼ＇", r) }

func isAt(r rune) bool { return r == '@' || r == '＠' }

// opens reports whether an @ can begin a mention, and is not inside of an e-mail address or a path. before is the plain text up to it.
func opens(before string, afterSpan bool) bool {
	switch r := last(before); {
	case isAt(r):
		return false
	case r == '/':
		return afterSpan && (before == "/" || before == " /") // @ann/@bob
	case r == '_' || r == '-' || r == '+':
		before = before[:len(before)-1]
	}
	return !cased(last(before)) && !unicode.IsDigit(last(before)) // scripts without capitals join words and prefixes to a name
}

// name returns the length of the longest known name that a text begins with, and who it means. Only the accounts can tell where a name
// ends, because an address may have almost any character.
func name(text string, accounts Accounts, ends endRule) (n int, user event.Principal) {
	letter := 'a' // the last one
	for i, r := range text {
		_, size := utf8.DecodeRuneInString(text[i:])
		rest := text[i+size:]
		if unicode.IsLetter(r) && !Apostrophe(r) {
			letter = r
		}
		if next := first(rest); Invisible(r) || unicode.IsMark(next) && !Invisible(next) {
			continue
		}
		who, known, more := accounts(text[:i+size])
		if known && ends(letter, rest) {
			n, user = i+size, who
		}
		if !more {
			break
		}
	}
	return n, user
}

var (
	// suffix matches what English, Turkish and Polish join to a name with an apostrophe, and Japanese titles in Latin letters.
	suffix = regexp.MustCompile(`^(?i:[^-](?:s|d|ll|re|ve|em|owi|[yn]?[aeıiuü]n?|[dt][ae]n?|y?l[ae])|-(?:san|sama|kun|chan))(?:$|[^\p{Latin}\pN])`)
	// particle matches the beginning of what Korean joins to a name: a title or a particle.
	particle = regexp.MustCompile(`^(?:\p{Hangul}{0,3}님|[씨이가은는을를의에께와과랑도만로아야]|한테|으로|하고|부터|까지|보다|처럼|입니|예요)`)
)

// afterName matches the words that follow a name in Japanese, Chinese and Thai, and are hardly ever part of one.
var afterName = regexp.MustCompile(`^(?:` +
	`さん|さま|ちゃん|くん|せんせい|サン|様|殿|氏|先生|先輩|部長|課長|係長|社長|主任|各位|お疲れ|お願い|ありがとう|を|` +
	`(?:[はがにへとものでや]|から|より|まで|[にへとで][はもの])(?:$|\P{Hiragana})|` +
	`女士|小姐|老[师師板闆]|同[学學]|经理|經理|总监|總監|[你您请請的]|麻[烦煩]|谢谢|謝謝|` +
	`ครับ|ค่ะ|คะ|จ้ะ|จ๊ะ|นะครับ|นะคะ|ช่วย|รบกวน|ขอบคุณ)`)

// endRule reports whether a name with this last letter ends before rest. If not, it is the beginning of another name,
// which may have no account.
type endRule func(letter rune, rest string) bool

// ends is the endRule of new texts. In a script without spaces, only a title or a particle may be joined to a name.
func ends(letter rune, rest string) bool {
	rest = trimInvisible(rest)
	next := first(rest)
	isKorean := unicode.Is(unicode.Hangul, letter) || unicode.Is(unicode.Hangul, next)
	if unspaced(letter) && unspaced(next) && unicode.IsLetter(next) && !isKorean && !afterName.MatchString(rest) {
		return false
	}
	return mayEnd(letter, rest)
}

func trimInvisible(text string) string {
	const wordBreak = '\u200b'
	return strings.TrimLeftFunc(text, func(r rune) bool { return Invisible(r) && r != wordBreak })
}

// mayEnd is the endRule before format 0.8: in a script without spaces, any word may be joined to a name.
func mayEnd(letter rune, rest string) bool {
	rest = trimInvisible(rest)
	r, size := utf8.DecodeRuneInString(rest)
	next := first(rest[size:])
	switch {
	case Apostrophe(r) || r == '-':
		return !continues(letter, next) || suffix.MatchString(rest)
	case r == '.' || r == '+' || r == '&':
		return !continues(letter, next) && !unicode.IsLower(next) // 田中@例え.jp
	case r == '_':
		return !continues(letter, first(strings.TrimLeft(rest, "_")))
	case isAt(r):
		return !alphanumeric(next) || unspaced(letter) && unspaced(next) // a domain, or the next mention
	case unicode.Is(unicode.Hangul, letter) && unicode.Is(unicode.Hangul, r):
		return particle.MatchString(norm.NFC.String(rest[:min(len(rest), 36)])) // 4 syllables, also if they are decomposed
	case unspaced(letter):
		return !katakana(letter) || !katakana(r) // a run of katakana is one word
	}
	return !continues(letter, r)
}

// continues reports whether a character belongs to the same word as a letter. A word ends where a script with capitals meets one without.
func continues(letter, r rune) bool {
	return unicode.IsDigit(r) || unicode.IsLetter(r) && cased(r) == cased(letter) && unspaced(r) == unspaced(letter)
}

func cased(r rune) bool { return unicode.IsLower(r) || unicode.IsUpper(r) }

func katakana(r rune) bool { return r == 'ー' || unicode.Is(unicode.Katakana, r) }

// WithWholeNames lets each mention take in the rest of its Name, if the text goes on with that: "@ann Lee" is one mention of Ann Lee.
func WithWholeNames(all []Span) []Span {
	for i := 1; i < len(all); i++ {
		s, next := &all[i-1], &all[i]
		if s.Type != Mention || next.Type != Text {
			continue
		}
		_, at := utf8.DecodeRuneInString(s.Text)
		n := len(s.Name) - len(s.Text[at:])
		if n > 0 && n <= len(next.Text) && strings.EqualFold(s.Text[at:]+next.Text[:n], s.Name) &&
			mayEnd(last(s.Name), next.Text[n:]) {
			s.Text, next.Text = s.Text+next.Text[:n], next.Text[n:]
		}
	}
	return slices.DeleteFunc(all, func(s Span) bool { return s.Type == Text && s.Text == "" })
}
