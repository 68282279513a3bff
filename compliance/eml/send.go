package eml

import (
	"context"
	"errors"
	"fmt"
	"net/textproto"
	"regexp"
	"slices"
	"strings"

	"parley/compliance"
	"parley/internal/base/mailerr"
)

// Send sends one complete message through a mail server, apart from any feed.
func Send(ctx context.Context, server compliance.MailServer, from, to string, data []byte) error {
	c, err := connectAlone(ctx, server)
	if err != nil {
		return err
	}
	defer c.quit()
	err = c.message(ctx, from, []string{to}, &message{data: data})
	switch {
	case err == nil:
		return nil
	case errors.As(err, new(afterData)) && !errors.As(err, new(*textproto.Error)):
		err = fmt.Errorf("the mail server %s has not confirmed a mail: %w", server.Address, err)
		return mailerr.Unconfirmed.Wrap(err)
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return fmt.Errorf("the mail server %s does not answer in time: %w", server.Address, err)
	case postponesMailbox(err):
		err = mailerr.OfMailbox(err)
	}
	return classOf(err, to).Wrap(fmt.Errorf("mail server %s: %w", server.Address, markPostponed(err)))
}

// markPostponed marks an error that is a temporary answer of the server.
func markPostponed(err error) error {
	if answer, ok := errors.AsType[*textproto.Error](err); ok && answer.Code/100 == 4 {
		return mailerr.Postponed(err)
	}
	return err
}

// Probe connects and signs in to a mail server as Send does, and sends no mail.
func Probe(ctx context.Context, server compliance.MailServer) error {
	c, err := connectAlone(ctx, server)
	if err == nil {
		c.quit()
	}
	return err
}

// connectAlone connects and signs in, apart from any feed. Its errors have the class mailerr.Server.
func connectAlone(ctx context.Context, server compliance.MailServer) (*connection, error) {
	c, err := NewSMTP(SMTPConfig{Server: server}).connect(ctx)
	if err == nil {
		return c, nil
	}
	if !errors.As(err, new(*textproto.Error)) {
		err = mailerr.NoConnection(err)
	}
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return nil, fmt.Errorf("the mail server %s does not answer in time: %w", server.Address, err)
	}
	return nil, fmt.Errorf("mail server %s: %w", server.Address, markPostponed(err))
}

// atRecipient is an error of the command RCPT.
type atRecipient struct{ error }

func (e atRecipient) Unwrap() error { return e.error }

// classOf is causeOf for mails that go to different people. All mails of a feed have the same recipients, so there a
// refused recipient concerns all mail.
func classOf(err error, to string) mailerr.Class {
	ofRecipient := errors.As(err, new(atRecipient))
	switch cause := causeOf(err); {
	case !ofRecipient && !errors.As(err, new(afterData)): // the server knows nothing of this mail yet
		return mailerr.Server
	case cause == notNow:
		return mailerr.Temporary
	case cause == perhaps || ofRecipient && refusesMailbox(err, to):
		return mailerr.Permanent
	case ofRecipient && mayConcernOneRecipient(err):
		return mailerr.Temporary
	}
	return mailerr.Server
}

// mayConcernOneRecipient reports whether other mails may succeed after an answer to RCPT. A server that refuses to
// relay to guests, for example, still accepts mail for the staff.
func mayConcernOneRecipient(err error) bool {
	const needsSignInOrTLS = 530
	answer, ok := errors.AsType[*textproto.Error](err)
	return ok && answer.Code/100 == 5 && answer.Code != needsSignInOrTLS &&
		!strings.Contains(strings.ToLower(answer.Msg), "sender")
}

var (
	// mailboxStatuses are about the recipient's address or mailbox (RFC 3463 section 3). Exchange Online answers 5.4.1
	// for an unknown address.
	mailboxStatuses = []string{"1.1", "1.2", "1.3", "1.4", "1.6", "1.10", "2.1", "2.2", "4.1"}
	// mailboxCodes can be about the recipient (RFC 5321 section 4.2.3).
	mailboxCodes = []int{501, 550, 551, 552, 553}
	// ofRecipientWords are the words of ofAllMail that do not concern other recipients.
	ofRecipientWords = regexp.MustCompile(`(?i)recipient|mailbox|account`)
)

// refusesMailbox reports whether an answer to RCPT refuses only that recipient, and for good. Many servers also wait
// until RCPT before they refuse the client or the sender.
func refusesMailbox(err error, to string) bool {
	answer, ok := errors.AsType[*textproto.Error](err)
	if !ok {
		return false
	}
	if m := status.FindStringSubmatch(answer.Msg); m != nil && m[1] != "0.0" && m[1] != "1.0" {
		return slices.Contains(mailboxStatuses, m[1])
	}
	rest := ofRecipientWords.ReplaceAllString(strings.ReplaceAll(answer.Msg, to, ""), "")
	return slices.Contains(mailboxCodes, answer.Code) && !ofAllMail.MatchString(rest)
}

// ofMailboxForNow matches the temporary statuses about the recipient's address or mailbox, except 4.1.7 and 4.1.8,
// which are about the sender.
var ofMailboxForNow = regexp.MustCompile(`^4\.(1\.[1-6]|2\.\d+)\b`)

// postponesMailbox reports whether the server refuses a recipient for now because of the mailbox, as if that is full.
func postponesMailbox(err error) bool {
	answer, ok := errors.AsType[*textproto.Error](err)
	return ok && causeOf(err) == notNow && errors.As(err, new(atRecipient)) && ofMailboxForNow.MatchString(answer.Msg)
}
