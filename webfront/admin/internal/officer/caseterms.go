package officer

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/front/filesearch"
	"parley/internal/text/asread"
	"parley/internal/text/compliancequery"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// caseTerms implements adminapi.CaseTerms with the matcher of the compliance search.
type caseTerms struct {
	query  *compliancequery.Query
	unused []singleTerm // that no hit has had yet

	inFiles  *filesearch.Search // may be nil
	outcomes map[event.Link]event.FileOutcome
}

// singleTerm is one word or phrase of a query with operators.
type singleTerm struct {
	typed string
	query *compliancequery.Query
}

// compileCaseTerms refuses mistakes that a search only warns of, because an export is handed over.
func (a *API) compileCaseTerms(w http.ResponseWriter, r *http.Request, filter string) (*caseTerms, error) {
	intent, err := compliancequery.IntentOf(filter)
	if mistake := cmp.Or(err, intent.Doubt); mistake != nil {
		return nil, chat.Refuse(chat.CodeInvalid, "in the filter, %v", mistake)
	}
	desk, search := a.Desk(), event.Query{Text: filter}
	if err := core.ReadOperators(w, r, &search); err != nil {
		return nil, err
	}
	query, err := desk.Compile(r.Context(), search)
	if err != nil {
		return nil, err
	}
	if query.Size() == 0 {
		return nil, chat.Refuse(chat.CodeInvalid, "the filter has no word to find; add one with a letter or a digit")
	}
	terms := &caseTerms{query: query, outcomes: map[event.Link]event.FileOutcome{}}
	if terms.inFiles, err = desk.SearchFiles(r.Context(), search); err != nil {
		return nil, err
	}
	if search.Match != event.MatchBoolean { // each hit has every word
		return terms, nil
	}
	for _, typed := range words.WantedTerms(filter) {
		single := event.Query{Text: typed, Match: event.MatchAll}
		if strings.Contains(typed, " ") {
			single.Match = event.MatchExact
		}
		query, err := desk.Compile(r.Context(), single)
		if err != nil {
			return nil, err
		}
		terms.unused = append(terms.unused, singleTerm{typed, query})
	}
	return terms, nil
}

// Finds implements adminapi.CaseTerms.
func (t *caseTerms) Finds(e *event.Envelope) bool {
	m, _ := event.MessageOf(e)
	texts := asread.Of(&m).Texts(asread.Written | asread.Shown)
	isHit := t.query.FindsMessage(asread.Of(&m))
	if isHit {
		t.noteUsed(texts...)
	}
	for _, link := range m.Links {
		if link.Kind != event.LinkFile || t.inFiles == nil {
			continue
		}
		file := filesearch.FileOf(link)
		t.outcomes[link] = t.inFiles.Outcome(file)
		if t.inFiles.Finds(file) {
			isHit = true
			if len(t.unused) > 0 {
				t.noteUsed(t.inFiles.Text(file))
			}
		}
	}
	return isHit
}

func (t *caseTerms) noteUsed(texts ...string) {
	t.unused = slices.DeleteFunc(t.unused, func(term singleTerm) bool { return term.query.Finds(texts...) })
}

// Files implements adminapi.CaseTerms.
func (t *caseTerms) Files() (adminapi.CaseFiles, error) {
	counts := filesearch.Counts{}
	for _, outcome := range t.outcomes {
		counts[outcome]++
	}
	files := adminapi.CaseFiles{Searched: t.inFiles != nil, Unread: counts.Unsearched(), Reasons: counts.Reasons()}
	return files, t.inFiles.Err()
}

// Unused implements adminapi.CaseTerms.
func (t *caseTerms) Unused() (typed []string) {
	for _, term := range t.unused {
		typed = append(typed, term.typed)
	}
	return typed
}
