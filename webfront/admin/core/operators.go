package core

import (
	"cmp"
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/internal/text/compliancequery"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat"
)

// SearchWords is the parameter for the words of a search.
var SearchWords = Param{Name: "filter",
	Doc: "words and phrases in quotes; without match_clause and case_sensitive also AND, OR, NOT, NEAR/5 and brackets"}

// ReadOperators sets how the words of a search are matched, unless the request has chosen that. A caller may mean AND,
// OR and NOT as words. So the answer says how a query with operators was understood, and a broken one is searched for
// as words, with a warning. Only the console gets a refusal.
func ReadOperators(w http.ResponseWriter, r *http.Request, q *event.Query) error {
	if q.Match != "" || q.CaseSensitive {
		WarnOfOperators(w, q.Text, "operators work only without --match-clause and --case-sensitive, "+
			"and in the console with \"All of them\"")
		return nil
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

// WarnOfOperators warns if a text in which all words are words seems to have an operator.
func WarnOfOperators(w http.ResponseWriter, text, why string) {
	if operator := words.FirstOperator(text); operator != "" {
		w.Header().Add(adminapi.WarningHeader,
			"in the query, "+operator+" is taken as text, not as an operator: "+why)
	}
}
