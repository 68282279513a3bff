package admin

import (
	"errors"
	"net/http"
	"strconv"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/internal/tickets"
)

func (a *API) factorRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/second-factor", Right: roles.AdminRead, Out: adminapi.FactorRule{},
			Params:  []core.Param{{Name: "everybody", Kind: "boolean", Doc: "also list the people without a role"}},
			Handle:  a.showFactorRule,
			Summary: "Whether roles need a second factor, and which accounts with a role have one"},
		{Method: "POST", Path: "/second-factor", Right: roles.AdminChange, Out: adminapi.FactorRule{},
			Params:  []core.Param{{Name: "everybody", Kind: "boolean", Doc: "of all people, everywhere"}, core.WhatIf},
			Summary: "Require a second factor for all roles in the console, or of everybody", Handle: a.requireFactor},
		{Method: "DELETE", Path: "/second-factor", Right: roles.AdminChange, Out: adminapi.FactorRule{},
			Params:  []core.Param{{Name: "keep_roles", Kind: "boolean", Doc: "roles still need one"}, core.WhatIf},
			Summary: "Stop requiring a second factor; whoever has one must still use it", Handle: a.relaxFactorRule},
		{Method: "POST", Path: "/users/{user}/second-factor-link", Right: roles.UserChange, In: struct{}{},
			Out: adminapi.EnrolmentLink{}, Params: []core.Param{core.WhatIf}, Handle: a.enrolmentLink,
			Summary: "Make a link with which a signed-in user enrols a first second factor, once and within 7 days"},
		{Method: "DELETE", Path: "/users/{user}/second-factors", Right: roles.UserChange, Out: adminapi.FactorsReset{},
			Params: []core.Param{core.WhatIf}, Handle: a.resetFactors,
			Summary: "Remove all second factors and recovery codes of a user, and sign the user's browsers out"},
	}
}

// hasSwitch reports whether a boolean parameter, which the route has checked, is true.
func hasSwitch(r *http.Request, name string) bool {
	on, _ := strconv.ParseBool(r.URL.Query().Get(name))
	return on
}

func (a *API) showFactorRule(w http.ResponseWriter, r *http.Request) error {
	return answer.JSON(w, http.StatusOK, a.factorRule(hasSwitch(r, "everybody")))
}

func (a *API) requireFactor(w http.ResponseWriter, r *http.Request) error {
	if a.Vault == nil {
		return chat.Refuse(chat.CodeConflict,
			"cannot require a second factor: nobody could enrol one, because this node has no signing_key")
	}
	s := a.Pool.State()
	if !hasSwitch(r, "everybody") {
		core.AddWarnings(w, a.roleLockoutWarnings(s))
		return a.submitFactorRule(w, r, &chat.SetFactorRule{Required: true})
	}
	core.AddWarnings(w, a.everybodyLockoutWarnings(s))
	return a.submitFactorRule(w, r, &chatcmd.SetFactorScope{Everybody: true})
}

func (a *API) relaxFactorRule(w http.ResponseWriter, r *http.Request) error {
	if !hasSwitch(r, "keep_roles") {
		return a.submitFactorRule(w, r, &chat.SetFactorRule{})
	}
	return a.submitFactorRule(w, r, &chatcmd.SetFactorScope{})
}

func (a *API) submitFactorRule(w http.ResponseWriter, r *http.Request, cmd chat.Command) error {
	o, err := a.core.Origin(r, nil)
	if err != nil {
		return err
	}
	return a.core.Submit(w, r, o, cmd, func(chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, a.factorRule(false))
	})
}

// enrolmentLink ignores the key of a request, as passwordLink does.
func (a *API) enrolmentLink(w http.ResponseWriter, r *http.Request) error {
	s := a.Pool.State()
	user, err := account(s, r)
	if err != nil {
		return err
	}
	if a.PageURL == nil || a.Vault == nil {
		return chat.Refuse(chat.CodeUnsupported, "cannot make a link: this node has no web client or no signing_key")
	}
	ticket, expires := tickets.New(user), a.Now()+event.Time(tickets.LinkLife)
	linkAt := func(at event.Offset) string {
		ticket.At = at
		return a.PageURL() + "/#enrol=" + ticket.String()
	}
	cmd := &chatcmd.IssueEnrolmentLink{User: user, SignIn: ticket.ID(), SHA256: ticket.Sum(), Expires: expires}
	o := a.core.OriginOf(core.CallerOf(r), a.NewID())
	o.Reason = strings.TrimSpace(r.URL.Query().Get(core.Reason.Name))
	err = a.core.Submit(w, r, o, cmd, func(out chat.Outcome) error {
		made := adminapi.EnrolmentLink{User: user, Link: linkAt(out.Offset), Expires: expires.String()}
		return answer.JSON(w, http.StatusOK, made)
	})
	if waits, ok := errors.AsType[*chat.Refusal](err); ok && waits.Code == answer.CodeWaits {
		link := linkAt(a.Pool.State().Offset()) // nobody can show it later
		waits.Text += ". Keep the link " + link + " until then"
		return waits.Because(chat.CausePasswordLink, link)
	}
	return err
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
		return answer.JSON(w, http.StatusOK, adminapi.FactorsReset{User: user, Offset: out.Offset})
	})
}
