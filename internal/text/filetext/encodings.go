package filetext

import (
	"bytes"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// textEncoding reports whether the start of a file is text, and returns its encoding if that is UTF-16 or UTF-32.
func textEncoding(head []byte) (wide encoding.Encoding, isText bool) {
	head = head[:min(len(head), headSize)]
	var zeros [2]int // at even and odd positions: UTF-16 has one beside each ASCII character
	for i, b := range head {
		if b == 0 {
			zeros[i%2]++
		}
	}
	begins := func(mark string) bool { return bytes.HasPrefix(head, []byte(mark)) }
	switch {
	case begins("\xff\xfe\x00\x00"), begins("\x00\x00\xfe\xff"):
		return utf32.UTF32(utf32.LittleEndian, utf32.UseBOM), true
	case begins("\xff\xfe"), begins("\xfe\xff"):
		return unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), true
	case zeros[0]+zeros[1] < len(head)/3 && isMostlyUTF8(head) && hasFewControls(withoutNULs(head)):
		// The NUL bytes of a text may happen to be at the positions of UTF-16.
	case zeros[1] > 4*zeros[0]+len(head)/100+1:
		wide = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	case zeros[0] > 4*zeros[1]+len(head)/100+1:
		wide = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	}
	if wide != nil {
		head, _ = wide.NewDecoder().Bytes(head) // decoders replace what is wrong
	}
	unpadded := bytes.TrimRight(head, "\x00")
	if !hasFewControls(unpadded) || len(unpadded) == 0 && len(head) > 0 {
		return nil, false
	}
	return wide, true
}

func hasFewControls(content []byte) bool {
	controls := 0
	for _, b := range content {
		if b < ' ' && !strings.ContainsRune(textControls, rune(b)) {
			controls++
		}
	}
	return controls <= len(content)/50
}

func withoutNULs(content []byte) []byte { return bytes.ReplaceAll(content, []byte{0}, nil) }

// textControls are the control characters that texts have: white space, escapes, and separators such as those of FIX.
const textControls = "\t\n\v\f\r\x01\x1a\x1b\x1c\x1d\x1e\x1f"

var charsetDeclaration = regexp.MustCompile(`(?i)<(?:meta[^>]+charset|\?xml[^>]+encoding)\s*=\s*["']?([\w.:-]+)`)

// declaredCharset returns the encoding that HTML or XML names for itself.
func declaredCharset(head []byte) string {
	if match := charsetDeclaration.FindSubmatch(head[:min(len(head), headSize)]); match != nil {
		return string(match[1])
	}
	return ""
}

// codePageNamed returns a code page by its name. It returns nil for Unicode, which the content shows more reliably,
// and for "us-ascii", which says nothing about other bytes.
func codePageNamed(charset string) encoding.Encoding {
	page, err := htmlindex.Get(charset)
	if err != nil || page == encoding.Replacement || strings.EqualFold(charset, "us-ascii") {
		return nil
	}
	if name, _ := htmlindex.Name(page); strings.HasPrefix(name, "utf-") {
		return nil
	}
	return page
}

// decode returns a text in UTF-8. Unlike userinput it cannot ask for the code page, and goes on after a wrong byte.
// charset is the encoding that the text claims to have, or empty.
func (r *reading) decode(source []byte, charset string) string {
	page, _ := textEncoding(source)
	if page == nil {
		page = codePageNamed(charset)
		if page == nil && bytes.Contains(source, []byte(toJapanese)) && isASCII(source) {
			page = japanese.ISO2022JP
		}
		if page != japanese.ISO2022JP && utf8.Valid(source) {
			r.missUnknownCharset(charset)
			return string(source)
		}
	}
	if page != nil {
		decoded, _ := page.NewDecoder().Bytes(source) // decoders replace what is wrong
		return string(decoded)
	}
	page, plausible := guessCodePage(source)
	if !plausible {
		r.miss(Failed)
	}
	var decoded strings.Builder
	decoder := page.NewDecoder()
	for line := range bytes.Lines(source) { // files are joined, or appended to by another program
		if isMostlyUTF8(line) {
			writeMostlyUTF8(&decoded, line)
		} else {
			converted, _ := decoder.Bytes(line)
			decoded.Write(converted)
		}
	}
	return decoded.String()
}

// toJapanese is the escape with which ISO-2022-JP leaves ASCII.
const toJapanese = "\x1b$B"

func isASCII(source []byte) bool {
	return !bytes.ContainsFunc(source, func(c rune) bool { return c >= utf8.RuneSelf })
}

// missUnknownCharset notes the encodings that we cannot decode, and that look like ASCII.
func (r *reading) missUnknownCharset(charset string) {
	if page, _ := htmlindex.Get(charset); page == encoding.Replacement || strings.EqualFold(charset, "utf-7") {
		r.miss(OtherType)
	}
}

func isMostlyUTF8(line []byte) bool {
	right, wrong := 0, 0
	for len(line) > 0 {
		c, size := utf8.DecodeRune(line)
		if size > 1 {
			right++
		} else if c == utf8.RuneError {
			wrong++
		}
		line = line[size:]
	}
	return right >= 3*wrong
}

// writeMostlyUTF8 takes the bytes that are not UTF-8 as Windows-1252.
func writeMostlyUTF8(to *strings.Builder, line []byte) {
	for len(line) > 0 {
		c, size := utf8.DecodeRune(line)
		if c == utf8.RuneError && size == 1 {
			c = charmap.Windows1252.DecodeByte(line[0])
		}
		to.WriteRune(c)
		line = line[size:]
	}
}
