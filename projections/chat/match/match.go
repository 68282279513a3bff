// Package match selects messages by their text, author and date, for searches and for removals by administrators. It
// implements the filters of Microsoft's cmdlet Remove-CsPersistentChatMessage. The selection depends only on the
// messages and the query, so all nodes select the same messages.
package match

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"parley/internal/text/words"
	"parley/log/event"
)

// Query is a query prepared for many messages.
type Query struct {
	q          event.Query
	during     event.Tenures       // narrows the authors
	literal    []string            // the words between blanks, or the text as one phrase
	indexed    []string            // the same as Words returns it; none if case matters
	unaccented []string            // literal without accents
	plain      func(string) string // takes the accents away
	patterns   []words.Pattern     // of the search of users since 0.3
	runs       []string            // its runs of letters and digits in lower case, if they can rule a text out
	typed      *words.Query        // of the search since 0.5; nil: the filter is older, or case matters
	throughAll bool                // no invisible character hides a word
}

// New prepares a query. An empty one selects all messages.
func New(q event.Query) *Query {
	m := &Query{q: q, plain: unaccented}
	if q.Match == event.MatchBoolean {
		if typed, err := Typed(q); err == nil { // a record that cannot be read may have found any text
			m.typed = &typed
		}
		return m
	}
	if q.Match == event.MatchExact {
		if t := strings.TrimSpace(q.Text); t != "" {
			m.literal = []string{t}
		}
	} else {
		m.literal = strings.Fields(q.Text)
	}
	for i, w := range m.literal {
		m.literal[i], m.unaccented = m.form(w), append(m.unaccented, unaccented(w))
	}
	signs := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	if ascii(q.Text) && (q.Match != event.MatchOr || !strings.ContainsFunc(strings.Join(m.literal, ""), signs)) {
		m.runs = strings.FieldsFunc(strings.ToLower(q.Text), signs)
	}
	if !q.CaseSensitive {
		m.indexed = Words(q.Text)
		if q.Match == event.MatchExact && len(m.indexed) > 0 {
			m.indexed = []string{strings.Join(m.indexed, " ")}
		}
	}
	return m
}

// By selects the messages of people, in the place of the query's authors.
func (m *Query) By(people event.Tenures) *Query {
	out := *m
	out.q.Authors, out.during = people.Split()
	return &out
}

// foldingLetters also selects all that the search of users finds, which ignores accents and variants of letters in
// every script.
func (m *Query) foldingLetters() *Query {
	if m.q.CaseSensitive || m.q.Match == event.MatchBoolean {
		return m
	}
	out := *m
	out.plain, out.unaccented = words.Fold, nil
	for _, w := range m.literal {
		out.unaccented = append(out.unaccented, words.Fold(w))
	}
	text := words.ReplaceInvisible(strings.ReplaceAll(m.q.Text, "\u200b", " "), "") // as releases 0.3 and 0.4 read it
	if out.patterns = words.Patterns(text, words.Inside); m.q.Match == event.MatchExact {
		out.patterns = words.Phrase(text)
	}
	return &out
}

// ThroughInvisible also selects all that the search of users finds: it ignores accents and variants of letters in every
// script, and selects the words that invisible characters split or join.
func (m *Query) ThroughInvisible() *Query {
	out := *m.foldingLetters()
	out.throughAll = true
	if typed, err := Typed(m.q); err == nil && typed.Size() > 0 && !m.q.CaseSensitive {
		out.typed = &typed
	}
	return &out
}

// Words returns the words of a text: in lower case, without accents and punctuation. The
// characters of a script without spaces have blanks between them.
func Words(text string) (out []string) {
	for _, w := range words.Of(text) {
		out = append(out, strings.Join(w, " "))
	}
	return out
}

// FoldedWords is Words without the accents and variants of letters that the search of users ignores.
func FoldedWords(text string) []string { return Words(words.Fold(text)) }

// form returns the normal form in which texts are compared: composed and decomposed letters are equal.
func (m *Query) form(text string) string {
	if m.q.CaseSensitive {
		return norm.NFC.String(text)
	}
	return fold(text)
}

// fold returns the form in which texts are compared without case.
func fold(s string) string { return event.FoldName(strings.ToUpper(s)) }

// Means reports whether the query selects a message, by author, time (bounds included) and its asread.Written texts.
// Words are also found inside other words. Unless case matters, it also ignores punctuation and the accents of Latin
// letters.
func (m *Query) Means(author event.Principal, at event.Time, texts ...string) bool {
	switch {
	case m.q.From != 0 && at < m.q.From, m.q.To != 0 && at > m.q.To:
		return false
	case len(m.q.Authors) > 0 && !(slices.Contains(m.q.Authors, author) && m.during.Allows(author, at)):
		return false
	case m.q.Match == event.MatchBoolean:
		return m.typed == nil || m.typedFinds(strings.Join(texts, "\n"))
	case len(m.literal) == 0:
		return true
	}
	text := strings.Join(texts, "\n")
	if m.seesInvisible(text) && (m.hasThroughInvisible(text) || m.typedFinds(text)) {
		return true
	}
	if len(m.runs) > 0 && ascii(text) && !m.has(strings.ToLower(text), m.runs) { // most texts of a search through all rooms
		return false
	}
	return m.has(m.form(text), m.literal) || m.searched(text) || len(m.indexed) > 0 && m.has(strings.Join(Words(text), " "), m.indexed)
}

func ascii(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII })
}

// searched reports whether the search of users finds a text.
func (m *Query) searched(text string) bool {
	return len(m.patterns) > 0 && words.Finds(m.patterns, m.q.Match == event.MatchOr, []byte(words.Fold(text)))
}

// HasSigns reports whether texts that Means selects also have the query's punctuation. To Means "c++" is any
// c, and "1.5%" a part of 11.52, which is too little to erase a message for.
func (m *Query) HasSigns(texts ...string) bool {
	text := strings.Join(texts, "\n")
	return len(m.literal) == 0 || m.has(m.form(text), m.literal) || m.has(m.plain(text), m.unaccented) ||
		m.seesInvisible(text) && m.hasThroughInvisible(text)
}

// seesInvisible reports whether the query or a text has invisible characters through which the filter must look.
func (m *Query) seesInvisible(text string) bool {
	return m.throughAll && (words.HasInvisible(text) || words.HasInvisible(m.q.Text))
}

func (m *Query) typedFinds(text string) bool {
	return m.typed != nil && m.typed.Finds([]byte(words.FoldText(text)))
}

// hasThroughInvisible reports whether a text has the words with their punctuation, if invisible characters count as
// nothing or as a space.
func (m *Query) hasThroughInvisible(text string) bool {
	form := words.FoldVisible
	if m.q.CaseSensitive {
		form = norm.NFC.String
	}
	text = form(text)
	missing := 0
	for _, word := range m.literal {
		if !words.Contains(text, form(word)) {
			missing++
		}
	}
	return missing == 0 || m.q.Match == event.MatchOr && missing < len(m.literal)
}

func unaccented(text string) string { return fold(string(words.Plain([]byte(text)))) }

// has reports whether a text has all of some words, or any if that is enough.
func (m *Query) has(text string, words []string) bool {
	found := func(w string) bool { return strings.Contains(text, w) }
	if m.q.Match == event.MatchOr {
		return slices.ContainsFunc(words, found)
	}
	return !slices.ContainsFunc(words, func(w string) bool { return !found(w) })
}
