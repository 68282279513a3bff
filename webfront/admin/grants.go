package admin

import (
	"net/http"

	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/internal/core"
)

func (a *API) grantRoutes() []core.Route {
	return []core.Route{{Method: "POST", Path: "/policies/grant", Right: roles.PolicyGrant, Summary: "Grant a policy to users, to all of them or none",
		In: GrantPolicy{}, Out: Granted{}, Params: []core.Param{core.WhatIf}, Handle: core.WithBody(a.core, a.grant)}}
}

func (a *API) grant(w http.ResponseWriter, r *http.Request, o chat.Origin, g *GrantPolicy) error {
	cmd := &chat.GrantPolicy{}
	var err error
	if g.Policy != nil && *g.Policy != "" {
		if cmd.Scope, err = objects.ScopeOf(*g.Policy); err != nil {
			return objects.InField("policy", err)
		}
	}
	if len(g.Users) == 0 {
		return chat.Refuse(chat.CodeInvalid, "at least one user is required").InField("users")
	}
	s := a.Pool.State()
	for _, name := range g.Users {
		u, err := objects.Address(s, name)
		if err != nil {
			return objects.InField("users", err)
		}
		cmd.Users = append(cmd.Users, u)
	}
	return a.core.Submit(w, r, o, cmd, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, Granted{Users: cmd.Users, Policy: cmd.Scope, Offset: out.Offset})
	})
}
