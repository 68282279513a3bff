package usermail

import (
	"context"
	"time"

	"parley/internal/base/mailerr"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	maxAccountsOfMailbox = 20
	// refusalRenewedAfter keeps a dead mailbox from adding an event to the audit log for each mail.
	refusalRenewedAfter = 24 * time.Hour
)

// Accounts is the pool in which a Sender notes the mailboxes that the server refuses.
type Accounts struct {
	State func() *chat.State
	// Give submits a command in the name of the pool.
	Give func(context.Context, chat.Command) (chat.Outcome, error)
}

// noteOnAccounts notes a final refusal on the accounts with a mail address, or that it is over.
func (s *Sender) noteOnAccounts(ctx context.Context, to string, result error) {
	if s.Accounts == nil || result != nil && mailerr.ClassOf(result) != mailerr.Permanent {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, SendWithin)
	defer cancel()
	st := s.Accounts.State()
	for _, user := range st.Directory().UsersWithMail(to, maxAccountsOfMailbox) {
		note, known := &chatcmd.NoteMailbox{User: user, To: to}, st.MailRecord(user)
		isNews := known.Refusal != ""
		if result != nil {
			note.Refusal = result.Error()
			isNews = known.Refusal == "" || st.At()-known.RefusedAt > event.Time(refusalRenewedAfter)
		}
		if !isNews {
			continue
		}
		if _, err := s.Accounts.Give(ctx, note); err != nil {
			s.warn("the mail server's answer could not be noted on an account", "user", user, "error", err)
		}
	}
}
