package core

import (
	"errors"
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/internal/text/compliancequery"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/match"
)

// SearchWords is the parameter for the words of a search.
var SearchWords = Param{Name: "filter",
	Doc: "words and phrases in quotes; without match_clause and case_sensitive also AND, OR, NOT, NEAR/5 and brackets"}

// ReadOperators sets how the words of a search are matched, unless the request has chosen that. Programs for 0.4
// search for AND, OR and NOT as words. So the answer says how a query with operators was understood, and a broken one
// is searched for as words, with a warning. Only the console gets a refusal.
func ReadOperators(w http.ResponseWriter, r *http.Request, s *chat.State, q *event.Query) error {
	if q.Match != "" || q.CaseSensitive {
		WarnOfOperators(w, q.Text, "operators work only without --match-clause and --case-sensitive, "+
			"and in the console with \"All of them\"")
		return nil
	}
	if compliancequery.IsPattern(q.Text) {
		q.Match = event.MatchAll
		warning := "the query is also read as a regular expression, which takes longer than a search for words"
		if !s.Uses(event.Format07) {
			warning = "regular expressions work only after `parley pool upgrade finish`. " +
				"The query was searched for as plain words"
		}
		AddWarning(w, warning)
		return nil
	}
	how, err := interpret(q.Text, s)
	if err != nil && CallerOf(r).browser {
		return chat.Refuse(chat.CodeInvalid, "%v", err)
	} else if err != nil {
		how = match.Interpretation{Match: event.MatchAll, Doubt: err}
	}
	q.Match = how.Match
	if how.Match == event.MatchBoolean {
		AddWarning(w, "the query has operators, and finds messages "+words.Explain(q.Text)+
			". To search for AND, OR or NOT as a word, put it into double quotes")
	}
	if how.Doubt != nil {
		w.Header().Add(adminapi.WarningHeader,
			"in the query, "+how.Doubt.Error()+". It was searched for as plain words")
	} else if hint := words.Hint(q.Text); hint != "" {
		w.Header().Add(adminapi.WarningHeader, "in the query, "+hint)
	}
	return nil
}

var errNearBeforeUpgrade = errors.New("NEAR works only after `parley pool upgrade finish`")

// interpret is match.Interpret with NEAR/5, which release 0.6 would misread in the record of a search.
func interpret(text string, s *chat.State) (match.Interpretation, error) {
	if !s.Uses(event.Format07) {
		if words.HasNear(text) {
			return match.Interpretation{Match: event.MatchAll, Doubt: errNearBeforeUpgrade}, nil
		}
		return match.Interpret(text, s.Uses(event.Format05))
	}
	intent, err := compliancequery.IntentOf(text)
	if intent.Boolean {
		return match.Interpretation{Match: event.MatchBoolean}, nil
	}
	return match.Interpretation{Match: event.MatchAll, Doubt: intent.Doubt}, err
}

// WarnOfOperators warns if a text in which all words are words seems to have an operator.
func WarnOfOperators(w http.ResponseWriter, text, why string) {
	if operator := words.FirstOperator(text); operator != "" {
		w.Header().Add(adminapi.WarningHeader,
			"in the query, "+operator+" is taken as text, not as an operator: "+why)
	}
}
