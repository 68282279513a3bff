package core

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"parley/internal/text/compliancequery"
	"parley/internal/text/plain"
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
func ReadOperators(w http.ResponseWriter, q *event.Query) error {
	if q.Match == "" && !q.CaseSensitive {
		_, err := ReadTerms(w, q, false)
		return err
	}
	const why = `operators work only without --match-clause and --case-sensitive, and in the console with "All of them"`
	if err := CheckPlainWords(w, q.Text, q.Match != "", why); err != nil {
		return err
	}
	hasLines := strings.Contains(strings.TrimSpace(q.Text), "\n")
	if hasLines && q.Match != event.MatchOr && q.Match != event.MatchExact {
		AddWarning(w, "a message must have all lines of the query; for any of them, leave out --match-clause "+
			"and --case-sensitive")
	}
	return nil
}

// ReadTerms reads the text of a query as a list of terms, and makes q the search for them. A caller may mean AND, OR
// and NOT as words, so the answer says how operators were understood. Terms that a legal hold has stored keep their
// meaning, even with a notation of another tool.
func ReadTerms(w http.ResponseWriter, q *event.Query, areStored bool) (compliancequery.List, error) {
	list, err := compliancequery.ReadList(q.Text)
	if err == nil && !areStored {
		err = list.CheckNotation()
	}
	switch {
	case err != nil:
		return list, chat.Refuse(chat.CodeInvalid, "in the filter, %v", err)
	case len(list.Terms) > 1:
		q.Text, q.Match = list.Query().Text, list.Query().Match
		explainList(w, list)
		return list, nil
	case len(list.Terms) == 1:
		q.Text = list.Terms[0]
	}
	q.Match = event.MatchAll
	if compliancequery.IsPattern(q.Text) {
		AddWarning(w, "the query is also read as a regular expression, which takes longer than a search for words")
		return list, nil
	}
	if intent, _ := compliancequery.IntentOf(q.Text); intent.Boolean { // ReadList has refused mistakes
		q.Match = event.MatchBoolean
		AddWarning(w, "the query has operators, and finds messages "+words.Explain(q.Text)+
			". To search for AND, OR or NOT as a word, put it into double quotes")
	}
	if hint := words.Hint(q.Text); hint != "" {
		AddWarning(w, "in the query, "+hint)
	}
	return list, nil
}

// explainList says how a list was understood, and names the first term that may not mean what its author thinks.
func explainList(w http.ResponseWriter, list compliancequery.List) {
	AddWarning(w, fmt.Sprintf("the query is a list of %d terms, and finds the messages with any of them",
		len(list.Terms)))
	if i := slices.IndexFunc(list.Terms, compliancequery.IsNameWithComma); i >= 0 {
		AddWarning(w, "a line such as "+plain.Quote(plain.Truncate(list.Terms[i], 100))+" counts as one name, so a "+
			"message needs all its words. If it is two terms, put each on a line of its own")
	}
	for _, term := range list.Terms {
		if hint := words.Hint(term); hint != "" && !compliancequery.IsPattern(term) {
			AddWarning(w, "in the term "+plain.Quote(plain.Truncate(term, 100))+", "+hint)
			return
		}
	}
}

// CheckPlainWords refuses an operator in a text in which all words are words. A request with a match clause has said
// how its words are meant, and gets a warning.
func CheckPlainWords(w http.ResponseWriter, text string, hasMatchClause bool, why string) error {
	switch operator := words.FirstOperator(text); {
	case operator == "":
	case hasMatchClause:
		AddWarning(w, "in the query, "+operator+" is taken as text, not as an operator: "+why)
	default:
		return chat.Refuse(chat.CodeInvalid, "in the filter, %s is no operator: %s. To find it as text, put it in "+
			"quotes, or add --match-clause all", operator, why)
	}
	return nil
}
