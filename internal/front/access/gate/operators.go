package gate

import (
	"errors"
	"slices"
	"strings"

	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/match"
)

var errCombinedFilter = errors.New("from:, in: and the other filters apply to the whole search; " +
	"put them at its beginning, without OR, NOT or brackets")

// interpret sets the text and the match of a search in which AND, OR and NOT may be operators. typed has its words
// without the filters, such as from:bob. filters has, for each of these, the index of the word that followed it.
func (a *Asked) interpret(typed []string, filters []int) *chat.Refusal {
	text, hasOperators, combined := slices.Clone(typed), words.HasOperators(a.Text), false
	for _, at := range filters {
		previous, next := wordAt(text, at-1), wordAt(text, at)
		switch {
		case !hasOperators:
		case previous == "OR", previous == "NOT", next == "OR", words.EndsInBrackets(strings.Join(text[:at], " ")):
			combined = true
		case previous == "AND": // it joined the filter to the words
			text[at-1] = strings.TrimSuffix(text[at-1], "AND")
		case next == "AND":
			text[at] = strings.TrimSuffix(text[at], "AND")
		}
	}
	a.Text = strings.Join(slices.DeleteFunc(text, func(word string) bool { return word == "" }), " ")
	how, err := match.Interpret(a.Text)
	if combined && how.Match == event.MatchAll {
		how.Doubt = errCombinedFilter
	} else if combined {
		err = errCombinedFilter
	}
	if err != nil {
		return chat.Refuse(chat.CodeInvalid, "%v", err).Because(chat.CauseSearchOperator, "")
	}
	a.Match, a.Doubt = how.Match, how.Doubt
	return nil
}

// wordAt returns a typed word without the brackets before it, or "" if there is none with this index.
func wordAt(text []string, i int) string {
	if i < 0 || i >= len(text) {
		return ""
	}
	return strings.TrimLeft(text[i], "()")
}
