package admin

import (
	"cmp"
	"encoding/hex"
	"net/http"
	"slices"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) ownTokenRoutes() []core.Route {
	const path = "/self/tokens"
	return []core.Route{
		{Method: "GET", Path: path, Right: roles.OwnToken, Out: []adminapi.Token{}, Handle: a.listOwnTokens,
			Summary: "The tokens that act as the caller, whoever has issued them"},
		{Method: "POST", Path: path, Right: roles.OwnToken, In: adminapi.OwnToken{}, Out: adminapi.Token{},
			Status: http.StatusCreated, Params: []core.Param{core.WhatIf},
			Handle:  core.WithBody(a.core, a.issueOwnToken),
			Summary: "Issue a short-lived token to the caller; it ends no later than the token of the request"},
		{Method: "DELETE", Path: path + "/{token}", Right: roles.OwnToken, Out: adminapi.Removed{},
			Params: []core.Param{core.WhatIf}, Handle: a.revokeOwnToken,
			Summary: "Revoke a token of the caller, and those that were issued with it"},
	}
}

func (a *API) listOwnTokens(w http.ResponseWriter, r *http.Request) error {
	s, show, own := a.Pool.State(), a.tokens().Show, []adminapi.Token{}
	for t := range s.AdminTokens() {
		if t.Admin == core.CallerOf(r).Who {
			own = append(own, show(objects.View{State: s}, t))
		}
	}
	slices.SortFunc(own, func(x, y adminapi.Token) int { return cmp.Compare(x.Revision, y.Revision) })
	return answer.JSON(w, http.StatusOK, own)
}

func (a *API) issueOwnToken(w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.OwnToken) error {
	sum, err := hex.DecodeString(c.SHA256)
	if err != nil {
		return chat.Refuse(chat.CodeInvalid, "sha256 is not the SHA-256 of a token in hex (64 digits)")
	}
	const withoutOverflow = 1 << 20 // the rules refuse far less
	cmd := &chatcmd.IssueOwnToken{SHA256: sum, Description: c.Description, Parent: core.CallerOf(r).Credential.Token}
	cmd.Lifetime = event.Time(min(c.Minutes, withoutOverflow)) * event.Time(time.Minute)
	return a.core.Submit(w, r, o, cmd, func(out chat.Outcome) error {
		s := a.Pool.State()
		token, err := a.tokens().Find(s, string(out.Result.Token))
		if err != nil {
			return err
		}
		return answer.JSON(w, http.StatusCreated, a.tokens().Show(objects.View{State: s}, token))
	})
}

func (a *API) revokeOwnToken(w http.ResponseWriter, r *http.Request) error {
	o, err := a.core.Origin(r, nil)
	if err != nil {
		return err
	}
	id := objects.Lower(r.PathValue("token"))
	return a.core.Submit(w, r, o, &chatcmd.RevokeOwnToken{Token: event.TokenID(id)}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, adminapi.Removed{Removed: id, Offset: out.Offset})
	})
}
