package admin

import (
	"fmt"
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/projections/chat"
	"parley/webfront/admin/core"
)

func (a *API) nameRoutes() []core.Route {
	return []core.Route{{
		Method: "GET", Path: "/names", Right: core.AnyAdmin, Out: []adminapi.Name{}, Handle: a.getNames,
		Summary: "Names of rooms, categories, add-ins, groups, units, accounts and barriers, by their ids; " +
			"without those that are removed, or that the caller may not see",
		Params: []core.Param{{Name: "id", Many: true,
			Doc: fmt.Sprintf("a GUID, a ma-chan URI, group:GUID or ou:GUID; at most %d", adminapi.MaxNames)}},
	}}
}

func (a *API) getNames(w http.ResponseWriter, r *http.Request) error {
	ids := r.URL.Query()["id"]
	if len(ids) > adminapi.MaxNames {
		return chat.Refuse(chat.CodeInvalid, "the request has %d ids; give at most %d", len(ids), adminapi.MaxNames)
	}
	state, may, viewer := a.Pool.State(), core.CallerOf(r).Roles.May, core.ViewerOf(r)
	names := []adminapi.Name{}
	for _, id := range ids {
		if name := objects.NameOf(state, may, viewer, id); name != "" {
			names = append(names, adminapi.Name{ID: id, Name: name})
		}
	}
	return answer.JSON(w, http.StatusOK, names)
}
