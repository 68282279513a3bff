package admin

import (
	"net/http"

	"parley/internal/answer"
	"parley/internal/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// GrantPolicy is the body of POST /policies/grant (Grant-CsPersistentChatPolicy).
type GrantPolicy struct {
	Users  []string `json:"users" doc:"at least one"`
	Policy *string  `json:"policy" doc:"name of a policy for users; null revokes the users' grants"`
}

// Granted is the answer to POST /policies/grant.
type Granted struct {
	Users  []event.Principal `json:"users"`
	Policy event.Scope       `json:"policy"`
	Offset event.Offset      `json:"offset"`
}

func (a *API) grantRoutes() []route {
	return []route{{method: "POST", path: "/policies/grant", right: roles.PolicyGrant, summary: "Grant a policy to users, to all of them or none",
		in: GrantPolicy{}, out: Granted{}, params: []param{whatIf}, handle: withBody(a, a.grant)}}
}

func (a *API) grant(w http.ResponseWriter, r *http.Request, o chat.Origin, g *GrantPolicy) error {
	cmd := &chat.GrantPolicy{}
	var err error
	if g.Policy != nil && *g.Policy != "" {
		if cmd.Scope, err = objects.ScopeOf(*g.Policy); err != nil {
			return err
		}
	}
	if len(g.Users) == 0 {
		return chat.Refuse(chat.CodeInvalid, "at least one user is required")
	}
	s := a.Pool.State()
	for _, name := range g.Users {
		u, err := objects.Address(s, name)
		if err != nil {
			return err
		}
		cmd.Users = append(cmd.Users, u)
	}
	return a.submit(w, r, o, cmd, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, Granted{Users: cmd.Users, Policy: cmd.Scope, Offset: out.Offset})
	})
}
