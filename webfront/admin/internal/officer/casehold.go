package officer

import (
	"fmt"
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

var caseOfHold = core.Param{Name: "hold", Doc: "export what this legal hold covers, in the place of people and " +
	"rooms, with its terms and marks. since and until narrow it further, and filter replaces its terms. " +
	"The hold lists the export"}

// readHold returns a request with the scope and the terms of the legal hold that it names, and the hold's marks. A
// request without a hold stays as it is.
func (a *API) readHold(w http.ResponseWriter, r *http.Request) (*http.Request, holdMarks, error) {
	if !r.URL.Query().Has(caseOfHold.Name) {
		return r, holdMarks{}, nil
	}
	d := a.Desk()
	hold, err := core.ActiveHold(d.State, r.URL.Query().Get(caseOfHold.Name))
	if err != nil {
		return nil, holdMarks{}, err
	}
	query, err := a.QueryOfHold(w, r, d.State, &hold, core.ScopeNames{People: "user", Since: "since", Until: "until"})
	if err != nil {
		return nil, holdMarks{}, err
	}
	matter, err := d.Matter(r.Context(), &hold)
	if err != nil {
		return nil, holdMarks{}, err
	}
	query.Set(caseOfHold.Name, hold.Name)
	switch {
	case query.Has("filter"):
		if matter.Terms != "" && matter.Terms != query.Get("filter") {
			core.AddWarning(w, "the filter replaces the terms of the hold in this export")
		}
	case matter.TermsErased:
		return nil, holdMarks{}, chat.Refuse(chat.CodeConflict,
			"the terms of legal hold %q were erased; set them again with `parley hold terms`", hold.Name)
	case matter.Terms != "":
		query.Set("filter", matter.Terms)
	}
	var marks holdMarks
	for _, mark := range matter.Marks {
		message := adminapi.CaseMessage{Room: string(mark.Room), ID: mark.MessageID, Optional: true}
		if mark.Mark == event.HoldMarkProduce {
			marks.produce = append(marks.produce, message)
		} else {
			message.Reason = mark.Reason
			marks.withhold = append(marks.withhold, message)
		}
	}
	return core.WithQuery(r, query), marks, nil
}

// holdMarks has the marked messages of a legal hold.
type holdMarks struct{ produce, withhold []adminapi.CaseMessage }

func (m holdMarks) addTo(q *adminapi.CaseQuery) {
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
