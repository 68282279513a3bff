package hook

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"parley/internal/text/userinput"
)

// Decode returns a text in UTF-8, or says why it cannot. charset is the encoding that the sender names, if any. Many
// programs name ISO-8859-1 whatever they send, so a text that is UTF-8 is taken as that. A character that was cut
// becomes U+FFFD.
func Decode(body []byte, charset string) (string, error) {
	if strings.EqualFold(charset, "utf-8") || strings.EqualFold(charset, "utf8") {
		charset = "" // just as many name this
	}
	wide := unmarkedUTF16(body)
	isUTF8 := utf8.Valid(body) && wide == ""
	if isUTF8 && (charset == "" || hasMultibyteCharacter(body)) {
		return strings.TrimPrefix(string(body), "\uFEFF"), nil
	}
	if wide == "" && strings.EqualFold(charset, "iso-8859-1") && hasMultibyteCharacter(body) {
		if text, ok := decodeCutUTF8(body); ok {
			return text, nil
		}
	}
	if wide != "" {
		body = append([]byte(wide), body...)
	}
	text, err := userinput.Text(body, charset)
	switch {
	case err == nil:
		return text, nil
	case isUTF8: // ASCII under any name
		return string(body), nil
	case charset != "" || hasUTF16Mark(body):
		if text, ok := decodeCutEnd(body, charset); ok {
			return text, nil
		}
		return "", fmt.Errorf("the text cannot be read as %s: %w", cmp.Or(charset, "UTF-16"), err)
	}
	if text, ok := decodeWindows1252(body); ok {
		return text, nil
	}
	if text, ok := decodeCutUTF8(body); ok {
		return text, nil
	}
	return "", errors.New("the text is not UTF-8; name its encoding in Content-Type, as in charset=windows-1252")
}

// The byte order marks of UTF-16.
const (
	littleEndian = "\xff\xfe"
	bigEndian    = "\xfe\xff"
)

func hasUTF16Mark(body []byte) bool {
	return bytes.HasPrefix(body, []byte(littleEndian)) || bytes.HasPrefix(body, []byte(bigEndian))
}

// unmarkedUTF16 returns the byte order mark that a text in UTF-16 lacks, or "" for another text. In most alphabets,
// every other byte of UTF-16 is zero or nearly so. A single zero byte is no sign of it.
func unmarkedUTF16(body []byte) string {
	if len(body)%2 != 0 || hasUTF16Mark(body) {
		return ""
	}
	var low [2]int
	for i, c := range body {
		if c < '\t' {
			low[i%2]++
		}
	}
	switch half := len(body) / 4; {
	case low[1] > half && low[0] <= half:
		return littleEndian
	case low[0] > half && low[1] <= half:
		return bigEndian
	}
	return ""
}

// unambiguousLetters have the same bytes in the Windows code pages for Western and Central Europe, Turkey and the
// Baltic. In the code pages of the Windows console, these bytes are lines, signs and rare letters.
const unambiguousLetters = "ÄÖÜäöüßÉé"

// numberSigns stand before numbers. Where other code pages use their bytes, these are letters, which rarely do.
const numberSigns = "£€¥§"

// numberSignAt returns the character of Windows-1252 at a position, and whether it is a sign that begins a number.
func numberSignAt(body []byte, at int) (sign rune, ok bool) {
	sign = charmap.Windows1252.DecodeByte(body[at])
	before, after := body[:at], body[at+1:]
	if !strings.ContainsRune(numberSigns, sign) || len(after) == 0 || after[0] < '0' || after[0] > '9' {
		return sign, false
	}
	if at == 0 || bytes.HasSuffix(before, []byte(`\n`)) || bytes.HasSuffix(before, []byte(`\t`)) { // escapes of JSON
		return sign, true
	}
	return sign, before[at-1] < utf8.RuneSelf && !isASCIILetter(rune(before[at-1]))
}

// decodeWindows1252 decodes a text that a script on Windows has sent without naming its code page. It returns false if
// the code page could matter: for other characters than unambiguousLetters and the sign of a number, and for a word
// without a letter of ASCII.
func decodeWindows1252(body []byte) (string, bool) {
	characters := make([]rune, len(body))
	for i, c := range body {
		character, isSign := numberSignAt(body, i)
		if c == 0 || c >= utf8.RuneSelf && !isSign && !strings.ContainsRune(unambiguousLetters, character) {
			return "", false
		}
		characters[i] = character
	}
	text := string(characters)
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return !unicode.IsLetter(r) }) {
		if strings.Trim(word, unambiguousLetters) == "" {
			return "", false
		}
	}
	return text, true
}
