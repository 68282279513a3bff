package search

import (
	"encoding/binary"
	"strings"
	"unicode/utf8"
)

// Bleve compresses each row alone, which gains nothing for a line of chat. So a text in ASCII is packed here: the bytes
// from 128 on stand for two frequent characters. This saves a third of an English text.
const frequent = " etaoinsrhl"

// The first byte of a packed text.
const (
	plainText = iota
	pairedText
	originalText // see appendOriginal
	sharedFiles  // see field.addFiles
)

// appendPacked appends a text as rows have it.
func appendPacked(b []byte, text string) []byte {
	if strings.IndexFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) >= 0 {
		return append(append(b, plainText), text...)
	}
	b = append(b, pairedText)
	for i := 0; i < len(text); i++ {
		c := text[i]
		if first := strings.IndexByte(frequent, c); first >= 0 && i+1 < len(text) {
			if second := strings.IndexByte(frequent, text[i+1]); second >= 0 {
				c, i = byte(utf8.RuneSelf+first*len(frequent)+second), i+1
			}
		}
		b = append(b, c)
	}
	return b
}

// appendUnpacked is the inverse of appendPacked. packed is not empty.
func appendUnpacked(b, packed []byte) []byte {
	if packed[0] == plainText {
		return append(b, packed[1:]...)
	}
	for _, c := range packed[1:] {
		if pair := int(c) - utf8.RuneSelf; pair >= 0 {
			b = append(b, frequent[pair/len(frequent)%len(frequent)], frequent[pair%len(frequent)])
		} else {
			b = append(b, c)
		}
	}
	return b
}

// appendOriginal appends a text as it was written. It precedes the packed text in the few rows whose folding has lost
// something that the compliance search needs, such as the capital in "seII".
func appendOriginal(b []byte, text string) []byte {
	return append(binary.AppendUvarint(append(b, originalText), uint64(len(text))), text...)
}

// cutPart returns the part of a row that begins with a byte and its length, if it is next. rest is empty if the bytes
// are damaged.
func cutPart(b []byte, first byte) (part, rest []byte) {
	if len(b) == 0 || b[0] != first {
		return nil, b
	}
	size, n := binary.Uvarint(b[1:])
	if n <= 0 || size > uint64(len(b)-1-n) {
		return nil, nil
	}
	return b[1+n:][:size], b[1+n:][size:]
}
