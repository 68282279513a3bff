package gate

import (
	"slices"
	"strings"

	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/match"
)

// interpret sets the text and the match of a search in which AND, OR and NOT are operators. typed has its words
// without the filters, such as from:bob. filters has, for each of these, the index of the word that followed it.
func (a *Asked) interpret(st *chat.State, typed []string, filters []int) *chat.Refusal {
	refuse := func(reason any) *chat.Refusal {
		return chat.Refuse(chat.CodeInvalid, "%v", reason).Because(chat.CauseSearchOperator, "")
	}
	text, hasOperators := slices.Clone(typed), words.HasOperators(a.Text)
	for _, at := range filters {
		previous, next := wordAt(text, at-1), wordAt(text, at)
		switch {
		case !hasOperators:
		case previous == "OR", previous == "NOT", next == "OR", words.EndsInBrackets(strings.Join(text[:at], " ")):
			return refuse("from:, in: and the other filters apply to the whole search; " +
				"put them at its beginning, without OR, NOT or brackets")
		case previous == "AND": // it joined the filter to the words
			text[at-1] = strings.TrimSuffix(text[at-1], "AND")
		case next == "AND":
			text[at] = strings.TrimSuffix(text[at], "AND")
		}
	}
	a.Text = strings.Join(slices.DeleteFunc(text, func(word string) bool { return word == "" }), " ")
	how, err := match.Interpret(a.Text, st.Uses(event.Format05))
	if err != nil {
		return refuse(err)
	}
	a.Match = how
	return nil
}

// wordAt returns a typed word without the brackets before it, or "" if there is none with this index.
func wordAt(text []string, i int) string {
	if i < 0 || i >= len(text) {
		return ""
	}
	return strings.TrimLeft(text[i], "()")
}
