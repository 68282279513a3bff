package core

import (
	"strings"

	"parley/internal/text/compliancequery"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat"
)

// SearchWords is the parameter for the words of a search.
var SearchWords = Param{Name: "filter",
	Doc: "words and phrases in quotes; without match_clause and case_sensitive also AND, OR, NOT, NEAR/5 and " +
		"brackets, and a list that finds any of its lines"}

// ReadOperators sets how the words of a search are matched, unless the request has chosen that. It refuses a query with
// a mistake, or with a notation of another tool.
func ReadOperators(q *event.Query) error {
	if q.Match == "" && !q.CaseSensitive {
		_, err := ReadTerms(q, false)
		return err
	}
	const why = `operators and lists work only without --match-clause and --case-sensitive, and in the console with ` +
		`"All of them"`
	if q.Match == "" && strings.Contains(strings.TrimSpace(q.Text), "\n") {
		return chat.Refuse(chat.CodeInvalid, "the filter has several lines, but %s. For any of their words, add "+
			"`--match-clause or`; for all of them, add `--match-clause all`", why)
	}
	return CheckPlainWords(q.Text, q.Match, why)
}

// ReadTerms reads the text of a query as a list of terms, and makes q the search for them. Terms that a legal hold has
// stored keep their meaning, even if they are doubtful.
func ReadTerms(q *event.Query, areStored bool) (compliancequery.List, error) {
	list, err := compliancequery.ReadList(q.Text)
	if err == nil && !areStored {
		err = list.CheckNotation()
	}
	switch {
	case err != nil:
		return list, chat.Refuse(chat.CodeInvalid, "in the filter, %v", err)
	case len(list.Terms) > 1:
		q.Text, q.Match = list.Query().Text, list.Query().Match
		return list, nil
	case len(list.Terms) == 1:
		q.Text = list.Terms[0]
	}
	q.Match = event.MatchAll
	if compliancequery.IsPattern(q.Text) {
		return list, nil
	}
	if intent, _ := compliancequery.IntentOf(q.Text); intent.Boolean { // ReadList has refused mistakes
		q.Match = event.MatchBoolean
	}
	return list, nil
}

// CheckPlainWords refuses an operator in a text in which all words are words. asked is the request's match clause, if
// any. With all and exact, the caller has said that the text is literal. With or, an operator would be one more word to
// find, and would select far too much.
func CheckPlainWords(text string, asked event.Match, why string) error {
	operator := words.FirstOperator(text)
	if operator == "" || asked == event.MatchAll || asked == event.MatchExact {
		return nil
	}
	return chat.Refuse(chat.CodeInvalid, "in the filter, %s is no operator: %s. To find it as text, put it in "+
		"quotes, or give --match-clause all", operator, why)
}
