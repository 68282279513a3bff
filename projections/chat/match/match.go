// Package match selects messages by their text, author and date, for searches and for removals by administrators. It
// implements the filters of Microsoft's cmdlet Remove-CsPersistentChatMessage. The selection depends only on the
// messages and the query, so all nodes select the same messages.
package match

import (
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"parley/log/event"
)

// Query is a query prepared for many messages.
type Query struct {
	q     event.Query
	words []string // of the text, or the text as one phrase
}

// New prepares a query. An empty one selects all messages.
func New(q event.Query) *Query {
	m := &Query{q: q}
	if q.Match == event.MatchExact {
		if t := strings.TrimSpace(q.Text); t != "" {
			m.words = []string{t}
		}
	} else {
		m.words = strings.Fields(q.Text)
	}
	for i, w := range m.words {
		m.words[i] = m.form(w)
	}
	return m
}

// form returns the normal form in which texts are compared: composed and decomposed letters are equal.
func (m *Query) form(text string) string {
	if m.q.CaseSensitive {
		return norm.NFC.String(text)
	}
	return fold(text)
}

// fold returns the form in which texts are compared without case.
func fold(s string) string { return event.FoldName(strings.ToUpper(s)) }

// Means reports whether the query selects a message, by author, time (bounds included) and text. The text of a story
// includes its title. Words are also found inside other words.
func (m *Query) Means(author event.Principal, at event.Time, texts ...string) bool {
	switch {
	case m.q.From != 0 && at < m.q.From, m.q.To != 0 && at > m.q.To:
		return false
	case len(m.q.Authors) > 0 && !slices.Contains(m.q.Authors, author):
		return false
	case len(m.words) == 0:
		return true
	}
	text := m.form(strings.Join(texts, "\n"))
	found := func(w string) bool { return strings.Contains(text, w) }
	if m.q.Match == event.MatchOr {
		return slices.ContainsFunc(m.words, found)
	}
	return !slices.ContainsFunc(m.words, func(w string) bool { return !found(w) })
}
