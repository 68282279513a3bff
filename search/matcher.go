package search

import (
	"maps"
	"slices"

	"parley/internal/text/words"
	"parley/log/event"
)

// Prepared is a message in the form in which the index compares it. Any goroutine may use it.
type Prepared struct {
	by   event.Principal
	at   event.Time
	text []byte
	tags []string // as from filterTags
}

// Prepare returns the message of an event for many matchers, or nil if the event has none with a text.
func Prepare(e *event.Envelope) *Prepared {
	m, ok := event.MessageOf(e)
	if !ok || e.Erased || m.Replaces.Withdrawn {
		return nil
	}
	text, _ := textsOf(&m)
	return &Prepared{by: m.By, at: m.At, text: []byte(text), tags: filterTags(e.Room, &m)}
}

// keyOfAll is a key of every message.
const keyOfAll = ""

// Keys calls visit for the keys of the message, for some of them twice. See Matcher.Keys.
func (p *Prepared) Keys(visit func(string)) {
	visit(keyOfAll)
	for _, tag := range p.tags {
		visit(tag)
	}
	for clue := range words.CluesIn(string(p.text)) {
		visit(clue)
	}
}

// Matcher says, without an index, whether a query selects a message. It knows nothing of rights, pages, or what has
// become of the message. Any goroutine may use it.
type Matcher struct{ which *selection }

// NewMatcher refuses the same queries as Search.Find.
func NewMatcher(q MessageQuery) (Matcher, error) {
	which, err := q.selection()
	return Matcher{which}, err
}

// Matches reports whether the query selects a message, which may be nil.
func (m Matcher) Matches(p *Prepared) bool {
	s := m.which
	if p == nil || p.at < s.from || p.at > s.to {
		return false
	}
	has := func(tag string) bool { return slices.Contains(p.tags, tag) }
	return (len(s.rooms) == 0 || s.rooms[p.tags[0]]) &&
		(len(s.authors) == 0 || slices.ContainsFunc(s.authors, has)) &&
		(len(s.during) == 0 || s.during.Has(p.by, p.at)) && !slices.ContainsFunc(s.without, has) &&
		(!s.file || has(tagFile)) && (!s.important || has(tagImportant)) && s.words.Finds(p.text)
}

// MatchesText reports whether a text has the words of the query, whatever its filters.
func (m Matcher) MatchesText(text string) bool {
	return m.which.words.Finds([]byte(words.FoldText(text)))
}

// Keys returns keys of which every matching message has at least one. So a map finds the few among many matchers that
// are worth trying for a message.
func (m Matcher) Keys() []string {
	s := m.which
	switch clues := s.words.Clues(); {
	case clues != nil:
		return clues
	case len(s.authors) > 0:
		return slices.Clone(s.authors)
	case len(s.rooms) > 0:
		return slices.Collect(maps.Keys(s.rooms))
	case s.important:
		return []string{tagImportant}
	case s.file:
		return []string{tagFile}
	}
	return []string{keyOfAll}
}
