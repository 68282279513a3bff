package browser

import (
	"context"
	"errors"
	"net/http"
	"time"

	"parley/internal/front/answer"
	"parley/internal/front/people"
	"parley/internal/front/usermail"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/notify"
)

// Push configures Web Push.
type Push = notify.Config

// Mail configures the mails to users.
type Mail struct {
	*usermail.Sender
	MissedAfter time.Duration // for which a mention or a direct message stays unread before a mail; 0: none is sent
	Leads       func() bool   // whether this node is the leader
}

func newMailer(c *Config) *notify.Mailer {
	mail := c.Mail
	if mail == nil || mail.MissedAfter == 0 {
		return nil
	}
	return &notify.Mailer{After: mail.MissedAfter, State: c.Pool.State, Leads: mail.Leads, Sender: mail.Sender}
}

func (b *background) newInviter(c *Config) *notify.Inviter {
	inviter := &notify.Inviter{State: c.Pool.State, Leads: c.Mail.Leads, Sender: c.Mail.Sender,
		Now: func() event.Time { return b.newest.Load().auth.Now() },
		Give: func(ctx context.Context, command chat.Command) (chat.Outcome, error) {
			return b.commands.Give(ctx, chat.Origin{By: event.NodePrincipal(c.Node), Node: c.Node}.AsPool(), command)
		}}
	if c.Provider != nil {
		inviter.Provider = c.Provider.Name()
	}
	return inviter
}

func newReportMailer(c *Config) *notify.ReportMailer {
	mailer := &notify.ReportMailer{State: c.Pool.State, Reviews: c.Reviews, Sender: c.Mail.Sender}
	if c.Console != "" {
		mailer.Path = c.Console + "#/review"
	}
	return mailer
}

func (b *background) newPusher(c *Config) *notify.Pusher {
	if c.Push == nil {
		return nil
	}
	followers := func(room event.RoomID, reply uint64, offset event.Offset) ([]event.Principal, bool) {
		return b.newest.Load().followers(room, reply, offset)
	}
	return &notify.Pusher{Config: *c.Push, State: c.Pool.State, Logger: c.Logger, Followers: followers,
		Names: people.NameWordsOf(c.Pool),
		Now:   func() event.Time { return b.newest.Load().auth.Now() },
		Give: func(ctx context.Context, user event.Principal, cmd chat.Command) error {
			_, err := b.commands.Give(ctx, b.commands.Origin(user, ""), cmd)
			return err
		}}
}

// pushKey answers with the key for a subscription. It is empty if Web Push is off.
func (c *call) pushKey() (err error) {
	var public string
	if p := c.front.pusher; p != nil {
		if _, public, err = p.Key(); err != nil {
			return err
		}
	}
	return answer.JSON(c.w, http.StatusOK, map[string]string{"key": public})
}

// subscribe gives the request's sign-in a subscription, or with DELETE takes it away.
func (c *call) subscribe() error {
	var s *notify.Subscription
	if c.r.Method == http.MethodPut {
		if c.front.pusher == nil {
			return chat.Refuse(chat.CodeNotFound, "Web Push is off in this pool")
		}
		s = new(notify.Subscription)
		if err := answer.Read(c.r, s); err != nil {
			return err
		}
		if err := c.front.pusher.Check(s); err != nil {
			return err
		}
	}
	commands, err := c.front.pusher.Subscribe(c.front.cfg.Pool.State(), &c.in, s)
	if err != nil {
		return err
	}
	for _, cmd := range commands {
		// Another tab may have been faster.
		if _, err := c.do(cmd, event.CommandID{}); err != nil && !errors.Is(err, chat.ErrNotFound) && !errors.Is(err, chat.ErrConflict) {
			return err
		}
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}
