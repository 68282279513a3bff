package invite

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"parley/internal/base/mailerr"
	"parley/internal/base/panics"
	"parley/projections/chat"
	"parley/webfront/admin/internal/core"
)

// atOnce is how many invitations are under way. Mail services allow one sender only a few connections.
const atOnce = 3

// providerPath is the route of the web client that begins a single sign-on.
const providerPath = "/chat/v1/provider"

// send carries the invitations out. After a failure of the pool or the mail server it makes no further accounts.
func (q *request) send(r *http.Request) {
	working, stop := context.WithCancelCause(r.Context())
	defer stop(nil)
	var running panics.WaitGroup
	slots := make(chan struct{}, atOnce)
	for _, v := range q.invitations {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			if cause := context.Cause(working); cause != nil {
				v.fail(fmt.Errorf("not tried, after this failure: %w", cause))
			} else if err := q.sendOne(r, v, stop); err != nil {
				v.fail(err)
			}
		})
	}
	running.Wait()
}

// sendOne calls stop with a failure that the other invitations would meet too.
func (q *request) sendOne(r *http.Request, v *invitation, stop func(error)) error {
	ctx, to := r.Context(), q.server.MailRecipient(r, v.User, v.MailTo)
	link, err := q.commit(ctx, v)
	if errors.Is(err, chat.ErrUnavailable) {
		stop(err)
	}
	switch {
	case err != nil:
		return err
	case !q.byMail:
		v.Link = link
		return nil
	case v.ticket == nil:
		err = q.server.Mail.SendProviderInvitation(ctx, to, q.out.Provider, link)
	default:
		err = q.server.Mail.SendInvitation(ctx, to, link)
	}
	if err == nil {
		return nil
	}
	if class := mailerr.ClassOf(err); class == mailerr.Server || class == mailerr.Unconfirmed {
		stop(err)
	}
	return fmt.Errorf("the account exists, but the mail to %s failed: %w; invite this person again", v.MailTo, err)
}

// commit submits the commands of an invitation, and returns its link.
func (q *request) commit(ctx context.Context, v *invitation) (string, error) {
	var last chat.Outcome
	for i, command := range v.commands {
		origin := core.PartOrigin(q.origin, fmt.Sprint(v.User, " ", i))
		outcome, err := q.server.Persist(ctx, chat.Request{Origin: origin, Command: command})
		if err != nil {
			return "", err
		}
		last = outcome
	}
	if v.ticket == nil {
		return q.server.PageURL() + providerPath, nil
	}
	v.ticket.At = last.Offset
	return v.ticket.Link(q.server.PageURL()), nil
}
