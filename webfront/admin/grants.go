package admin

import (
	"net/http"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) grantRoutes() []core.Route {
	return []core.Route{{Method: "POST", Path: "/policies/grant", Right: roles.PolicyGrant,
		Summary: "Grant a policy to users, groups and organisational units, to all of them or none",
		In:      adminapi.GrantPolicy{}, Out: adminapi.Granted{}, Params: []core.Param{core.WhatIf},
		Handle: core.WithBody(a.core, a.grant)}}
}

func (a *API) grant(w http.ResponseWriter, r *http.Request, o chat.Origin, g *adminapi.GrantPolicy) error {
	cmd := &chat.GrantPolicy{}
	var err error
	if g.Policy != nil && *g.Policy != "" {
		if cmd.Scope, err = objects.ScopeOf(*g.Policy); err != nil {
			return objects.InField("policy", err)
		}
	}
	if len(g.Users)+len(g.Groups)+len(g.Units) == 0 {
		return chat.Refuse(chat.CodeInvalid, "at least one user, group or unit is required").InField("users")
	}
	s := a.Pool.State()
	if cmd.Users, err = objects.UsersNamed(s, g.Users); err != nil {
		return objects.InField("users", err)
	}
	groups, err := objects.GroupsNamed(s, g.Groups)
	if err != nil {
		return objects.InField("groups", err)
	}
	units, err := objects.UnitsNamed(s, g.Units)
	if err != nil {
		return objects.InField("units", err)
	}
	cmd.GroupsAndUnits = slices.Concat(groups, units)
	return a.core.Submit(w, r, o, cmd, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK,
			adminapi.Granted{Users: cmd.Users, Groups: groups, Units: units, Policy: cmd.Scope, Offset: out.Offset})
	})
}
