// Package invite has the routes of invitations. A request finds its people (entries.go), and tries all of them on a
// copy of the state (plan.go), which is also the preview. Then it makes the accounts, records that the invitations are
// owed (commit.go), and watches the mail queue for as long as that moves (await.go). notify.Inviter sends them.
package invite

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/internal/front/usermail"
	"parley/internal/text/plain"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

// Route returns the route that invites.
func Route(server *core.Server) core.Route {
	return core.Route{
		Method: "POST", Path: "/invitations", Right: roles.UserChange,
		In: adminapi.Invite{}, Out: adminapi.Invitations{},
		Params: []core.Param{core.WhatIf, core.KeepAlive},
		Summary: "Invite a list of people, and create the accounts that they lack; " +
			"each request makes new links, which replace the last",
		Handle: func(w http.ResponseWriter, r *http.Request) error { return serve(server, w, r) },
	}
}

// request is one list on its way.
type request struct {
	server      *core.Server
	origin      chat.Origin
	byMail      bool
	language    usermail.Language // of the caller
	out         adminapi.Invitations
	invitations []*invitation
	guests      *guestTerms // nil: the people are colleagues
	unforced    []string    // the losses that the caller must confirm first
}

// serve ignores the key of a request: the secrets of an earlier answer cannot be shown again.
func serve(server *core.Server, w http.ResponseWriter, r *http.Request) error {
	var in adminapi.Invite
	if err := answer.Read(r, &in); err != nil {
		return err
	}
	if server.PageURL == nil {
		return chat.Refuse(chat.CodeUnsupported, "this node serves no web client")
	}
	q := &request{
		server: server, origin: server.OriginOf(core.CallerOf(r), server.NewID()),
		byMail: server.Mail != nil && !in.NoMail, out: adminapi.Invitations{WhatIf: core.AsksWhatIf(r)},
		language: server.CallerLanguage(r),
	}
	q.origin.Unforced = core.IsUnforced(r)
	q.origin.Reason = strings.TrimSpace(r.URL.Query().Get(core.Reason.Name))
	if server.SingleSignOn != nil {
		q.out.Provider = server.SingleSignOn.Name()
	}
	if err := q.readGuestTerms(&in); err != nil {
		return err
	}
	if q.byMail {
		if err := server.Mail.Check(); err != nil {
			return chat.Refuse(chat.CodeConflict,
				"nobody was invited: %v; `parley user invite --no-mail` prints the links", err)
		}
	}
	if err := q.plan(r.Context(), &in); err != nil {
		return err
	}
	if q.out.WhatIf {
		return answer.JSON(w, http.StatusOK, q.out)
	}
	if err := checkConfirmed(q.out.Outside, in.Domains); err != nil {
		return err
	}
	if r.URL.Query().Get(core.KeepAlive.Name) == "true" {
		return answer.KeptAlive(w, r, server.Logger, func() (adminapi.Invitations, error) {
			q.carryOut(r.Context())
			return q.out, nil
		})
	}
	q.carryOut(r.Context())
	return answer.JSON(w, http.StatusOK, q.out)
}

func (q *request) carryOut(ctx context.Context) {
	q.commitAll(ctx)
	q.awaitMails(ctx)
}

func checkConfirmed(outside []adminapi.OutsideDomain, confirmed []string) error {
	for _, o := range outside {
		if !slices.ContainsFunc(confirmed, func(domain string) bool { return strings.EqualFold(domain, o.Domain) }) {
			if o.Guests {
				return chat.Refuse(chat.CodeConflict, "nobody was invited: the guests of %s could read all earlier "+
					"messages of %s; confirm it in the field domains", o.Domain, plain.Count(o.Rooms, "room"))
			}
			return chat.Refuse(chat.CodeConflict, "nobody was invited: %s is another domain, whose people could read "+
				"%s and the directory of users; confirm it in the field domains",
				o.Domain, plain.Count(o.Rooms, "room"))
		}
	}
	return nil
}
