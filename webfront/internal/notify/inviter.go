package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/base/mailerr"
	"parley/internal/front/access/logins"
	"parley/internal/front/usermail"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/webfront/internal/tickets"
)

// linkRenewedAfter keeps a mail that has failed for long from arriving with a link that is nearly over.
const linkRenewedAfter = time.Hour

// Inviter puts the invitations that the audit log says are owed into the leader's mail queue. It keeps nothing of its
// own, so a new leader goes on. Set the fields before its first use.
type Inviter struct {
	State    func() *chat.State
	Now      func() event.Time
	Leads    func() bool
	Sender   *usermail.Sender
	Provider string // the name of the single sign-on provider; empty: there is none
	// Give submits a command in the name of the pool, and waits until State has its events.
	Give func(context.Context, chat.Command) (chat.Outcome, error)
}

// Job returns the job that makes the rounds.
func (v *Inviter) Job() jobs.Job {
	return jobs.Job{Name: "invitations", Does: "queues the mails of invitations", Every: time.Second,
		LeaderOnly: true, Outside: true, Run: v.Round}
}

// Round queues the invitations that are owed, oldest first, and withdraws those that must not be sent any more.
func (v *Inviter) Round(ctx context.Context) error {
	st, now := v.State(), v.Now()
	all := slices.SortedFunc(st.OwedInvitations(), func(a, b chat.OwedInvitation) int {
		return cmp.Compare(a.Offset, b.Offset)
	})
	if len(all) == 0 {
		return nil
	}
	if v.Sender.PageURL() == "" {
		return errors.New("invitations wait, because the leader has no address for their links; set public_url")
	}
	queued, accepts := v.Sender.Keys(), true
	for _, owed := range all {
		key := fmt.Sprint("invitation ", owed.User, " ", owed.Offset)
		switch obstacle := v.obstacle(st, &owed, now); {
		case obstacle != "":
			if err := v.settle(ctx, &owed, obstacle); err != nil {
				return err
			}
		case accepts && !queued[key] && !st.InvitationUnderWay(&owed, now):
			mail := &invitationMail{inviter: v, owed: owed}
			// A queue that is full or stopped gets the rest in a later round. The job "mail" shows why it is stopped.
			accepts = v.Sender.Enqueue(
				usermail.Mail{Key: key, Bulk: true, KeepFor: tickets.LinkLife, Send: mail.send}) == nil
		}
	}
	return nil
}

// obstacle is State.InvitationObstacle with what only a front end knows.
func (v *Inviter) obstacle(st *chat.State, owed *chat.OwedInvitation, now event.Time) event.InvitationOutcome {
	switch obstacle := st.InvitationObstacle(owed, now); {
	case obstacle != "":
		return obstacle
	case owed.Provider && v.Provider == "":
		return event.InvitationSignInChanged
	case !owed.Provider && logins.Keeps(st, owed.User):
		return event.InvitationReplaced
	}
	return ""
}

func (v *Inviter) settle(ctx context.Context, owed *chat.OwedInvitation, outcome event.InvitationOutcome) error {
	_, err := v.Give(ctx, &chatcmd.SettleInvitation{User: owed.User, Owed: owed.Offset, Outcome: outcome})
	if err != nil && !errors.Is(err, chat.ErrNotFound) {
		return fmt.Errorf("record the end of the invitation of %s: %w", owed.User.Address(), err)
	}
	return nil
}

// invitationMail is an owed invitation in the queue. If it leaves the queue unsettled, a later round adds it again.
type invitationMail struct {
	inviter *Inviter
	owed    chat.OwedInvitation

	ticket         *tickets.Ticket // nil until the link is issued
	mayHaveArrived bool
	outcome        event.InvitationOutcome // set once only its record is missing
}

// send is usermail.Mail.Send.
func (m *invitationMail) send(ctx context.Context) error {
	if m.outcome == "" {
		if err := m.attempt(ctx); err != nil || m.outcome == "" {
			return err
		}
	}
	if err := m.inviter.settle(ctx, &m.owed, m.outcome); err != nil {
		return mailerr.Temporary.Wrap(err)
	}
	return nil
}

// attempt sends the mail if that is still this node's task, and sets the outcome if the server's answer is final.
func (m *invitationMail) attempt(ctx context.Context) error {
	v, user := m.inviter, m.owed.User
	st := v.State()
	present, _ := st.OwedInvitation(user)
	canSend := v.Leads() && v.Sender.Check() == nil // otherwise the job reports why the invitation waits
	if present != m.owed || !canSend || v.obstacle(st, &m.owed, v.Now()) != "" {
		return nil
	}
	to := usermail.To(m.owed.To, st.Preferences(user), usermail.Language(m.owed.Language))
	to.Guest = guestOf(st, &m.owed)
	var err error
	if m.owed.Provider {
		err = v.Sender.SendProviderInvitation(ctx, to, v.Provider, tickets.ProviderLink(v.Sender.PageURL()))
	} else {
		switch err := m.renewLink(ctx, st); {
		case errors.Is(err, chat.ErrConflict), errors.Is(err, chat.ErrNotFound): // the next round sees why
			return nil
		case err != nil:
			return mailerr.Temporary.Wrap(fmt.Errorf("issue the link of an invitation: %w", err))
		}
		err = v.Sender.SendInvitation(ctx, to, m.ticket.Link(v.Sender.PageURL()))
	}
	switch class := mailerr.ClassOf(err); {
	case err == nil, class == mailerr.Unconfirmed && m.mayHaveArrived: // the user gets at most two copies
		m.outcome = event.InvitationSent
	case class == mailerr.Permanent:
		m.outcome = event.InvitationRefused
	default:
		m.mayHaveArrived = m.mayHaveArrived || class == mailerr.Unconfirmed
		return err
	}
	return nil
}

// guestOf returns what an invitation tells a guest. It names the inviter only if the guest may know of that person.
func guestOf(st *chat.State, owed *chat.OwedInvitation) (guest usermail.Guest) {
	if !st.IsGuest(owed.User) {
		return guest
	}
	account, _ := st.User(owed.User)
	guest.Until, guest.HasPassword = account.Info.GuestUntil, !directory.NoSecret(&account.Secret)
	for room := range st.RoomsOfGuest(owed.User) {
		if room.Info.Direct == 0 {
			guest.Rooms = append(guest.Rooms, room.Info.Name)
		}
	}
	slices.Sort(guest.Rooms)
	by, _ := st.Author(owed.By, owed.At)
	if inviter, exists := st.User(by); exists && st.KnownToGuest(owed.User)(by) {
		guest.Inviter = inviter.Info.DisplayName
	}
	return guest
}

// renewLink issues a link, unless that of an earlier attempt is still good.
func (m *invitationMail) renewLink(ctx context.Context, st *chat.State) error {
	v := m.inviter
	if m.ticket != nil {
		link, works := st.SignIn(m.owed.User, m.ticket.ID())
		if works && v.Now()-link.Since < event.Time(linkRenewedAfter) {
			return nil
		}
	}
	ticket := tickets.NewLink(m.owed.User, m.owed.To)
	link := chatcmd.PasswordLink(*ticket.Issue(v.Now()))
	issued, err := v.Give(ctx, &chatcmd.IssueInvitationLink{Link: link, Owed: m.owed.Offset})
	if err != nil {
		return err
	}
	ticket.At = issued.Offset
	m.ticket = &ticket
	return nil
}
