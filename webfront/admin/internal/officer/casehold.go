package officer

import (
	"cmp"
	"fmt"
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
)

var caseOfHold = core.Param{Name: "hold", Doc: "export what this legal hold covers, in the place of people and " +
	"rooms, with its terms and marks. since and until narrow it further, and filter replaces its terms. " +
	"The hold lists the export"}

var withholdMarked = core.Param{Name: desk.WithholdMarked, Kind: "boolean", Default: true,
	Doc: "withhold the messages that any active legal hold marks to withhold, and their quotations. false produces " +
		"them, except for the marks of the hold that is exported; the audit log records that"}

// readMarks adds the messages that legal holds mark to withhold to a query, unless the request wants them produced.
func (a *API) readMarks(r *http.Request, q *adminapi.CaseQuery) (err error) {
	if r.URL.Query().Get(withholdMarked.Name) != "false" {
		q.Marked, err = a.Desk().MarkedToWithhold(r.Context())
	}
	return err
}

// readHold returns a request with the scope and the terms of the legal hold that it names, and the rest of the hold.
// A request without a hold stays as it is.
func (a *API) readHold(r *http.Request) (*http.Request, exportedHold, error) {
	if !r.URL.Query().Has(caseOfHold.Name) {
		return r, exportedHold{}, nil
	}
	d := a.Desk()
	hold, err := core.ActiveHold(d.State, r.URL.Query().Get(caseOfHold.Name))
	if err != nil {
		return nil, exportedHold{}, err
	}
	names := core.ScopeNames{People: "user", Since: "since", Until: "until"}
	query, bounds, err := core.QueryOfHold(r, d.State, &hold, names)
	if err != nil {
		return nil, exportedHold{}, err
	}
	matter, err := d.Matter(r.Context(), &hold)
	if err != nil {
		return nil, exportedHold{}, err
	}
	query.Set(caseOfHold.Name, hold.Name)
	switch {
	case query.Has("filter"): // it replaces the terms
	case matter.TermsErased:
		return nil, exportedHold{}, chat.Refuse(chat.CodeConflict,
			"the terms of legal hold %q were erased; set them again with `parley hold terms`", hold.Name)
	case matter.Terms != "":
		query.Set("filter", matter.Terms)
	}
	marks := exportedHold{bounds: bounds, terms: matter.Terms}
	for _, mark := range matter.Marks {
		message := adminapi.CaseMessage{Room: string(mark.Room), ID: mark.MessageID, Optional: true}
		if mark.Mark == event.HoldMarkProduce {
			marks.produce = append(marks.produce, message)
		} else {
			message.Reason = cmp.Or(mark.Reason, adminapi.NeutralReason) // an erasure can have taken it
			marks.withhold = append(marks.withhold, message)
		}
	}
	return core.WithQuery(r, query), marks, nil
}

// exportedHold has what the parameters of a request cannot say about a legal hold.
type exportedHold struct {
	terms             string
	bounds            *adminapi.HoldBounds // nil: the export is not of a hold
	produce, withhold []adminapi.CaseMessage
}

func (m exportedHold) addTo(q *adminapi.CaseQuery) {
	q.Hold = m.bounds
	q.ProduceMessages = append(q.ProduceMessages, m.produce...)
	q.WithholdMessages = append(q.WithholdMessages, m.withhold...)
}

// listInHold adds an export to the list of its legal hold, if it has one. Call it when all is sent but the end.
func (x *caseExport) listInHold() error {
	name := x.request.URL.Query().Get(caseOfHold.Name)
	if name == "" {
		return nil
	}
	cmd := &chatcmd.RecordHoldExport{Hold: name, Read: core.InspectionOf(x.request).Offset(), Format: x.query.Format}
	origin := x.api.OriginOf(core.CallerOf(x.request), "hold export", fmt.Sprint(cmd.Read))
	_, err := x.api.Pool.Submit(x.request.Context(), chat.Request{Origin: origin, Command: cmd})
	return err
}
