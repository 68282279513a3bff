package match

import (
	"parley/internal/text/words"
	"parley/log/event"
)

// Interpretation says how a typed search is matched.
type Interpretation struct {
	Match event.Match // event.MatchBoolean or event.MatchAll
	Doubt error       // as in words.Intent
}

// Interpret returns how to match a search that somebody has typed without choosing a match. The error explains a
// mistake to the person.
func Interpret(text string) (Interpretation, error) {
	intent, err := words.IntentOf(text)
	switch {
	case err != nil:
		return Interpretation{}, err
	case intent.Boolean:
		return Interpretation{Match: event.MatchBoolean}, nil
	}
	return Interpretation{Match: event.MatchAll, Doubt: intent.Doubt}, nil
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
