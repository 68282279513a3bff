package filetext

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
)

// A language is a way to write in a code page.
type language struct {
	page     encoding.Encoding
	script   *unicode.RangeTable
	frequent string // its most frequent letters outside ASCII, in lower case
}

// languages are the candidates for a text that names no encoding. The earlier one wins a tie.
var languages = []language{
	{charmap.Windows1252, unicode.Latin, "äöüßé"},
	{charmap.Windows1252, unicode.Latin, "éèêàâçîïôùûëœüìò"},
	{charmap.Windows1252, unicode.Latin, "áéíóúñüãõçâêôàºª¿¡"},
	{charmap.Windows1252, unicode.Latin, "åäöæøé"},
	{charmap.Windows1250, unicode.Latin, "ąćęłńóśźż"},
	{charmap.Windows1250, unicode.Latin, "áčďéěíňóřšťúůýžľôäćđ"},
	{charmap.Windows1250, unicode.Latin, "áéíóöőúüű"},
	{charmap.Windows1250, unicode.Latin, "ăâîşţ"},
	{charmap.Windows1254, unicode.Latin, "çğıiöşü"},
	{charmap.Windows1257, unicode.Latin, "ąčęėįšųūžāēīļņķģ"},
	{charmap.CodePage850, unicode.Latin, "äöüßéèêàçáíóúñ"},
	{charmap.Macintosh, unicode.Latin, "äöüßéèêàçáíóúñ"},
	{charmap.Windows1251, unicode.Cyrillic, "оеаинтсрвлкмдпуі"},
	{charmap.Windows1256, unicode.Arabic, "اليمونرتبةعدهفسقك"},
	{charmap.Windows1253, unicode.Greek, "αοιετνσςηυρπκμλάέίό"},
	{charmap.Windows1255, unicode.Hebrew, "יוהלארתמבשנםעד"},
	{japanese.ShiftJIS, unicode.Han, "のにはをたがでてとしれさいるすかなまっーンスルトイクラリ日本年月会社金円田"},
	{simplifiedchinese.GBK, unicode.Han, "的一是不了在人有我他这中大来上国个到说们为和你地出年公司金行请款户"},
	{traditionalchinese.Big5, unicode.Han, "的一是不了在人有我他這中大來上國個到說們為和你地出年公司金行請款戶"},
	{korean.EUCKR, unicode.Hangul, "이다는의에을를하가고한지로기서사은도리자니시대수인어금계합"},
}

// usualSigns occur in any language.
const usualSigns = "€£¥§°½¼²µ±×©®™«»„“”‘’–—…•·\u00a0،؛؟、。「」（），：\u3000"

const guessedFrom = 8 << 10 // bytes of the lines that are not UTF-8

// guessCodePage returns the code page in which a text looks most like a language, and whether it does look like one.
func guessCodePage(source []byte) (page encoding.Encoding, plausible bool) {
	var sample []byte
	for line := range bytes.Lines(source) {
		if len(sample) < guessedFrom && !isMostlyUTF8(line) {
			start := max(0, bytes.IndexFunc(line, func(c rune) bool { return c >= utf8.RuneSelf })-1)
			sample = append(sample, line[start:min(len(line), start+guessedFrom)]...)
		}
	}
	page = charmap.Windows1252
	best := 0.0
	for _, candidate := range languages {
		decoded, _ := candidate.page.NewDecoder().Bytes(sample) // decoders replace what is wrong
		if score := candidate.score(bytes.Runes(decoded)); score > best {
			page, best = candidate.page, score
		}
	}
	return page, best > 0.5 || len(sample) == 0
}

// score says how well the characters outside ASCII fit the language: 1 if all are frequent in it, 0.5 if they are only
// of its script.
func (l language) score(text []rune) float64 {
	at := func(i int) rune {
		if i < 0 || i >= len(text) {
			return ' '
		}
		return text[i]
	}
	asciiLetter := func(c rune) bool { return c < utf8.RuneSelf && unicode.IsLetter(c) }
	sum, count := 0.0, 0
	for i, c := range text {
		if c < utf8.RuneSelf {
			continue
		}
		count++
		insideWord := unicode.IsLetter(at(i-1)) && unicode.IsLetter(at(i+1))
		switch {
		case c == utf8.RuneError, unicode.IsControl(c):
			sum--
		case l.script == unicode.Latin && at(i-1) >= utf8.RuneSelf && at(i-2) >= utf8.RuneSelf:
		case strings.ContainsRune(usualSigns, c):
			if !insideWord || c == '’' || c == '\u00a0' || c == '—' || l.script == unicode.Han {
				sum++
			}
		case l.script != unicode.Latin && (asciiLetter(at(i-1)) || asciiLetter(at(i+1))):
		case unicode.IsUpper(c) && unicode.IsLower(at(i-1)):
		case strings.ContainsRune(l.frequent, unicode.ToLower(c)), l.page == japanese.ShiftJIS && c >= 'ぁ' && c <= 'ヶ':
			sum++
		case unicode.Is(l.script, c):
			sum += 0.5
		}
	}
	return sum / float64(max(1, count))
}
