package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/base/panics"
	"parley/internal/front/access/issuers"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/admin/internal/invite"
	"parley/webfront/internal/tickets"
)

func (a *API) signInRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/users/{user}/sign-ins", Right: roles.UserRead, Summary: "Sign-ins, tokens and connections of a user, oldest first",
			Out: []adminapi.SignIn{}, Params: []core.Param{core.PoolParam}, Handle: a.signIns},
		{Method: "DELETE", Path: "/users/{user}/sign-ins", Right: roles.UserChange, Summary: "End all sign-ins, tokens and connections of a user, or one; after the answer no node accepts them",
			Out: adminapi.SignedOut{}, Handle: a.signOut,
			Params: []core.Param{{Name: "id", Many: true, Doc: "only these"}, core.WhatIf}},
		{Method: "DELETE", Path: "/sign-ins", Right: roles.AdminChange, Out: adminapi.SignedOutAll{},
			Params:  []core.Param{core.WhatIf},
			Summary: "End the sign-ins, tokens and connections of all users", Handle: a.signOutAll},
		{Method: "DELETE", Path: "/users/{user}/binding", Right: roles.UserChange,
			Summary: "Undo the binding of an account to single sign-on, and end its password, sign-ins and tokens",
			Out:     adminapi.Unbound{}, Params: []core.Param{core.WhatIf}, Handle: a.unbind},
		{Method: "POST", Path: "/users/{user}/password-link", Right: roles.UserChange, In: struct{}{},
			Out: adminapi.PasswordLink{}, Handle: a.passwordLink,
			Params:  []core.Param{{Name: "mail", Kind: "boolean", Doc: "also send the link by mail"}, core.WhatIf},
			Summary: "Make a link with which a user sets a password, once and within 7 days; each request makes a new one, which replaces the last"},
		invite.Route(a.core),
		invite.ListRoute(a.core),
		{Method: "GET", Path: "/duplicate-accounts", Right: roles.UserRead, Out: []adminapi.DuplicateAccount{},
			Summary: "Accounts that may belong to one person, by their present, former and mail addresses",
			Handle:  core.Show(a.core.DuplicateAccounts)},
		{Method: "DELETE", Path: "/users/{user}/profile", Right: roles.MessageRemove, Out: clearedProfile{},
			Summary: "Empty the profile of a user, who may have left, and let the pool erase its earlier versions",
			Params:  []core.Param{core.WhatIf}, Handle: a.clearProfile},
		{Method: "POST", Path: "/users/{user}/erase", Right: roles.MessageRemove,
			In: struct{}{}, Out: adminapi.UserErased{},
			Summary: "Erase what a person has written, and list what stays; what_if gets the same answer",
			Params:  []core.Param{core.WhatIf}, Handle: core.WithBody(a.core, a.eraseUser)},
		{Method: "POST", Path: "/users/{user}/accept-groups", Right: roles.UserChange, In: struct{}{},
			Out: acceptedGroups{}, Params: []core.Param{core.WhatIf}, Handle: core.WithBody(a.core, a.acceptGroups),
			Summary: "Apply the changes from the single sign-on provider's groups claim that wait for a user"},
		{Method: "GET", Path: "/single-sign-on", Right: roles.UserRead, Out: adminapi.SingleSignOn{},
			Handle:  core.Show(a.singleSignOn),
			Summary: "Accounts and sign-ins that the single sign-on provider cannot end, and people with two accounts"},
		{Method: "GET", Path: "/bot-tokens", Right: roles.UserRead, Summary: "Tokens with which programs use a room in the name of a user, by user",
			Out: []adminapi.BotToken{},
			Params: []core.Param{{Name: "filter", Doc: "words in the address of the user or the name of the room"},
				core.ResultSize, core.Skip}, Handle: a.botTokens},
	}
}

// account returns the user of a request's path.
func account(s *chat.State, r *http.Request) (event.Principal, error) {
	user, err := objects.Address(s, r.PathValue("user"))
	if _, ok := s.User(user); err == nil && !ok {
		return "", objects.NoUser(user)
	}
	return user, err
}

func (a *API) signIns(w http.ResponseWriter, r *http.Request) error {
	s, now := a.Pool.State(), a.Now()
	user, err := account(s, r)
	if err != nil {
		return err
	}
	out := []adminapi.SignIn{}
	add := func(x adminapi.SignIn, expires event.Time) {
		if expires != 0 {
			x.Expires = expires.String()
		}
		if expires == 0 || now < expires {
			out = append(out, x)
		}
	}
	for x := range s.SignIns(user) {
		room, roomID := core.ViewerOf(r).Reference(s, x.ForRoom)
		add(adminapi.SignIn{ID: string(x.SignIn), Door: x.Door, Scheme: x.Scheme, Address: x.Address, Client: x.Client,
			Endpoint: x.Endpoint, Node: x.Node,
			Since: x.Since.String(), Room: cmp.Or(room, string(roomID))}, x.Expires)
	}
	for t := range s.AdminTokens() {
		if !core.CallerOf(r).Roles.May(roles.AdminRead) {
			t.Description = ""
		}
		if t.Admin == user {
			add(adminapi.SignIn{ID: string(t.ID), Door: event.DoorAdmin, Client: t.Description,
				Since: t.Issued.String()}, t.Expires)
		}
	}
	slices.SortStableFunc(out, func(x, y adminapi.SignIn) int { return cmp.Compare(x.Since, y.Since) })
	return answer.JSON(w, http.StatusOK, out)
}

func (a *API) signOut(w http.ResponseWriter, r *http.Request) error {
	s, q := a.Pool.State(), r.URL.Query()
	user, err := account(s, r)
	if err != nil {
		return err
	}
	if len(q["id"]) > 1 {
		return a.signOutSeveral(w, r, user, q["id"])
	}
	id := objects.Lower(q.Get("id"))
	o, err := a.core.Origin(r, []byte(id))
	if err != nil {
		return err
	}
	ended := "all sign-ins, tokens and connections"
	if id != "" {
		ended = "sign-in " + id
	}
	return a.core.Submit(w, r, o, &chat.SignOut{User: user, ID: id}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, adminapi.SignedOut{User: user, Ended: ended, Offset: out.Offset})
	})
}

// signOutSeveral ends some sign-ins of a user. If one of the ids is wrong, it ends none.
func (a *API) signOutSeveral(w http.ResponseWriter, r *http.Request, user event.Principal, ids []string) error {
	for i := range ids {
		ids[i] = objects.Lower(ids[i])
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	listed := strings.Join(ids, ", ")
	origin, err := a.core.Origin(r, []byte(listed))
	if err != nil {
		return err
	}
	var requests []chat.Request
	for _, id := range ids {
		requests = append(requests,
			chat.Request{Origin: core.PartOrigin(origin, id), Command: &chat.SignOut{User: user, ID: id}})
	}
	if core.AsksWhatIf(r) {
		return a.core.Foresee(r.Context(), w, requests...)
	}
	scratch := a.Pool.Scratch()
	for _, request := range requests {
		if _, err := chat.Decide(scratch, request, chat.Env{At: a.Now(), NewID: a.NewID, Trial: true}); err != nil {
			return err
		}
	}
	var done adminapi.SignedOutAll
	if err := a.signOutEach(r.Context(), requests, &done); err != nil {
		return fmt.Errorf("only %d of the sign-ins were ended; list them to see which remain: %w", done.Users, err)
	}
	a.core.Confirmed(r.Context(), w, done.Offset)
	return answer.JSON(w, http.StatusOK,
		adminapi.SignedOut{User: user, Ended: "sign-ins " + listed, Offset: done.Offset})
}

// signOutsAtOnce is how many commands of signOutAll are in flight, so that they share commits.
const signOutsAtOnce = 64

// signOutAll signs out every account, even one without a listed sign-in, because that also ends its connections.
func (a *API) signOutAll(w http.ResponseWriter, r *http.Request) error {
	origin, err := a.core.Origin(r, nil)
	if err != nil {
		return err
	}
	var others, own []chat.Request
	for user := range a.Pool.State().Users() {
		request := chat.Request{Origin: core.PartOrigin(origin, string(user.URI)),
			Command: &chat.SignOut{User: user.URI}}
		if user.URI == origin.By {
			own = append(own, request)
		} else {
			others = append(others, request)
		}
	}
	if core.AsksWhatIf(r) {
		return a.core.Foresee(r.Context(), w, append(others, own...)...)
	}
	var done adminapi.SignedOutAll
	for _, requests := range [][]chat.Request{others, own} { // the caller's own sign-in must last until the end
		if err := a.signOutEach(r.Context(), requests, &done); err != nil {
			return fmt.Errorf("only %d accounts were signed out; run the command again: %w", done.Users, err)
		}
	}
	a.core.Confirmed(r.Context(), w, done.Offset)
	return answer.JSON(w, http.StatusOK, done)
}

// signOutEach submits SignOut commands, and counts them in done.
func (a *API) signOutEach(ctx context.Context, requests []chat.Request, done *adminapi.SignedOutAll) error {
	var counting panics.PlainMutex
	group, ctx := panics.NewGroup(ctx, signOutsAtOnce)
	for _, request := range requests {
		if ctx.Err() != nil {
			return cmp.Or(group.Wait(), ctx.Err())
		}
		group.Go(func() error {
			outcome, err := a.core.Persist(ctx, request)
			if errors.Is(err, chat.ErrNotFound) { // the account was removed meanwhile, with its sign-ins
				return nil
			}
			if err != nil {
				return err
			}
			counting.Lock()
			defer counting.Unlock()
			done.Users++
			done.Offset = max(done.Offset, outcome.Offset)
			return nil
		})
	}
	return group.Wait()
}

func (a *API) unbind(w http.ResponseWriter, r *http.Request) error {
	user, err := account(a.Pool.State(), r)
	if err != nil {
		return err
	}
	o, err := a.core.Origin(r, nil)
	if err != nil {
		return err
	}
	return a.core.Submit(w, r, o, &chat.UnbindAccount{User: user}, func(out chat.Outcome) error {
		return answer.JSON(w, http.StatusOK, adminapi.Unbound{User: user, Offset: out.Offset})
	})
}

// invitationAddress returns where a request wants a password link to be sent, or "".
func (a *API) invitationAddress(r *http.Request, user event.Principal) (string, error) {
	u, _ := a.Pool.State().User(user)
	switch wanted, _ := strconv.ParseBool(r.URL.Query().Get("mail")); {
	case !wanted:
		return "", nil
	case a.Mail == nil:
		return "", chat.Refuse(chat.CodeUnsupported, "this pool sends no mail to its users; configure mail.server")
	case u.Info.Email == "":
		return "", chat.Refuse(chat.CodeConflict,
			"%s has no mail address; set one with `parley user set --email`", user.Address())
	}
	if err := a.Mail.Check(); err != nil { // before a new link replaces the user's present one
		return "", chat.Refuse(chat.CodeConflict, "no mail was sent: %v; you can make a link without mail", err)
	}
	return u.Info.Email, nil
}

// passwordLink ignores the key of a request: the secret of an earlier answer cannot be shown again.
func (a *API) passwordLink(w http.ResponseWriter, r *http.Request) error {
	user, err := account(a.Pool.State(), r)
	if err != nil {
		return err
	}
	if a.PageURL == nil {
		return chat.Refuse(chat.CodeUnsupported, "this node serves no web client")
	}
	mailTo, err := a.invitationAddress(r, user)
	if err != nil {
		return err
	}
	u, _ := a.Pool.State().User(user)
	t := tickets.NewLink(user, cmp.Or(mailTo, u.Info.Email))
	cmd := t.Issue(a.Now())
	link := func() string { return t.Link(a.PageURL()) }
	o := a.core.OriginOf(core.CallerOf(r), a.NewID())
	o.Reason = strings.TrimSpace(r.URL.Query().Get(core.Reason.Name))
	err = a.core.Submit(w, r, o, cmd, func(out chat.Outcome) error {
		t.At = out.Offset
		made := adminapi.PasswordLink{User: user, Link: link(), Expires: cmd.Expires.String()}
		if mailTo != "" {
			to := a.core.MailRecipient(r, user, mailTo)
			to.Guest.Until = u.Info.GuestUntil
			if err := a.Mail.SendInvitation(r.Context(), to, made.Link); err != nil {
				return chat.Refuse(chat.CodeConflict, "the mail to %s was not sent: %v; correct the cause, or "+
					"make a link without mail", mailTo, err)
			}
			made.MailedTo = mailTo
		}
		return answer.JSON(w, http.StatusOK, made)
	})
	if f, ok := errors.AsType[*chat.Refusal](err); ok && f.Code == answer.CodeWaits { // nobody can show it later
		t.At = a.Pool.State().Offset()
		if mailTo != "" {
			f.Text += ". No mail is sent"
		}
		f.Text += ". Keep the link " + link() + " until then"
		return f.Because(chat.CausePasswordLink, link())
	}
	return err
}

func (a *API) botTokens(w http.ResponseWriter, r *http.Request) error {
	s, now, filter := a.Pool.State(), a.Now(), r.URL.Query().Get("filter")
	out := []adminapi.BotToken{}
	for x := range s.BotTokens() {
		room, roomID := core.ViewerOf(r).Reference(s, x.ForRoom)
		if !x.Expired(now) && objects.HasWords(filter, string(x.User)+"\n"+room) {
			out = append(out, adminapi.BotToken{User: x.User, ID: string(x.SignIn), Room: room, RoomID: roomID,
				Since: x.Since.String(), Address: x.Address, Client: x.Client,
				IssuedBy: issuers.OfBotToken(a.Log, s, &x)})
		}
	}
	from, to, err := core.PageOf(w, r, len(out))
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, out[from:to])
}
