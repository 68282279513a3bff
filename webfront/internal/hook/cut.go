package hook

import (
	"bytes"
	"unicode/utf8"

	"parley/internal/text/userinput"
)

// replacement stands for a character of which only a piece was sent.
const replacement = "\uFFFD"

// decodeCutUTF8 decodes UTF-8 that a program has shortened within a character, as `head -c` and `tail -c` do. It
// returns false if the other bytes cannot be pieces of characters, or are more likely letters of a code page.
func decodeCutUTF8(body []byte) (string, bool) {
	var text []byte
	doubtful := 0 // pieces that could also be the last letter of a word in a code page
	mayBeCodePage := !hasMultibyteCharacter(body)
	for rest := body; len(rest) > 0; {
		if r, size := utf8.DecodeRune(rest); r != utf8.RuneError || size > 1 {
			text, rest = append(text, rest[:size]...), rest[size:]
			continue
		}
		if sign, ok := numberSignAt(body, len(body)-len(rest)); ok && mayBeCodePage {
			text, rest = utf8.AppendRune(text, sign), rest[1:]
			continue
		}
		size := max(firstPiece(rest), lastPiece(text, rest))
		if size == 0 {
			return "", false
		}
		text, rest = append(text, replacement...), rest[size:]
		if size == 1 && len(rest) > 0 && rest[0] != '"' {
			doubtful++
		}
	}
	if doubtful > 1 && mayBeCodePage {
		return "", false
	}
	return string(bytes.TrimPrefix(text, []byte("\uFEFF"))), true
}

// firstPiece returns the size of the first bytes of a character with which rest begins, if a word ends there.
func firstPiece(rest []byte) (size int) {
	for size < len(rest) && !utf8.FullRune(rest[:size+1]) {
		size++
	}
	if len(rest) >= 3 && rest[0] == 0xED && rest[1]&0xF0 == 0xA0 && !utf8.RuneStart(rest[2]) {
		size = 3 // the first half of a surrogate pair, encoded as if it were a character
	}
	if size == 1 && len(rest) > 1 {
		next, length := utf8.DecodeRune(rest[1:])
		if isASCIILetter(next) || next == utf8.RuneError && length == 1 {
			return 0
		}
	}
	return size
}

// lastPiece returns the size of the last bytes of a character with which rest begins, if a text or a line can begin
// after what came before.
func lastPiece(before, rest []byte) (size int) {
	begins := len(before) == 0
	for _, opening := range []string{`"`, "\n", `\n`, ": ", "`", "...", "…"} {
		begins = begins || bytes.HasSuffix(before, []byte(opening))
	}
	for begins && size < min(len(rest), utf8.UTFMax-1) && !utf8.RuneStart(rest[size]) {
		size++
	}
	return size
}

func isASCIILetter(r rune) bool { return 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' }

// hasMultibyteCharacter reports whether a text has a whole character of UTF-8 beyond ASCII.
func hasMultibyteCharacter(body []byte) bool { return utf8.RuneCount(body) < len(body) }

// decodeCutEnd decodes a text in a named or marked encoding whose last character is not whole.
func decodeCutEnd(body []byte, charset string) (string, bool) {
	const longestPiece = 3 // of UTF-16 and GB18030
	for size := 1; size <= longestPiece && size < len(body); size++ {
		if text, err := userinput.Text(body[:len(body)-size], charset); err == nil {
			return text + replacement, true
		}
	}
	return "", false
}
