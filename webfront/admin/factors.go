package admin

import (
	"net/http"

	"parley/internal/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/internal/core"
)

func (a *API) factorRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/second-factor", Right: roles.AdminRead, Out: FactorRule{},
			Handle:  core.Show(a.factorRule),
			Summary: "Whether roles need a second factor, and which accounts with a role have one"},
		{Method: "POST", Path: "/second-factor", Right: roles.AdminChange, Out: FactorRule{},
			Params:  []core.Param{core.WhatIf},
			Summary: "Require a second factor for all roles in the console", Handle: a.setFactorRule},
		{Method: "DELETE", Path: "/second-factor", Right: roles.AdminChange, Out: FactorRule{},
			Params:  []core.Param{core.WhatIf},
			Summary: "Stop requiring a second factor; whoever has one must still use it", Handle: a.setFactorRule},
		{Method: "DELETE", Path: "/users/{user}/second-factors", Right: roles.UserChange, Out: FactorsReset{},
			Params: []core.Param{core.WhatIf}, Handle: a.resetFactors,
			Summary: "Remove all second factors and recovery codes of a user, and sign the user's browsers out"},
	}
}

func (a *API) factorRule() FactorRule {
	s := a.Pool.State()
	rule := FactorRule{Required: s.FactorRequired(), Enrolled: []event.Principal{}, NotEnrolled: []event.Principal{}}
	for holder := range s.Admins() {
		_, hasAccount := s.User(holder.Name)
		switch {
		case !hasAccount:
		case len(s.Factors(holder.Name)) > 0:
			rule.Enrolled = append(rule.Enrolled, holder.Name)
		default:
			rule.NotEnrolled = append(rule.NotEnrolled, holder.Name)
		}
	}
	return rule
}

func (a *API) setFactorRule(w http.ResponseWriter, r *http.Request) error {
	required := r.Method == http.MethodPost
	if required && a.Vault == nil {
		return chat.Refuse(chat.CodeConflict,
			"cannot require a second factor: nobody could enrol one, because this node has no signing_key")
	}
	o, err := a.core.Origin(r, nil)
	if err != nil {
		return err
	}
	return a.core.Submit(w, r, o, &chat.SetFactorRule{Required: required}, func(chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, a.factorRule())
	})
}

func (a *API) resetFactors(w http.ResponseWriter, r *http.Request) error {
	user, err := account(a.Pool.State(), r)
	if err != nil {
		return err
	}
	o, err := a.core.Origin(r, nil)
	if err != nil {
		return err
	}
	return a.core.Submit(w, r, o, &chat.ResetFactors{User: user}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, FactorsReset{User: user, Offset: out.Offset})
	})
}
