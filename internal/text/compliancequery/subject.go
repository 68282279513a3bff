package compliancequery

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"parley/internal/text/lexicon"
)

// Join returns the texts of a message as one. It skips those that only repeat words, as an RTF form usually does.
func Join(texts []string) (joined string) {
	spaced := func(text string) string { return " " + strings.Join(strings.Fields(text), " ") + " " }
	for _, text := range texts {
		switch {
		case joined == "":
			joined = text
		case text != "" && !strings.Contains(spaced(joined), spaced(text)):
			joined += "\n" + text
		}
	}
	return joined
}

// subject is one reading of a message. Most texts are decided without its costly forms, so it makes them on demand.
type subject struct {
	folded []byte
	text   string // empty: folded stands for it

	hasSkeleton, isPrepared bool
	skeleton                []byte // empty: unknown
	prepared                lexicon.Text
}

func (s *subject) set(folded []byte, text string) {
	s.folded, s.text, s.hasSkeleton, s.isPrepared = folded, text, false, false
}

func (s *subject) original() string {
	if s.text == "" {
		s.text = string(s.folded)
	}
	return s.text
}

func (s *subject) forPolicies() *lexicon.Text {
	if !s.isPrepared {
		s.prepared.Set(s.original())
		s.isPrepared = true
	}
	return &s.prepared
}

func (s *subject) has(terms *lexicon.Lexicon) bool {
	matches, _ := terms.Scan(s.forPolicies())
	return len(matches) > 0
}

// simpleForm returns the skeleton, which is empty if the text has none.
func (s *subject) simpleForm() []byte {
	if !s.hasSkeleton {
		s.skeleton, s.hasSkeleton = appendSkeleton(s.skeleton[:0], s.original()), true
	}
	return s.skeleton
}

func (s *subject) hasPhrase(leaf *node) bool {
	if leaf.phrase == nil {
		return false
	}
	skeleton := s.simpleForm()
	return (len(skeleton) == 0 || bytes.Contains(skeleton, leaf.skeleton)) && leaf.phrase.In(s.forPolicies())
}

// appendSkeleton appends the letters and digits of a simple text in ASCII, with one form for those that look alike. A
// text has a phrase only if it has its skeleton. For other texts it returns nil.
func appendSkeleton(skeleton []byte, text string) []byte {
	for i := range len(text) {
		c := text[i]
		if c >= 'A' && c <= 'Z' {
			c += 'a' - 'A'
		}
		switch {
		case c >= utf8.RuneSelf, c == '%', c == ']': // the last two can begin an escape, or the address of a link
			return nil
		case c == '0':
			skeleton = append(skeleton, 'o')
		case c == '1', c == 'i':
			skeleton = append(skeleton, 'l')
		case c >= 'a' && c <= 'z', c >= '0' && c <= '9':
			skeleton = append(skeleton, c)
		}
	}
	return skeleton
}
