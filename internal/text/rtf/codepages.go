package rtf

import (
	"sort"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
)

var codePages = map[int]encoding.Encoding{
	874: charmap.Windows874, 1250: charmap.Windows1250, 1251: charmap.Windows1251, 1252: charmap.Windows1252,
	1253: charmap.Windows1253, 1254: charmap.Windows1254, 1255: charmap.Windows1255, 1256: charmap.Windows1256,
	1257: charmap.Windows1257, 1258: charmap.Windows1258, 10000: charmap.Macintosh, 65001: unicode.UTF8,
}

// decodePage returns the text of bytes in a code page. It reads an unknown page as Windows-1252, and ok is then false.
func decodePage(page int, encoded []byte) (text string, ok bool) {
	if runs, found := eastAsian[page]; found {
		return decodeEastAsian(page, runs, encoded), true
	}
	codec, known := codePages[page]
	if !known {
		codec = charmap.Windows1252
	}
	decoded, err := codec.NewDecoder().Bytes(encoded)
	return string(decoded), known && err == nil
}

// codeRun has the characters of consecutive codes. A code is one byte, or two with the first as the high one.
//
// The East Asian code pages are such runs because parley-verify links this package. Their libraries would add encoders
// and other encodings to what an examiner has to trust.
type codeRun struct {
	first      int
	characters string
}

const big5 = 950

// big5Pairs are the only codes that stand for two characters.
var big5Pairs = map[int]string{0x8862: "Ê\u0304", 0x8864: "Ê\u030c", 0x88a3: "ê\u0304", 0x88a5: "ê\u030c"}

func decodeEastAsian(page int, runs []codeRun, encoded []byte) string {
	var text []byte
	for i := 0; i < len(encoded); i++ {
		if encoded[i] < utf8.RuneSelf {
			text = append(text, encoded[i])
			continue
		}
		if i+1 < len(encoded) {
			code := int(encoded[i])<<8 | int(encoded[i+1])
			if pair, ok := big5Pairs[code]; ok && page == big5 {
				text = append(text, pair...)
				i++
				continue
			}
			if character, ok := lookUp(runs, code); ok {
				text = utf8.AppendRune(text, character)
				i++
				continue
			}
		}
		character, _ := lookUp(runs, int(encoded[i]))
		text = utf8.AppendRune(text, character)
	}
	return string(text)
}

// lookUp returns the character of a code, or the replacement character and false.
func lookUp(runs []codeRun, code int) (rune, bool) {
	after := sort.Search(len(runs), func(i int) bool { return runs[i].first > code })
	if after == 0 {
		return utf8.RuneError, false
	}
	current := runs[after-1].first
	for _, character := range runs[after-1].characters {
		if current == code {
			return character, true
		}
		current++
	}
	return utf8.RuneError, false
}
