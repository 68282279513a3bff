// Package userinput reads what users write: text files in UTF-8, UTF-16 or a given code page, and values such as
// numbers, durations and yes or no. Users need not convert a file before they give it to parley. An error says where
// the input is wrong, and why.
package userinput

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// Fault says where and why a text cannot be read.
type Fault struct {
	Line, Column int // from 1; 0: the fault concerns the whole text
	Text         string
	CodePage     bool // the user can solve it by naming the code page

	reads string // the word in the usual code pages; empty for secrets
}

// Error returns the place and the reason.
func (f *Fault) Error() string {
	if f.Line == 0 {
		return f.Text
	}
	return fmt.Sprintf("line %d, column %d: %s%s", f.Line, f.Column, f.Text, f.reads)
}

const blockSize = 64 << 10

// NewReader returns the text of r in UTF-8, without a byte order mark and with a line feed at the end of each line.
// It detects UTF-8 and UTF-16. page names the code page of other texts, and is empty if there is none. If the text
// cannot be decoded, the error is a *Fault.
func NewReader(r io.Reader, page string) (io.Reader, error) { return newReader(r, page, false) }

// Text returns a small text in UTF-8, without a byte order mark. It does not change line ends.
func Text(b []byte, page string) (string, error) {
	r, err := newReader(bytes.NewReader(b), page, true)
	if err != nil {
		return "", err
	}
	out, err := io.ReadAll(r)
	return string(out), err
}

// secretive removes the text itself from an error, because it may be a secret.
func secretive(err error) error {
	var f *Fault
	if errors.As(err, &f) {
		f.reads = ""
	}
	return err
}

// File returns the text of a small file like NewReader without a code page. Its errors name the file, but never quote
// it, because it may have a token or a key.
func File(name string) (string, error) {
	b, err := os.ReadFile(name)
	if err != nil {
		return "", err
	}
	r, err := NewReader(bytes.NewReader(b), "")
	if err == nil {
		b, err = io.ReadAll(r)
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", name, secretive(err))
	}
	return string(b), nil
}

// Line returns the first line of a text, such as a password or a token, without a byte order mark and a line end.
func Line(b []byte) (string, error) {
	text, err := Text(b, "")
	if err != nil {
		return "", secretive(err)
	}
	if i := strings.IndexAny(text, "\r\n"); i >= 0 {
		text = text[:i]
	}
	return text, nil
}

// FirstLine returns the first line of a file like Line. Its errors name the file.
func FirstLine(name string) (string, error) {
	b, err := os.ReadFile(name)
	if err != nil {
		return "", err
	}
	line, err := Line(b)
	if err != nil {
		return "", fmt.Errorf("%s: %w", name, err)
	}
	return line, nil
}

// PEM returns the bytes of a file in PEM form. The text around the blocks may be in any code page and is not changed.
func PEM(name string) ([]byte, error) {
	b, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	if _, encoding := marked(b); encoding == "" {
		return b, nil
	}
	text, err := Text(b, "")
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return []byte(text), nil
}

// reader decodes and cleans a text block by block.
type reader struct {
	r       io.Reader
	decoded string // the original encoding of the text; "" is UTF-8
	asItIs  bool   // line ends are not changed

	buf    []byte
	kept   int    // bytes at the start of buf whose character is not complete yet
	out    []byte // decoded text for the next calls of Read
	err    error  // returned after out
	line   int    // number of complete lines
	column int    // characters after the last line end
	inside bool   // the next byte is not the first of a line
	cr     int    // carriage returns immediately before the next byte
}

func newReader(r io.Reader, page string, asItIs bool) (io.Reader, error) {
	named, err := codePage(page)
	if err != nil {
		return nil, err
	}
	in := bufio.NewReaderSize(r, blockSize)
	head, err := in.Peek(blockSize)
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, bufio.ErrBufferFull) {
		return nil, err
	}
	if f := noText(head); f != nil {
		return nil, f
	}
	out := &reader{asItIs: asItIs, buf: make([]byte, blockSize)}
	switch e, name := marked(head); {
	case name == "UTF-8":
		_, _ = in.Discard(len(utf8Mark)) // these bytes were already peeked
		out.r = in
	case e != nil:
		out.r, out.decoded = e.NewDecoder().Reader(in), name
	case named == nil:
		out.r = in
	case isUTF8(head):
		return nil, &Fault{Text: fmt.Sprintf("the text is UTF-8, not %s; leave the code page out", page)}
	default:
		out.r, out.decoded = named.NewDecoder().Reader(in), page
	}
	return out, nil
}

const utf8Mark = "\xef\xbb\xbf"

// marked detects the encoding of a text from its byte order mark, or from the zero bytes that UTF-16 has next to ASCII letters.
func marked(head []byte) (encoding.Encoding, string) {
	begins := func(mark string) bool { return bytes.HasPrefix(head, []byte(mark)) }
	switch {
	case begins(utf8Mark):
		return nil, "UTF-8"
	case begins("\xff\xfe\x00\x00"):
		return utf32.UTF32(utf32.LittleEndian, utf32.UseBOM), "UTF-32"
	case begins("\xff\xfe"), len(head) > 1 && head[0] != 0 && head[1] == 0:
		return unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), "UTF-16LE"
	case begins("\xfe\xff"), len(head) > 1 && head[0] == 0 && head[1] != 0:
		return unicode.UTF16(unicode.BigEndian, unicode.UseBOM), "UTF-16BE"
	}
	return nil, ""
}

// noText returns a fault for files that look like text to users but are not.
func noText(head []byte) *Fault {
	for _, f := range []struct{ begin, what string }{
		{"PK\x03\x04", "this is an Excel workbook or a ZIP archive, not text: save it as CSV UTF-8"},
		{"\xd0\xcf\x11\xe0", "this is an old Excel workbook, not text: save it as CSV UTF-8"},
		{"\x1f\x8b", "this is compressed (gzip), not text: unpack it first"},
		{"%PDF-", "this is a PDF, not text"},
	} {
		if bytes.HasPrefix(head, []byte(f.begin)) {
			return &Fault{Text: f.what}
		}
	}
	return nil
}

// isUTF8 reports whether the start of a text is UTF-8 and not only ASCII.
func isUTF8(head []byte) bool {
	for i := len(head) - 1; i >= 0 && i >= len(head)-utf8.UTFMax; i-- {
		if utf8.RuneStart(head[i]) {
			if !utf8.FullRune(head[i:]) {
				head = head[:i]
			}
			break
		}
	}
	return utf8.Valid(head) && utf8.RuneCount(head) < len(head)
}

// pages are code pages by number that the index of names does not have, or has with another number.
var pages = map[string]encoding.Encoding{"437": charmap.CodePage437, "850": charmap.CodePage850, "852": charmap.CodePage852, "855": charmap.CodePage855,
	"858": charmap.CodePage858, "860": charmap.CodePage860, "862": charmap.CodePage862, "863": charmap.CodePage863, "865": charmap.CodePage865}

// pageNames are the names in the index for the code pages of Windows in East Asia, and for some others.
var pageNames = map[string]string{"866": "ibm866", "932": "shift_jis", "936": "gbk", "949": "euc-kr", "950": "big5", "65001": "utf-8", "1200": "utf-16le", "1201": "utf-16be"}

// codePage returns a code page by its name or number, such as windows-1252, cp850 or 1252. It returns nil for UTF-8.
func codePage(name string) (encoding.Encoding, error) {
	low := strings.ToLower(Trim(name))
	if low == "" {
		return nil, nil
	}
	number := strings.TrimLeft(strings.TrimPrefix(strings.TrimPrefix(strings.TrimPrefix(low, "windows"), "ibm"), "cp"), "-_ ")
	if e := pages[number]; e != nil {
		return e, nil
	}
	if same, ok := pageNames[number]; ok {
		low = same
	} else if strings.Trim(number, "0123456789") == "" && number != "" && !strings.Contains(low, "iso") {
		low = "windows-" + number
	}
	e, err := htmlindex.Get(low)
	if err != nil {
		return nil, fmt.Errorf("%q is not a known code page; windows-1252 is the one of Western Europe", name)
	}
	if e == unicode.UTF8 {
		return nil, nil
	}
	return e, nil
}

// Read implements io.Reader.
func (r *reader) Read(p []byte) (int, error) {
	for len(r.out) == 0 {
		if r.err != nil {
			return 0, r.err
		}
		r.fill()
	}
	n := copy(p, r.out)
	r.out = r.out[n:]
	return n, nil
}

// fill reads the next block into out.
func (r *reader) fill() {
	n, err := r.r.Read(r.buf[r.kept:])
	block := r.buf[:r.kept+n]
	r.err = err
	good := len(block)
	if !utf8.Valid(block) || bytes.IndexByte(block, 0) >= 0 || r.decoded != "" {
		good = r.firstBad(block, err != nil)
	}
	rest := block[good:]
	if r.kept = len(rest); r.kept > 0 && !waits(rest, err != nil) {
		line, column := r.place(block[:good])
		r.err = r.fault(block, good, line, column)
		r.kept = 0
	}
	r.line, r.column = r.place(block[:good])
	r.out = r.clean(block[:good])
	if r.kept > 0 { // out and the incomplete character share the block
		r.out = bytes.Clone(r.out)
		copy(r.buf, rest)
	}
}

// waits reports whether the rest of a block is the start of a character whose other bytes are in the next block.
func waits(rest []byte, end bool) bool { return !end && !utf8.FullRune(rest) }

// firstBad returns the position of the first byte that is not text.
func (r *reader) firstBad(block []byte, end bool) int {
	for i := 0; i < len(block); {
		if c := block[i]; c < utf8.RuneSelf {
			if c == 0 {
				return i
			}
			i++
			continue
		}
		c, size := utf8.DecodeRune(block[i:])
		if c == utf8.RuneError && (size == 1 || r.decoded != "") {
			return i
		}
		if r.decoded != "" {
			next, _ := utf8.DecodeRune(block[i+size:])
			if r.unicode() && seam(c, next) || !r.unicode() && (c < 0xa0 || mangled(c, next)) {
				return i
			}
		}
		i += size
	}
	return len(block)
}

// unicode reports whether the original text was in UTF-16 or UTF-32, and not in a code page.
func (r *reader) unicode() bool { return strings.HasPrefix(r.decoded, "UTF") }

// seam reports whether two characters of UTF-16 are really a line end of two bytes, because ASCII text was appended
// to the file.
func seam(c, next rune) bool {
	plain := func(b rune) bool { return b >= 0x20 && b < 0x7f }
	return c == 0x0a0d || c>>8 == '\r' && plain(c&0xff) && next&0xff == '\n' && plain(next>>8)
}

// mangled reports whether two Latin letters are probably one letter of UTF-8 that was decoded with a code page. It
// excludes pairs that occur in real text, such as a closing quotation mark after a capital.
func mangled(c, next rune) bool {
	return c == 'Ã' && next > 0xa0 && next <= 0xbf && !strings.ContainsRune("ª«\u00adº»", next)
}

// place returns the line and column after a part of the text.
func (r *reader) place(part []byte) (line, column int) {
	line, column = r.line, r.column
	if i := bytes.LastIndexByte(part, '\n'); i >= 0 {
		line, column = line+bytes.Count(part, []byte{'\n'}), 0
		part = part[i+1:]
	}
	return line, column + utf8.RuneCount(part)
}

func (r *reader) fault(block []byte, at, line, column int) *Fault {
	f := &Fault{Line: line + 1, Column: column + 1}
	c, size := utf8.DecodeRune(block[at:])
	switch {
	case block[at] == 0:
		f.Text = "a zero byte: the file is not text, or has parts in different encodings; save it again as UTF-8"
	case r.decoded == "":
		word := wordAt(block, at)
		f.CodePage = true
		f.Text = fmt.Sprintf("byte %#02x is not UTF-8: the text is in a code page, or has parts in different encodings", block[at])
		if word != "" {
			ansi, _ := charmap.Windows1252.NewDecoder().String(word) // a single byte always decodes
			oem, _ := charmap.CodePage850.NewDecoder().String(word)
			f.reads = fmt.Sprintf("; it reads %q in windows-1252 and %q in cp850", ansi, oem)
		}
	case r.unicode():
		f.Text = "this is not " + r.decoded + " as the text before it: the file is cut off, or two programs wrote it in two encodings"
	case c == 'Ã':
		f.Text = fmt.Sprintf("this is UTF-8 and not %s as given: the text has parts in different encodings; save it again in one", r.decoded)
	default:
		f.CodePage = true
		f.Text = fmt.Sprintf("%q is not a letter in %s: the text is in another code page", block[at:at+size], r.decoded)
	}
	return f
}

// wordAt returns the word around a byte for a message, or "" if the word has several encodings.
func wordAt(block []byte, at int) string {
	inside := func(c byte) bool {
		return c >= utf8.RuneSelf || c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c == '-'
	}
	from, to := at, at+1
	for from > 0 && at-from < 20 && inside(block[from-1]) {
		from--
	}
	for to < len(block) && to-at < 20 && inside(block[to]) {
		to++
	}
	return string(block[from:to])
}

// clean removes the byte order marks of joined files, and turns every line end into a line feed. It also handles the
// single carriage return of old programs, and the two that a repeated conversion leaves.
func (r *reader) clean(b []byte) []byte {
	b = r.unmark(b)
	if r.asItIs || r.cr == 0 && bytes.IndexByte(b, '\r') < 0 {
		return b
	}
	out := make([]byte, 0, len(b)+r.cr)
	for _, c := range b {
		switch {
		case c == '\r':
			r.cr++
			continue
		case c == '\n':
			r.cr = 0
		}
		out = r.ends(out)
		out = append(out, c)
	}
	if r.err != nil {
		out = r.ends(out)
	}
	return out
}

// unmark removes byte order marks at the start of lines. Elsewhere this character is part of the text.
func (r *reader) unmark(b []byte) []byte {
	within := func(c byte) bool { return c != '\n' && c != '\r' }
	if !bytes.Contains(b, []byte(utf8Mark)) {
		if len(b) > 0 {
			r.inside = within(b[len(b)-1])
		}
		return b
	}
	out := b[:0]
	for len(b) > 0 {
		if !r.inside && bytes.HasPrefix(b, []byte(utf8Mark)) {
			b = b[len(utf8Mark):]
			continue
		}
		r.inside = within(b[0])
		out, b = append(out, b[0]), b[1:]
	}
	return out
}

// ends writes a line end for each carriage return without a line feed.
func (r *reader) ends(out []byte) []byte {
	for ; r.cr > 0; r.cr-- {
		out = append(out, '\n')
	}
	return out
}
