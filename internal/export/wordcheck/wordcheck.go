// Package wordcheck compares the words, code and files that a message has in its source with those that it has after
// a conversion. It knows no chat system's markup, so it shares no mistakes with a converter.
package wordcheck

import (
	"iter"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Part is content of a message in its source.
type Part struct {
	Words  string  `json:"words,omitempty" doc:"separated by blanks"`
	Code   []Piece `json:"code,omitempty" doc:"pieces of code"`
	Files  []File  `json:"files,omitempty" doc:"those whose content the source has"`
	Reason string  `json:"reason,omitempty" doc:"why this part may be left out; empty: it must be there"`
}

// Piece is a piece of code.
type Piece struct {
	Text   string `json:"text"`
	Before string `json:"before,omitempty" doc:"the character before it, which a converter may write as code too"`
	After  string `json:"after,omitempty" doc:"the same, after it"`
}

// File is a file of a message.
type File struct {
	ID     string   `json:"id" doc:"in the source"`
	SHA256 []string `json:"sha256" doc:"hexadecimal, of each copy in the source; one of them must be there"`
}

// isMark reports whether markup puts a character inside of words. It neither ends a word nor counts in it.
func isMark(r rune) bool { return r == '*' || r == '_' || r == '~' || r == '\u2060' }

// Words returns the runs of letters and digits in a text. An escape of a URL, such as %28, separates words.
func Words(text string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for word, rest := cutWord(text); word != "" && yield(word); {
			word, rest = cutWord(rest)
		}
	}
}

// cutWord returns the first word of a text, or "", and what follows it.
func cutWord(text string) (word, rest string) {
	start, end := 0, 0
	for i := 0; i < len(text); {
		r, size := utf8.DecodeRuneInString(text[i:])
		switch {
		case unicode.IsLetter(r) || unicode.IsNumber(r) || end > 0 && isAccent(r):
			if end == 0 {
				start = i
			}
			end = i + size
		case isMark(r):
		case end > 0:
			return text[start:end], text[end:]
		case isEscape(text[i:]):
			size = len("%28")
		}
		i += size
	}
	return text[start:end], ""
}

// isAccent reports whether a character belongs to the letter before it. Variation selectors belong to emoji.
func isAccent(r rune) bool {
	return r >= utf8.RuneSelf && unicode.In(r, unicode.Mn, unicode.Mc) && !unicode.Is(unicode.Variation_Selector, r)
}

func isEscape(text string) bool {
	const hex = "0123456789abcdefABCDEF"
	return len(text) >= 3 && text[0] == '%' &&
		strings.IndexByte(hex, text[1]) >= 0 && strings.IndexByte(hex, text[2]) >= 0
}

// Key returns the form in which words are compared.
func Key(word string) string {
	return strings.Map(func(r rune) rune {
		if isMark(r) {
			return -1
		}
		return r
	}, word)
}

// Converted is a message after the conversion.
type Converted struct {
	Text  string
	Names []string // of its files
	Sums  []string // SHA-256 of its files, hexadecimal
}

// without returns what a converted message lacks of a part. Each word must be there as often as the part has it.
func (p Part) without(m *Converted) Part {
	rest := Part{Reason: p.Reason}
	if p.Words != "" {
		rest.Words = strings.Join(lackingWords(p.Words, m), " ")
	}
	for _, code := range p.Code {
		if !hasCode(m.Text, code) && !hasCode(quoteMark.ReplaceAllString(m.Text, ""), code) {
			rest.Code = append(rest.Code, code)
		}
	}
	for _, f := range p.Files {
		if !slices.ContainsFunc(f.SHA256, func(sum string) bool { return slices.Contains(m.Sums, sum) }) {
			rest.Files = append(rest.Files, f)
		}
	}
	return rest
}

// countKeys returns how often a text has each word.
func countKeys(text string) map[string]int {
	counts := map[string]int{}
	for word := range Words(text) {
		counts[Key(word)]++
	}
	return counts
}

// inOrder reports whether a text has all words in their order. Most texts do, and this needs no memory.
func inOrder(words, text string) bool {
	for want := range strings.FieldsSeq(words) {
		for word := ""; word != want; {
			word, text = cutWord(text)
			if word == "" {
				return false
			}
		}
	}
	return true
}

func lackingWords(words string, m *Converted) (lacking []string) {
	if inOrder(words, m.Text) {
		return nil
	}
	text := m.Text + "\n" + strings.Join(m.Names, "\n")
	have := countKeys(text)
	if strings.Contains(text, "`") { // a mark inside a word may be written as code, so that it shows
		for key, n := range countKeys(strings.ReplaceAll(text, "`", "")) {
			have[key] = max(have[key], n)
		}
	}
	for word := range strings.FieldsSeq(words) {
		if key := Key(word); have[key] > 0 {
			have[key]--
		} else {
			lacking = append(lacking, word)
		}
	}
	return lacking
}

// quoteMark matches what begins each line of a quotation.
var quoteMark = regexp.MustCompile(`(?m)^> ?`)

// hasCode reports whether a text has a piece of code byte for byte, and nothing was added to its ends.
func hasCode(text string, code Piece) bool {
	const space = " \t\r\n"
	for from := 0; from < len(text); from++ {
		i := strings.Index(text[from:], code.Text)
		if i < 0 {
			return false
		}
		from += i
		before, after := text[:from], text[from+len(code.Text):]
		begins := strings.HasSuffix(strings.TrimRight(before, space), "`") ||
			code.Before != "" && strings.HasSuffix(before, code.Before)
		ends := strings.HasPrefix(strings.TrimLeft(after, space), "`") ||
			code.After != "" && strings.HasPrefix(after, code.After)
		if begins && ends {
			return true
		}
	}
	return false
}

// CountWords returns the number of words in a part.
func (p Part) CountWords() (n int) {
	for range strings.FieldsSeq(p.Words) {
		n++
	}
	return n
}

func (p Part) empty() bool { return p.Words == "" && len(p.Code) == 0 && len(p.Files) == 0 }
