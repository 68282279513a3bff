package match

import (
	"errors"

	"parley/internal/text/words"
	"parley/log/event"
)

// Interpret returns how to match a search that somebody has typed without choosing a match: event.MatchBoolean if it
// has operators, and otherwise event.MatchAll. recordable says whether the pool writes format 0.5, before which the
// audit log cannot record the operators. The error explains a mistake to the person.
func Interpret(text string, recordable bool) (event.Match, error) {
	if _, err := words.Parse(text, words.Inside); err != nil {
		return "", err
	}
	if !words.HasOperators(text) {
		return event.MatchAll, nil
	}
	if !recordable {
		return "", errors.New("AND, OR and NOT work once an administrator has run `parley pool upgrade finish`; " +
			"until then search without them, or put them in quotes to find them as words")
	}
	return event.MatchBoolean, nil
}

// Typed returns what the text of a search looks for, also inside words. Only event.MatchBoolean can have an error.
func Typed(q event.Query) (words.Query, error) {
	switch q.Match {
	case event.MatchBoolean:
		return words.Parse(q.Text, words.Inside)
	case event.MatchExact:
		return words.Exactly(q.Text), nil
	case event.MatchOr:
		return words.AnyOf(q.Text, words.Inside), nil
	}
	return words.AllOf(q.Text, words.Inside), nil
}
