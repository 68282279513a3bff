package admin

import (
	"context"
	"encoding/hex"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/registry"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) adminRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/admins", Right: roles.AdminRead, Summary: "Administrators with their roles",
			Out: []adminapi.Admin{}, Handle: a.listAdmins},
		{Method: "GET", Path: "/admins/{admin}", Right: roles.AdminRead, Summary: "One administrator",
			Out: adminapi.Admin{}, Handle: a.getAdmin},
		{Method: "PATCH", Path: "/admins/{admin}", Right: roles.AdminChange, In: adminapi.AdminChange{},
			Out:    adminapi.Admin{},
			Params: []core.Param{core.WhatIf}, Handle: core.WithBody(a.core, a.setAdmin),
			Summary: "Change the roles of an administrator; without roles and without a credential in the configuration an administrator may do nothing"},
	}
}

func (a *API) getSelf(w http.ResponseWriter, r *http.Request) error {
	c := core.CallerOf(r)
	out := adminapi.Self{Admin: c.Who, Roles: names(c.Roles), May: []roles.Action{}, Format: a.Pool.State().Format()}
	// A browser tab with the console of release 0.7 hides features unless it gets these.
	for _, header := range []string{"Parley-Follows-Downloads", "Parley-Format-06", "Parley-Format-07"} {
		w.Header().Set(header, "true")
	}
	for _, x := range roles.Actions() {
		if c.Roles.May(x) {
			out.May = append(out.May, x)
		}
	}
	return answer.JSON(w, http.StatusOK, out)
}

func names(s roles.Set) []string { return append([]string{}, s.Names()...) }

// adminName reads the name of an administrator: NAME, admin:NAME, or the address of an account.
func (a *API) adminName(s *chat.State, name string) (event.Principal, error) {
	if strings.Contains(name, "@") {
		return objects.Address(s, name)
	}
	n := strings.TrimSpace(name)
	if strings.HasPrefix(objects.Lower(n), "admin:") {
		n = n[len("admin:"):]
	}
	if n == "" || strings.ContainsAny(n, " \t\r\n:/\\") {
		return "", chat.Refuse(chat.CodeInvalid, "%q is neither the name of an administrator nor the address of an account", name)
	}
	return objects.Known(event.Principal("admin:"+n), maps.Keys(a.admins(s))), nil
}

// adminOrAccount is adminName, but a bare NAME means the account NAME if it exists and admin:NAME does not.
func (a *API) adminOrAccount(s *chat.State, name string) (event.Principal, error) {
	p, err := a.adminName(s, name)
	if err != nil || a.admins(s)[p] {
		return p, err
	}
	if account, err := objects.Address(s, name); err == nil {
		if _, exists := s.User(account); exists {
			return account, nil
		}
	}
	return p, nil
}

// unambiguousAdmin is adminName, but refuses a bare NAME that may mean the account NAME. It does not if admin:NAME
// exists and the account has no role.
func (a *API) unambiguousAdmin(s *chat.State, name string) (event.Principal, error) {
	p, err := a.adminName(s, name)
	if err != nil || strings.ContainsAny(name, "@:") {
		return p, err
	}
	account, _ := objects.Address(s, name) // a name that is no address has no account
	if _, exists := s.User(account); !exists || a.admins(s)[p] && s.AdminRoles(account) == 0 {
		return p, nil
	}
	return "", chat.Refuse(chat.CodeInvalid, "%q is ambiguous, so nothing was changed. For an administrator without "+
		"an account, such as a script, write %s. For the chat account, write %s", name, p, account.Address())
}

func (a *API) showAdmin(s *chat.State, p event.Principal) adminapi.Admin {
	out := adminapi.Admin{Admin: p, Roles: names(s.AdminRoles(p))}
	if _, hasAccount := s.User(p); hasAccount {
		out.Disabled = !s.Enabled(p)
	}
	for _, n := range a.core.NamesByHash {
		if p == event.Principal("admin:"+n) {
			out.Configured = true
			if len(out.Roles) == 0 {
				out.Roles = names(core.Administrator)
			}
		}
	}
	now := a.Now()
	for t := range s.AdminTokens() {
		if t.Admin == p && (t.Expires == 0 || now < t.Expires) {
			out.Tokens++
		}
	}
	return out
}

// admins returns everybody who has a role, a token or a credential.
func (a *API) admins(s *chat.State) map[event.Principal]bool {
	all := map[event.Principal]bool{}
	for x := range s.Admins() {
		all[x.Name] = true
	}
	for t := range s.AdminTokens() {
		all[t.Admin] = true
	}
	for _, n := range a.core.NamesByHash {
		all[event.Principal("admin:"+n)] = true
	}
	return all
}

func (a *API) listAdmins(w http.ResponseWriter, _ *http.Request) error {
	s := a.Pool.State()
	out := []adminapi.Admin{}
	for p := range a.admins(s) {
		out = append(out, a.showAdmin(s, p))
	}
	slices.SortFunc(out, func(x, y adminapi.Admin) int { return strings.Compare(string(x.Admin), string(y.Admin)) })
	return answer.JSON(w, http.StatusOK, out)
}

func (a *API) getAdmin(w http.ResponseWriter, r *http.Request) error {
	s := a.Pool.State()
	p, err := a.adminOrAccount(s, r.PathValue("admin"))
	if err != nil {
		return err
	}
	out := a.showAdmin(s, p)
	if len(out.Roles) == 0 && out.Tokens == 0 {
		return chat.Refuse(chat.CodeNotFound, "there is no administrator %s", p).About(p)
	}
	return answer.JSON(w, http.StatusOK, out)
}

func (a *API) setAdmin(w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.AdminChange) error {
	s, name := a.Pool.State(), strings.TrimSpace(r.PathValue("admin"))
	p, err := a.unambiguousAdmin(s, name)
	if err != nil {
		return err
	}
	shown := a.showAdmin(s, p)
	cmd, err := changeRoles(core.CallerOf(r), p, shown.Roles, c.Roles)
	if err != nil {
		return err
	}
	if shown.Configured && cmd.Roles == 0 { // without roles in the pool the credential allows everything
		return chat.Refuse(chat.CodeConflict, "%s has a credential in the configuration, which allows everything to an administrator without roles: remove the credential, or keep a role", p).About(p)
	}
	return a.core.Submit(w, r, o, cmd, func(chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, a.showAdmin(a.Pool.State(), p))
	})
}

// changeRoles returns the command that changes the roles of p. Nobody can remove their own role of administrator,
// because the last one would lock everybody out.
func changeRoles(c core.Caller, p event.Principal, old []string, change *objects.ListChange) (*chat.ChangeAdmin, error) {
	now, err := objects.ApplyTo(change, old, func(name string) (string, error) {
		name = objects.Lower(name)
		if _, err := roles.Of(name); err != nil {
			return "", chat.Refuse(chat.CodeInvalid, "%v", err).About(p)
		}
		return name, nil
	})
	if err != nil {
		return nil, objects.InField("roles", err)
	}
	set, err := roles.Of(now...)
	if err != nil {
		return nil, chat.Refuse(chat.CodeInvalid, "%v", err)
	}
	if p == c.Who && !set.Has(roles.Administrator) {
		return nil, chat.Refuse(chat.CodeConflict, "%s cannot remove their own role %s; another administrator can", p, roles.Administrator).About(p)
	}
	return &chat.ChangeAdmin{Admin: p, Roles: set}, nil
}

func (a *API) tokenRoutes() []core.Route {
	rs := resource[registry.Token, adminapi.Token, adminapi.TokenChange, *adminapi.TokenChange]{
		Resource: a.tokens(), a: a}
	return append(rs.routes(), a.ownTokenRoutes()...)
}

func (a *API) tokens() *objects.Resource[registry.Token, adminapi.Token, adminapi.TokenChange, *adminapi.TokenChange] {
	return &objects.Resource[registry.Token, adminapi.Token, adminapi.TokenChange, *adminapi.TokenChange]{
		Path: "/admin-tokens", Key: "token", Noun: "token", Identity: "GUID",
		Read: roles.AdminRead, Create: roles.AdminChange, Remove: roles.AdminChange,
		Lists: "Tokens of administrators", Makes: "Issue a token", Drops: "Revoke a token; after the answer no node accepts it",
		ListParams: []core.Param{{Name: "admin", Many: true, Doc: "only tokens of these administrators"}},
		Find: func(s *chat.State, identity string) (registry.Token, error) {
			t, ok := s.AdminToken(event.TokenID(objects.Lower(identity)))
			if !ok {
				return t, chat.Refuse(chat.CodeNotFound, "there is no token %q", identity)
			}
			return t, nil
		},
		List: func(_ context.Context, s *chat.State, q url.Values) (out []registry.Token, err error) {
			var of event.Principal
			if v := q.Get("admin"); v != "" {
				if of, err = a.adminOrAccount(s, v); err != nil {
					return nil, err
				}
			}
			for t := range s.AdminTokens() {
				if of == "" || t.Admin == of {
					out = append(out, t)
				}
			}
			return out, nil
		},
		Order:    func(t adminapi.Token) string { return string(t.Admin) + " " + t.IssuedAt },
		ID:       func(t registry.Token) string { return string(t.ID) },
		Name:     func(t registry.Token) string { return string(t.ID) },
		Revision: func(t registry.Token) event.Offset { return t.Revision },
		Show: func(v objects.View, t registry.Token) adminapi.Token {
			out := adminapi.Token{Token: t.ID, Admin: t.Admin, Roles: names(v.State.AdminRoles(t.Admin)),
				Description: t.Description, IssuedAt: t.Issued.String(),
				IssuedBy: t.By, Revision: t.Revision, Expired: t.Expires != 0 && a.Now() >= t.Expires}
			out.Parent = t.Parent
			if t.Expires != 0 {
				out.Expires = t.Expires.String()
			}
			return out
		},
		Make: a.issue,
		Made: func(_ *chat.State, _ *adminapi.TokenChange, out chat.Result) string { return string(out.Token) },
		Drop: func(t registry.Token, _ url.Values) (chat.Command, error) { return &chat.RevokeToken{Token: t.ID}, nil },
	}
}

func (a *API) issue(s *chat.State, c *adminapi.TokenChange) (chat.Command, error) {
	if c.Admin == nil || c.SHA256 == nil {
		return nil, chat.Refuse(chat.CodeInvalid, "a new token needs admin and sha256")
	}
	p, err := a.adminName(s, *c.Admin)
	if err != nil {
		return nil, objects.InField("admin", err)
	}
	if len(c.Roles) == 0 {
		if err := a.refuseAmbiguousOwner(s, *c.Admin, p); err != nil {
			return nil, err
		}
	}
	cmd := &chat.IssueToken{Admin: p}
	if cmd.SHA256, err = hex.DecodeString(*c.SHA256); err != nil {
		return nil, chat.Refuse(chat.CodeInvalid, "sha256 is not the SHA-256 of a token in hex (64 digits)").
			InField("sha256")
	}
	objects.Set(&cmd.Description, c.Description)
	if c.Expires != nil {
		if cmd.Expires, err = objects.ParseTime("expires", *c.Expires); err != nil {
			return nil, err
		}
	}
	if len(c.Roles) > 0 {
		if cmd.Roles, err = roles.Of(c.Roles...); err != nil {
			return nil, chat.Refuse(chat.CodeInvalid, "%v", err).About(p).InField("roles")
		}
	}
	if slices.Contains(a.core.Configured(), p) && s.AdminRoles(p) == 0 {
		// The role of a configured credential is not in the pool. Any role in the pool would replace it.
		if cmd.Roles != 0 && !cmd.Roles.Has(roles.Administrator) {
			const text = "%s is an administrator by its credential in the configuration, so its token would allow " +
				"everything; for a token with fewer rights, use another name"
			return nil, chat.Refuse(chat.CodeConflict, text, p).About(p)
		}
		cmd.Roles |= core.Administrator
	}
	return cmd, nil
}

// refuseAmbiguousOwner refuses a bare NAME as the owner of a token if only the chat account NAME has roles. The token
// would be for admin:NAME, and would not have the account's roles.
func (a *API) refuseAmbiguousOwner(s *chat.State, name string, owner event.Principal) error {
	account, err := a.adminOrAccount(s, name)
	if err != nil || account == owner || s.AdminRoles(account) == 0 {
		return err
	}
	const text = "%q is ambiguous, because that chat account has roles. For a script, run `parley admin set %s " +
		"--roles-add ROLE` and `parley admin token new %[2]s`. For a token of the account, write %s"
	return chat.Refuse(chat.CodeInvalid, text, name, owner, account.Address())
}
