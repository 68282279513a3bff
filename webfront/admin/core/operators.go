package core

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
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

// ReadOperators sets how the words of a search are matched, unless the request has chosen that. A caller may mean AND,
// OR and NOT as words. So the answer says how a query with operators was understood, and a broken one is searched for
// as words, with a warning. Only the console gets a refusal. A list becomes the text of one query, and is refused
// if a line has a mistake.
func ReadOperators(w http.ResponseWriter, r *http.Request, q *event.Query) error {
	if q.Match != "" || q.CaseSensitive {
		WarnOfOperators(w, q.Text, "operators work only without --match-clause and --case-sensitive, "+
			"and in the console with \"All of them\"")
		hasLines := strings.Contains(strings.TrimSpace(q.Text), "\n")
		if hasLines && q.Match != event.MatchOr && q.Match != event.MatchExact {
			AddWarning(w, "a message must have all lines of the query; for any of them, leave out --match-clause "+
				"and --case-sensitive")
		}
		return nil
	}
	list, err := compliancequery.ReadList(q.Text)
	switch {
	case err != nil:
		return chat.Refuse(chat.CodeInvalid, "in the query, %v", err)
	case len(list.Terms) > 1:
		q.Text, q.Match = list.Query().Text, list.Query().Match
		explainList(w, list)
		return nil
	case len(list.Terms) == 1:
		q.Text = list.Terms[0]
	}
	if list.Doubt != nil {
		AddWarning(w, "in the query, "+list.Doubt.Error()+". It was searched for as one term")
	}
	if compliancequery.IsPattern(q.Text) {
		q.Match = event.MatchAll
		AddWarning(w, "the query is also read as a regular expression, which takes longer than a search for words")
		return nil
	}
	intent, err := compliancequery.IntentOf(q.Text)
	if err != nil && CallerOf(r).browser {
		return chat.Refuse(chat.CodeInvalid, "%v", err)
	}
	q.Match = event.MatchAll
	if intent.Boolean {
		q.Match = event.MatchBoolean
		AddWarning(w, "the query has operators, and finds messages "+words.Explain(q.Text)+
			". To search for AND, OR or NOT as a word, put it into double quotes")
	}
	if doubt := cmp.Or(err, intent.Doubt); doubt != nil {
		w.Header().Add(adminapi.WarningHeader, "in the query, "+doubt.Error()+". It was searched for as plain words")
	} else if hint := words.Hint(q.Text); hint != "" {
		w.Header().Add(adminapi.WarningHeader, "in the query, "+hint)
	}
	return nil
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

// WarnOfOperators warns if a text in which all words are words seems to have an operator.
func WarnOfOperators(w http.ResponseWriter, text, why string) {
	if operator := words.FirstOperator(text); operator != "" {
		w.Header().Add(adminapi.WarningHeader,
			"in the query, "+operator+" is taken as text, not as an operator: "+why)
	}
}
