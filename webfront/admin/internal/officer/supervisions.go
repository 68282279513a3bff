package officer

import (
	"net/http"
	"slices"
	"strconv"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/internal/text/userinput"
	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) supervisionRoutes() []core.Route {
	removed := core.Param{Name: "removed", Kind: "boolean", Doc: "include removed ones whose items are all closed"}
	return []core.Route{
		{Method: "GET", Path: "/supervisions", Right: roles.SupervisionRead, Out: []objects.Supervision{},
			Summary: "Supervisions, by number", Params: []core.Param{removed, core.AsObject},
			Handle: a.listSupervisions},
		{Method: "GET", Path: "/supervisions/{supervision}", Right: roles.SupervisionRead, Out: objects.Supervision{},
			Summary: "One supervision, even if it is removed", Params: []core.Param{core.AsObject},
			Handle: a.getSupervision},
		{Method: "PUT", Path: "/supervisions/{supervision}", Right: roles.SupervisionChange,
			In: objects.SupervisionChange{}, Out: objects.Supervision{},
			Summary: "Create or change a supervision; all changes but those of the reviewers wait for the next period",
			Params:  []core.Param{core.WhatIf, core.AsObject}, Handle: core.WithBody(a.Server, a.setSupervision)},
		{Method: "DELETE", Path: "/supervisions/{supervision}", Right: roles.SupervisionChange, Out: adminapi.Removed{},
			Summary: "End a supervision after its current period", Params: []core.Param{core.WhatIf},
			Handle: a.removeSupervision},
	}
}

// showSupervisions converts supervisions, and adds their counts and problems.
func (a *API) showSupervisions(r *http.Request, s *chat.State, all ...chat.Supervision) ([]objects.Supervision, error) {
	queue, err := a.ReviewQueue(r.Context())
	if err != nil {
		return nil, err
	}
	view := objects.View{State: s, Objects: r.URL.Query().Get(core.AsObject.Name) == "true"}
	out := []objects.Supervision{}
	for i := range all {
		health, err := queue.HealthOf(a.ReviewInquiry(r, s), &all[i])
		if err != nil {
			return nil, err
		}
		shown := objects.ShowSupervision(view, &all[i])
		shown.Open, shown.Overdue = health.Open, health.Overdue
		shown.Notes = append(shown.Notes, health.Problems...)
		out = append(out, shown)
	}
	return out, nil
}

func (a *API) listSupervisions(w http.ResponseWriter, r *http.Request) error {
	s := a.Pool.State()
	list, err := a.showSupervisions(r, s, slices.Collect(s.Supervisions())...)
	if err != nil {
		return err
	}
	if r.URL.Query().Get("removed") != "true" {
		list = slices.DeleteFunc(list, func(x objects.Supervision) bool { return x.PeriodEnds == "" && x.Open == 0 })
	}
	return answer.JSON(w, http.StatusOK, list)
}

func (a *API) getSupervision(w http.ResponseWriter, r *http.Request) error {
	s := a.Pool.State()
	found, err := objects.FindSupervision(s, r.PathValue("supervision"))
	if err != nil {
		return err
	}
	shown, err := a.showSupervisions(r, s, found)
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, shown[0])
}

func (a *API) setSupervision(
	w http.ResponseWriter, r *http.Request, o chat.Origin, c *objects.SupervisionChange,
) error {
	if _, err := a.ReviewQueue(r.Context()); err != nil { // the answer needs it, so fail before the change
		return err
	}
	name := userinput.Trim(r.PathValue("supervision"))
	if _, err := strconv.ParseUint(name, 10, 64); err == nil {
		return chat.Refuse(chat.CodeInvalid,
			"%q would be mistaken for the number of a supervision: give a name that has more than digits", name)
	}
	change := func() error {
		cmd, err := objects.SupervisionCommand(a.Pool.State(), name, c)
		if err != nil {
			return err
		}
		cmd.Seed = reviews.NewSeed(a.Vault)
		return a.Submit(w, r, o, cmd, func(chat.Outcome) error { return a.getSupervision(w, r) })
	}
	if c.Revision != nil || c.Create {
		return change()
	}
	revision := func() event.Offset {
		present, _ := a.Pool.State().SupervisionByName(name)
		return present.Revision
	}
	return core.RetryConflict(r.Context(), revision, change)
}

func (a *API) removeSupervision(w http.ResponseWriter, r *http.Request) error {
	o, err := a.Origin(r, nil)
	if err != nil {
		return err
	}
	found, err := objects.FindSupervision(a.Pool.State(), r.PathValue("supervision"))
	if err != nil {
		return err
	}
	return a.Submit(w, r, o, &chatcmd.RemoveSupervision{Name: found.Name}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, adminapi.Removed{Removed: found.Name, Offset: out.Offset})
	})
}
