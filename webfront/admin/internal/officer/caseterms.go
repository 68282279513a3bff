package officer

import (
	"net/http"

	"parley/internal/front/filesearch"
	"parley/internal/text/asread"
	"parley/internal/text/compliancequery"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

// caseTerms implements adminapi.CaseTerms with the matcher of the compliance search.
type caseTerms struct {
	list    compliancequery.List
	query   *compliancequery.Query
	usage   *compliancequery.Usage
	inFiles *filesearch.Search // may be nil
}

// compileCaseTerms reads the terms of an export or a legal hold. areStored says that a hold has them already.
func (a *API) compileCaseTerms(r *http.Request, filter string, areStored bool) (*caseTerms, error) {
	desk, search := a.Desk(), event.Query{Text: filter}
	list, err := core.ReadTerms(&search, areStored)
	if err != nil {
		return nil, err
	}
	terms := &caseTerms{list: list}
	if terms.query, err = desk.Compile(r.Context(), search); err != nil {
		return nil, err
	}
	if terms.query.Size() == 0 {
		return nil, chat.Refuse(chat.CodeInvalid, "the filter has no word to find; add one with a letter or a digit")
	}
	if terms.inFiles, err = desk.SearchFiles(r.Context(), search); err != nil {
		return nil, err
	}
	terms.usage, err = desk.NewUsage(r.Context(), list)
	return terms, err
}

// Finds implements adminapi.CaseTerms.
func (t *caseTerms) Finds(e *event.Envelope) bool {
	m, _ := event.MessageOf(e)
	isHit := t.query.FindsMessage(asread.Of(&m))
	if isHit {
		t.usage.AddMessage(asread.Of(&m))
	}
	for _, link := range m.Links {
		if file := filesearch.FileOf(link); t.inFiles.Finds(file) {
			isHit = true
			t.usage.AddText(func() string { return t.inFiles.Text(file) })
		}
	}
	return isHit
}

// SearchesFiles implements adminapi.CaseTerms.
func (t *caseTerms) SearchesFiles() bool { return t.inFiles != nil }

// WhyUnsearched implements adminapi.CaseTerms.
func (t *caseTerms) WhyUnsearched(file event.Link) string {
	return filesearch.WhyUnsearched(t.inFiles.Outcome(filesearch.FileOf(file)))
}

// Err implements adminapi.CaseTerms.
func (t *caseTerms) Err() error { return t.inFiles.Err() }

// Unused implements adminapi.CaseTerms.
func (t *caseTerms) Unused() []string { return t.usage.Unused() }
