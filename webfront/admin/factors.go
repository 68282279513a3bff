package admin

import (
	"net/http"

	"parley/internal/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

func (a *API) factorRoutes() []route {
	return []route{
		{method: "GET", path: "/second-factor", right: roles.AdminRead, out: FactorRule{}, handle: show(a.factorRule),
			summary: "Whether roles need a second factor, and which accounts with a role have one"},
		{method: "POST", path: "/second-factor", right: roles.AdminChange, out: FactorRule{}, params: []param{whatIf},
			summary: "Require a second factor for all roles in the console", handle: a.setFactorRule},
		{method: "DELETE", path: "/second-factor", right: roles.AdminChange, out: FactorRule{}, params: []param{whatIf},
			summary: "Stop requiring a second factor; whoever has one must still use it", handle: a.setFactorRule},
		{method: "DELETE", path: "/users/{user}/second-factors", right: roles.UserChange, out: FactorsReset{},
			params: []param{whatIf}, handle: a.resetFactors,
			summary: "Remove all second factors and recovery codes of a user, and sign the user's browsers out"},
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
	o, err := a.origin(r, nil)
	if err != nil {
		return err
	}
	return a.submit(w, r, o, &chat.SetFactorRule{Required: required}, func(chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, a.factorRule())
	})
}

func (a *API) resetFactors(w http.ResponseWriter, r *http.Request) error {
	user, err := account(a.Pool.State(), r)
	if err != nil {
		return err
	}
	o, err := a.origin(r, nil)
	if err != nil {
		return err
	}
	return a.submit(w, r, o, &chat.ResetFactors{User: user}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, FactorsReset{User: user, Offset: out.Offset})
	})
}
