// Package excerpt cuts the passage that a search has found out of a long text.
package excerpt

import (
	"sort"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/internal/text/words"
	"parley/log/event"
)

// OfFile is the passage by which a search has found a file.
type OfFile struct {
	File event.FileID `json:"file"`
	Name string       `json:"name"`
	Text string       `json:"text" doc:"one line of plain text from the contents of the file"`
}

// Lengths in bytes.
const (
	windowBytes  = 4096
	overlapBytes = 1024 // of two windows, so that one of them has a phrase whole
	longestWord  = 128  // a longer one is cut
)

// Lengths in characters.
const (
	leadIn = 60
	// MaxCharacters is the length of an excerpt, without the ellipses.
	MaxCharacters = 240
)

// Of returns one line around the first passage that a matcher finds. It tries the matchers in their order, and returns
// the beginning of the text if none finds a passage.
func Of(text string, matchers ...func(passage string) bool) string {
	for _, finds := range matchers {
		for start := 0; start < len(text); start = boundaryFrom(text, start+windowBytes-overlapBytes) {
			if window := text[start:boundaryFrom(text, start+windowBytes)]; finds(window) {
				return lineAt(text, start+startOfMatch(window, finds))
			}
		}
	}
	return lineAt(text, 0)
}

// startOfMatch returns where the shortest passage begins that has the first match of a text.
func startOfMatch(text string, finds func(string) bool) int {
	end := sort.Search(len(text), func(n int) bool { return finds(text[:boundaryFrom(text, n)]) })
	text = text[:boundaryFrom(text, end)]
	tooLate := sort.Search(len(text), func(n int) bool { return !finds(text[boundaryFrom(text, n):]) })
	return boundaryFrom(text, max(tooLate-1, 0))
}

// boundaryFrom returns the first position from a byte on that is not inside a word.
func boundaryFrom(text string, from int) int {
	for at := from; at < len(text); at++ {
		if !utf8.RuneStart(text[at]) {
			continue
		}
		before, _ := utf8.DecodeLastRuneInString(text[:at])
		next, _ := utf8.DecodeRuneInString(text[at:])
		if at == 0 || !isInWord(before) || !isInWord(next) || at >= from+longestWord {
			return at
		}
	}
	return len(text)
}

func isInWord(r rune) bool { return words.JoinsWord(r) || unicode.Is(unicode.Cf, r) }

// sectionBreak is where the text of a file goes on with another spelling or version of the same words.
const sectionBreak = "\n\n"

// sectionAt returns the section of a text that has the first word from a position on, and that word's position in it.
func sectionAt(text string, at int) (section string, atInSection int) {
	at = len(text) - len(strings.TrimLeftFunc(text[at:], unicode.IsSpace))
	before, after := text[:at], text[at:]
	if last := strings.LastIndex(before, sectionBreak); last >= 0 {
		before = before[last+len(sectionBreak):]
	}
	after, _, _ = strings.Cut(after, sectionBreak)
	return text[at-len(before) : at+len(after)], len(before)
}

// lineAt returns the text from shortly before a position, with one blank for any white space or control characters.
// It leaves out what changes the direction of writing, so that the excerpt shows the words that were matched.
func lineAt(text string, at int) string {
	text, at = sectionAt(text, at)
	start := at
	for range leadIn {
		_, size := utf8.DecodeLastRuneInString(text[:start])
		start -= size
	}
	start = min(boundaryFrom(text, start), at)
	var line []rune
	var prefix, suffix string
	if start > 0 {
		prefix = "… "
	}
	for _, r := range text[start:] {
		if unicode.Is(unicode.Bidi_Control, r) {
			continue
		}
		if unicode.IsSpace(r) || unicode.IsControl(r) {
			if len(line) > 0 && line[len(line)-1] != ' ' {
				line = append(line, ' ')
			}
			continue
		}
		if len(line) >= MaxCharacters {
			suffix = " …"
			break
		}
		line = append(line, r)
	}
	return prefix + strings.TrimSpace(string(line)) + suffix
}
