package invite

import (
	"context"
	"errors"
	"fmt"

	"parley/internal/base/mailerr"
	"parley/internal/base/panics"
	"parley/internal/front/usermail"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
	"parley/webfront/internal/tickets"
)

// atOnce is for how many people commands are under way.
const atOnce = 4

// commitAll submits the commands of all invitations. After a failure of the pool it makes no further accounts.
func (q *request) commitAll(ctx context.Context) {
	working, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var running panics.WaitGroup
	slots := make(chan struct{}, atOnce)
	for _, v := range q.invitations {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			if cause := context.Cause(working); cause != nil {
				v.fail(fmt.Errorf("not tried, after this failure: %w", cause))
			} else if err := q.commit(ctx, v); err != nil {
				v.fail(err)
				if errors.Is(err, chat.ErrUnavailable) {
					stop(err)
				}
			}
		})
	}
	running.Wait()
}

// commit submits the commands of an invitation, and passes on its link unless the leader will make one.
func (q *request) commit(ctx context.Context, v *invitation) error {
	for i, command := range v.commands {
		origin := core.PartOrigin(q.origin, fmt.Sprint(v.User, " ", i))
		outcome, err := q.server.Persist(ctx, chat.Request{Origin: origin, Command: command})
		if err != nil {
			return err
		}
		v.committed = outcome.Offset
	}
	if v.isOwed {
		return nil
	}
	link := tickets.ProviderLink(q.server.PageURL())
	if v.ticket != nil {
		v.ticket.At = v.committed
		link = v.ticket.Link(q.server.PageURL())
	}
	if !q.byMail {
		v.Link = link
		return nil
	}
	if err := q.server.Mail.Enqueue(q.mailWithLink(v, link)); err != nil {
		return fmt.Errorf("the account exists, but its mail was not queued: %w; invite this person again", err)
	}
	return nil
}

// mailWithLink returns the mail of an invitation that the audit log does not have. It outlives the request.
func (q *request) mailWithLink(v *invitation, link string) usermail.Mail {
	server, user, mailbox, language, provider := q.server, v.User, v.MailTo, q.language, q.out.Provider
	send := func(ctx context.Context) (err error) {
		st := server.Pool.State()
		to := usermail.To(mailbox, st.Preferences(user), language)
		switch {
		case st.Offset() >= v.committed && !v.linkWorks(st):
			v.ownMail.Store(&mailEnd{outcome: event.InvitationReplaced})
			return nil
		case v.toProvider:
			err = server.Mail.SendProviderInvitation(ctx, to, provider, link)
		default:
			err = server.Mail.SendInvitation(ctx, to, link)
		}
		if err == nil {
			v.ownMail.Store(&mailEnd{outcome: event.InvitationSent})
		} else if mailerr.ClassOf(err) == mailerr.Permanent {
			v.ownMail.Store(&mailEnd{outcome: event.InvitationRefused, refusal: err.Error()})
		}
		return err
	}
	return usermail.Mail{Bulk: true, KeepFor: ownMailKeptFor, Send: send}
}

// ownMailKeptFor is a small part of the life of the mail's link.
const ownMailKeptFor = tickets.LinkLife / 7

func (v *invitation) linkWorks(st *chat.State) bool {
	if v.ticket == nil {
		return st.Enabled(v.User)
	}
	_, works := st.SignIn(v.User, v.ticket.ID())
	return works
}
