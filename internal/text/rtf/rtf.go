// Package rtf reads the words of a message's RTF form (Rich Text Format Specification 1.9.1). A client sends this form
// beside the text, other clients show it in place of the text, and nothing makes the two agree.
//
// Any input has a result, in linear time. Archives contain the results of Other, and must be written again with the same
// bytes, so these results never change.
package rtf

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
)

// Words returns all words of an RTF form: those that a client shows, and on further lines those that it does not, such as
// hidden text and the targets of fields.
func Words(source string) string {
	r := read(source)
	return strings.TrimSpace(strings.TrimSpace(r.shown.String()) + "\n" + strings.Join(r.hidden, "\n"))
}

// Shown returns the words that a client or an editor shows.
func Shown(source string) string { return strings.TrimSpace(read(source).shown.String()) }

// Other reports whether an RTF form may say something else than the text of its message, and then describes it for people.
// It says the same only if it has the same words in one size and colour, and nothing else but usual formatting.
func Other(source, text string) (words string, other bool) {
	if source == "" {
		return "", false
	}
	r := read(source)
	words = strings.TrimSpace(r.shown.String())
	if !r.unusual && len(r.hidden) == 0 && slices.Equal(strings.Fields(words), strings.Fields(text)) {
		return "", false
	}
	if len(r.hidden) > 0 {
		words += " [not shown: " + strings.Join(r.hidden, " | ") + "]"
	}
	if r.pictures > 0 {
		words += fmt.Sprintf(" [pictures or objects: %d]", r.pictures)
	}
	return strings.TrimSpace(words), true
}

// destination says what the text of a group is.
type destination int

const (
	body  destination = iota
	aside             // for programs, or about the document
	table             // names of fonts and of the program that wrote it
	data              // of a picture or an object
)

// look is what can make some words fade among the others.
type look struct{ size, colour int }

// group has the settings that end with a closing brace.
type group struct {
	to        destination
	invisible bool
	fallback  int // characters after \u that are for readers without Unicode
	font      int
	look      look
}

type reader struct {
	shown    strings.Builder
	hidden   []string
	pictures int
	unusual  bool

	group
	outer []group
	page  int         // code page of the document
	pages map[int]int // code pages of fonts
	deff  int         // the default font
	first *look       // of the first word that is shown
	skip  int         // characters of a fallback that are still to come
	bytes []byte      // in the code page, not decoded yet
	units []uint16    // of UTF-16, not decoded yet
	piece strings.Builder
}

// marks are the characters that are not always text.
const marks = "\\{};\r\n"

// token matches a control word with its number, a byte in hexadecimal, a control symbol, or a character. It has at most
// maxToken bytes: a word has up to 32 letters, and a number up to 10 digits.
var token = regexp.MustCompile(`^(?s:\\([a-zA-Z]+)(-?[0-9]+)? ?|\\'([0-9a-fA-F]{2})|\\(.)|.)`)

const maxToken = 48

func read(s string) *reader {
	r := &reader{group: group{fallback: 1}, page: 1252, pages: map[int]int{}, unusual: !strings.HasPrefix(s, `{\rtf`)}
	for s != "" {
		if r.skip == 0 && len(r.bytes) == 0 && !strings.ContainsAny(s[:1], marks) {
			n := strings.IndexAny(s, marks)
			if n < 0 {
				n = len(s)
			}
			r.decode()
			r.write(s[:n])
			s = s[n:]
			continue
		}
		m := token.FindStringSubmatch(s[:min(len(s), maxToken)])
		s = s[len(m[0]):]
		switch all, word, number, hex, symbol := m[0], m[1], m[2], m[3], m[4]; {
		case all == "\r" || all == "\n":
		case all == "{" || all == "}":
			r.brace(all == "{")
		case word == "bin":
			n, _ := strconv.Atoi(number)
			s, r.unusual = s[min(max(n, 0), len(s)):], true
		case r.skip > 0:
			r.skip--
			r.unusual = r.unusual || all != "?" && hex == ""
		case hex != "":
			b, _ := strconv.ParseUint(hex, 16, 8)
			r.byte(byte(b))
		case word != "":
			r.control(word, number)
		case strings.ContainsAny(symbol, `\{}`):
			r.character(symbol)
		case symbol != "":
			r.control(symbol, "")
		default:
			r.character(all)
		}
	}
	r.decode()
	r.endPiece()
	r.unusual = r.unusual || len(r.outer) > 0
	return r
}

func (r *reader) brace(opens bool) {
	r.decode()
	r.skip = 0
	if opens {
		r.outer = append(r.outer, r.group)
		return
	}
	next := group{to: aside, fallback: 1} // clients ignore what follows the document
	if n := len(r.outer) - 1; n > 0 {
		next = r.outer[n]
	}
	if next.to != r.to || r.to == table {
		r.endPiece()
	}
	r.group, r.outer = next, r.outer[:max(len(r.outer)-1, 0)]
}

// character takes a character as it is written. In code pages of East Asia it can be the second byte of another one.
func (r *reader) character(c string) {
	switch {
	case c == ";" && r.to == table:
		r.decode()
		r.endPiece()
	case len(r.bytes) > 0 && len(c) == 1:
		r.bytes = append(r.bytes, c[0])
	default:
		r.decode()
		r.write(c)
	}
}

func (r *reader) byte(b byte) {
	if len(r.units) > 0 {
		r.decode()
	}
	r.bytes = append(r.bytes, b)
}

// decode writes the characters that were given by numbers.
func (r *reader) decode() {
	if len(r.units) > 0 {
		r.write(string(utf16.Decode(r.units)))
		r.units = r.units[:0]
	}
	if len(r.bytes) == 0 {
		return
	}
	page, ok := r.pages[r.font]
	if !ok {
		page = r.page
	}
	text, ok := decodePage(page, r.bytes)
	r.unusual = r.unusual || !ok
	r.write(text)
	r.bytes = r.bytes[:0]
}

func (r *reader) write(text string) {
	switch {
	case r.to == data:
	case r.to != body || r.invisible:
		r.piece.WriteString(text)
	default:
		r.endPiece()
		r.shown.WriteString(text)
		if strings.TrimSpace(text) == "" {
			return
		}
		if r.first == nil {
			r.first = &look{r.look.size, r.look.colour}
		}
		r.unusual = r.unusual || *r.first != r.look
	}
}

// usualName matches what the tables of Microsoft's clients have. Any other name is a place for words, or a font of symbols.
var usualName = regexp.MustCompile(`^(Segoe UI( Emoji| Symbol)?|Arial|Calibri|Cambria|Consolas|Courier New|Helvetica|Microsoft Sans Serif|MS Shell Dlg( 2)?|Tahoma|Times New Roman|Verdana|` +
	`(Riched20|Msftedit) [0-9.]{1,16}|<?rtf=1>?)$`)

// endPiece ends a text that is not shown.
func (r *reader) endPiece() {
	if r.piece.Len() == 0 {
		return
	}
	if text := strings.Trim(r.piece.String(), " \t\n\x00"); text != "" && (r.to != table || !usualName.MatchString(text)) {
		r.hidden = append(r.hidden, text)
	}
	r.piece.Reset()
}

func (r *reader) control(word, number string) {
	n, err := strconv.ParseInt(number, 10, 32)
	r.unusual = r.unusual || err != nil && number != ""
	on := n != 0 || number == ""
	if word == "u" {
		if len(r.bytes) > 0 {
			r.decode()
		}
		r.units, r.skip = append(r.units, uint16(n)), r.fallback
		return
	}
	r.decode()
	if text, ok := characters[word]; ok {
		r.write(text)
		return
	}
	if to, ok := destinations[word]; ok {
		r.endPiece()
		if r.to != data {
			r.to = to
		}
		r.unusual = r.unusual || to != table && word != "*"
		if word == "pict" || word == "objdata" {
			r.pictures++
		}
		return
	}
	switch word {
	case "ansicpg":
		r.page = int(n)
	case "deff":
		r.deff, r.font = int(n), int(n)
	case "f":
		r.font = int(n)
	case "fcharset":
		if page, ok := charsets[int(n)]; n != 1 { // 1 is that of the document
			r.pages[r.font], r.unusual = page, r.unusual || !ok
		}
	case "uc":
		r.fallback, r.unusual = max(int(n), 0), r.unusual || n > 2
	case "fs":
		r.look.size = int(n)
	case "cf":
		r.look.colour = int(n)
	case "plain":
		r.invisible, r.look, r.font = false, look{}, r.deff
	case "v", "deleted":
		r.invisible = on
	case "highlight", "strike":
		r.unusual = r.unusual || on
	default:
		r.unusual = r.unusual || !slices.Contains(formatting, word)
	}
}

// formatting has the control words that change no meaning.
var formatting = strings.Fields(`rtf ansi fbidis nouicompat deflang deflangfe lang langfe viewkind mmathPr mwrapIndent mdispDef mnaryLim
	fnil froman fswiss fmodern fprq red green blue pard ltrpar ltrch ql sa sb sl slmult b i ul ulnone embo outl protect noproof kerning`)

// characters has the control words and symbols that stand for text.
var characters = map[string]string{"par": "\n", "line": "\n", "\n": "\n", "\r": "\n", "row": "\n", "sect": "\n", "page": "\n", "tab": "\t", "cell": "\t",
	"~": "\u00a0", "_": "\u2011", "-": "", "emdash": "—", "endash": "–", "emspace": "\u2003", "enspace": "\u2002", "bullet": "•",
	"lquote": "‘", "rquote": "’", "ldblquote": "“", "rdblquote": "”", "zwj": "\u200d", "zwnj": "\u200c", "ltrmark": "\u200e", "rtlmark": "\u200f"}

// destinations has the control words that begin something else than the body. \* stands before those that a reader may not know.
var destinations = map[string]destination{"*": aside, "fldinst": aside, "info": aside, "stylesheet": aside, "header": aside, "footer": aside, "footnote": aside,
	"fonttbl": table, "colortbl": table, "generator": table, "lyncflags": table, "pict": data, "objdata": data}

// charsets has the code pages of \fcharset.
var charsets = map[int]int{0: 1252, 77: 10000, 128: 932, 129: 949, 134: 936, 136: 950, 161: 1253, 162: 1254, 163: 1258, 177: 1255, 178: 1256, 186: 1257, 204: 1251, 222: 874, 238: 1250}
