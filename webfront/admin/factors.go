package admin

import (
	"net/http"

	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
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
		if why := a.whyLockedOut(s, holder.Name); hasAccount && why != "" {
			rule.LockedOut = append(rule.LockedOut, holder.Name.Address()+": "+why)
		}
	}
	return rule
}

// whyLockedOut says why an account with a role could neither show nor enrol a second factor, or returns "".
func (a *API) whyLockedOut(s *chat.State, user event.Principal) string {
	factors, stateOf := s.Factors(user), a.Vault.KeyStates()
	if len(factors) > 0 {
		for _, factor := range factors {
			if stateOf(factor.Secret.Sealed) != passwords.KeyMissing {
				return ""
			}
		}
		return "the key of the second factors is missing; run `parley second-factor reset`"
	}
	binding, bound := s.Binding(user)
	if !bound {
		return ""
	}
	if a.SingleSignOn == nil || a.SingleSignOn.Issuer() != binding.Issuer {
		return "cannot enrol, because the account is bound to a provider that the pool does not use; " +
			"run `parley user unbind`"
	}
	if a.SingleSignOn.WithholdsAuthTime() {
		return "cannot enrol, because the provider does not send the claim auth_time that it announces; " +
			"add that claim to the ID token"
	}
	return ""
}

// lockoutWarnings names whom the rule locks out of the console, and whom it may.
func (a *API) lockoutWarnings() (warnings []string) {
	s, rule := a.Pool.State(), a.factorRule()
	for _, why := range rule.LockedOut {
		warnings = append(warnings, "this locks somebody out of the console: "+why)
	}
	for in := range s.SignInsAt(event.DoorProvider) {
		if in.Scheme == chat.SchemeFresh && !in.Expired(a.Now()) {
			return warnings
		}
	}
	for _, user := range rule.NotEnrolled {
		if _, bound := s.Binding(user); bound && a.whyLockedOut(s, user) == "" {
			warnings = append(warnings, "this may lock "+user.Address()+" out of the console: enrolling needs a fresh "+
				"single sign-on, and nobody has one that shows that it works. Let them enrol first")
		}
	}
	return warnings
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
	if required {
		core.AddWarnings(w, a.lockoutWarnings())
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
