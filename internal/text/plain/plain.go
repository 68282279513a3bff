// Package plain makes text that people wrote safe for terminals and for output that is read line by line. Characters that
// steer a terminal, end a line or reorder it are written as JSON writes them (\n, \u001b, \u202e), so JSON that passes
// here keeps its value. Letters of all scripts, joiners and emoji stay as they are.
package plain

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Steers reports whether r is a control (C0, DEL, C1), a separator of lines or paragraphs, or a control of the direction of text.
func Steers(r rune) bool {
	if r < 0xa0 {
		return r < ' ' || r >= 0x7f
	}
	return r == '\u2028' || r == '\u2029' || unicode.Is(unicode.Bidi_Control, r)
}

// Line returns s as a part of one line: all that Steers is escaped, and so are bytes that are not UTF-8.
func Line(s string) string { return escape(s, "") }

// Text is Line, but keeps line feeds and tabs. It is for output whose lines are the program's own.
func Text(s string) string { return escape(s, "\n\t") }

// Quote returns s in double quotes, as a string of JSON. A reader can tell where it ends, and what was escaped.
func Quote(s string) string { return `"` + Line(quotes.Replace(s)) + `"` }

var quotes = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

// List returns texts with spaces between them. Of several texts, those that contain a space or a quote are quoted.
func List(texts []string) string {
	items := slices.Clone(texts)
	for i, text := range items {
		if len(items) > 1 && strings.ContainsFunc(text, func(r rune) bool { return r == '"' || unicode.IsSpace(r) }) {
			items[i] = Quote(text)
		}
	}
	return strings.Join(items, " ")
}

// Split returns the lines of s, at least one. They end at CR LF, LF, CR, VT, FF, FS, GS, RS, NEL, LS and PS: whatever
// some reader takes for the end of a line.
func Split(s string) []string { return strings.Split(lineEnds.Replace(s), "\n") }

var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\v", "\n", "\f", "\n", "\x1c", "\n", "\x1d", "\n", "\x1e", "\n",
	"\u0085", "\n", "\u2028", "\n", "\u2029", "\n")

// Indent is Text with sep in place of each end of a line. With a sep such as "\n    ", no line of s can pass for the
// first line of another text.
func Indent(s, sep string) string {
	lines := Split(s)
	for i, l := range lines {
		lines[i] = Text(l)
	}
	return strings.Join(lines, sep)
}

func escape(s, keep string) string {
	var b strings.Builder
	done := 0
	for i := 0; i < len(s); {
		r, size := utf8.DecodeRuneInString(s[i:])
		if r == utf8.RuneError && size == 1 || Steers(r) && !strings.ContainsRune(keep, r) {
			b.WriteString(s[done:i])
			switch r {
			case '\n':
				b.WriteString(`\n`)
			case '\r':
				b.WriteString(`\r`)
			case '\t':
				b.WriteString(`\t`)
			default:
				fmt.Fprintf(&b, `\u%04x`, r)
			}
			done = i + size
		}
		i += size
	}
	if done == 0 {
		return s
	}
	return b.String() + s[done:]
}

// Writer passes all that is written through Text. It has no state, so it is as safe for concurrent use as To is; a
// character must not be divided between two writes.
type Writer struct{ To io.Writer }

func (w Writer) Write(p []byte) (int, error) {
	if _, err := io.WriteString(w.To, Text(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}
