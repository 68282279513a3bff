package filetext

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// A text collects valid UTF-8 without control characters, up to a limit. A run of white space becomes one character,
// so that padding cannot push words over the limit.
type text struct {
	bytes []byte
	limit int
	gap   byte // the white space that is due before the next character
	full  bool // something did not fit
}

// otherSpelling precedes words that the text already has in another spelling or version. It is written as an empty
// line, which nothing else is, and at which an excerpt ends. Unicode leaves this character to programs.
const otherSpelling = '\ufdd0'

const emptyLine = '\f' // as a gap

// gaps are the kinds of white space. In a run, the last of these wins.
const gaps = " \t\n" + string(emptyLine)

func (t *text) room() int { return t.limit - len(t.bytes) }

func (t *text) write(s string) {
	for _, c := range s {
		switch {
		case t.full:
			return
		case c == 0, c == '\u00ad', c == '\ufeff': // also soft hyphens and byte order marks are no part of a word
		case c == '\n', c == '\r', c == '\f', c == '\v', c == '\u0085', c == '\u2028', c == '\u2029':
			t.separate('\n')
		case c == otherSpelling:
			t.separate(emptyLine)
		case c == '\t':
			t.separate('\t')
		case unicode.IsSpace(c), unicode.IsControl(c):
			t.separate(' ')
		default:
			t.add(c)
		}
	}
}

func (t *text) separate(gap byte) {
	if len(t.bytes) > 0 && strings.IndexByte(gaps, gap) > strings.IndexByte(gaps, t.gap) {
		t.gap = gap
	}
}

func (t *text) add(c rune) {
	before := len(t.bytes)
	if t.gap == emptyLine {
		t.bytes = append(t.bytes, "\n\n"...)
	} else if t.gap != 0 {
		t.bytes = append(t.bytes, t.gap)
	}
	t.gap = 0
	t.bytes = utf8.AppendRune(t.bytes, c)
	if len(t.bytes) > t.limit {
		t.bytes, t.full = t.bytes[:before], true
	}
}

// line writes s on a line of its own.
func (t *text) line(s string) {
	t.separate('\n')
	t.write(s)
	t.separate('\n')
}
