package officer

import (
	"math"
	"net/http"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/internal/front/filesearch"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
	"parley/webfront/internal/download"
)

func (a *API) unsearchedRoute() core.Route {
	return core.Route{
		Method: "GET", Path: "/messages/unsearched", Right: roles.MessageRead, Recorded: true,
		Out: []adminapi.UnsearchedFile{}, Handle: a.SearchingHold(a.listUnsearched),
		Summary: "All files of some people, rooms and period that the pool has not wholly read, so that a search " +
			"can miss their words",
		Params: append(searchScopeParams(), core.SearchInHold, core.Param{Name: "csv", Kind: "boolean",
			Doc: "answer with a CSV file, whose cells no spreadsheet takes for formulas"}),
	}
}

func (a *API) listUnsearched(w http.ResponseWriter, r *http.Request) error {
	d, ctx := a.Desk(), r.Context()
	if d.Files == nil {
		return chat.Refuse(chat.CodeUnavailable, "this node has no list of files; ask another one")
	}
	var q desk.Question
	scope, byOthers, err := a.readSearchScope(w, r, d, &q)
	if err != nil {
		return err
	}
	texts, err := a.OtherTexts(ctx, d, q.Rooms)
	if err != nil {
		return err
	}
	within, _, err := d.FilesWithin(ctx, q, byOthers, texts, math.MaxInt)
	if err != nil {
		return err
	}
	outcomes, err := filesearch.New(ctx, d.Files, d.Log, filesearch.Query{AsOf: d.State.Offset()})
	if err != nil {
		return err
	}
	files, err := desk.Unsearched(within, outcomes)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(within, func(file desk.FileWithin) bool { return file.Outside }) {
		scope = event.Disclosure{} // an original can be of any room, author and time
	}
	scope.Messages, scope.Details = false, true // the answer has names, and no texts
	if err := a.RecordRead(r, scope); err != nil {
		return err
	}
	if r.URL.Query().Get("csv") == "true" {
		return download.Table(w, "unsearched.csv", desk.UnsearchedRows(files))
	}
	return answer.JSON(w, http.StatusOK, files)
}
