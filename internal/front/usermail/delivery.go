package usermail

import (
	"context"
	"fmt"
	"slices"
	"time"

	"parley/internal/base/mailerr"
	"parley/internal/text/mailaddr"
)

const (
	// SendWithin limits the whole exchange with the mail server.
	SendWithin = 15 * time.Second
	// reportFor is how long health shows a failure after which nothing was tried.
	reportFor = 15 * time.Minute
	// reportFrom is the number of failures from which health shows a waiting mail.
	reportFrom = 2
	// manyRefusals is the number of recipients in a row from which the server seems to refuse all mail.
	manyRefusals = 5
	// rateLimitLasts is how long after an accepted mail a server that postpones mails seems only to limit their rate.
	rateLimitLasts = 5 * time.Minute
)

// failure is a failed attempt. The zero value is none.
type failure struct {
	to  string
	at  time.Time
	err error
}

func (f failure) isRecent() bool { return f.err != nil && time.Since(f.at) < reportFor }

// Check returns why no mail may be sent at present.
func (s *Sender) Check() error {
	if s.Objection == nil {
		return nil
	}
	return s.Objection()
}

// send makes one attempt. Every mail to a user passes here, except that of SendReportsWait.
func (s *Sender) send(ctx context.Context, to Recipient, subject string, paragraphs ...string) error {
	if err := s.Check(); err != nil {
		return mailerr.Permanent.Wrap(err)
	}
	own, err := s.deliver(ctx, to, subject, paragraphs)
	if ctx.Err() == nil { // otherwise the caller has gone, which says nothing about the server
		s.noteNoConnection(own)
		s.record(to.Address, err)
		s.noteOnAccounts(ctx, to.Address, err)
	}
	return err
}

// deliver returns the results of transmit.
func (s *Sender) deliver(ctx context.Context, to Recipient, subject string, paragraphs []string) (own, err error) {
	recipient, valid := mailaddr.ASCII(to.Address)
	if !valid {
		return nil, mailerr.Permanent.Wrap(fmt.Errorf("%.100q is no mail address", to.Address))
	}
	to.Address = recipient
	return s.transmit(ctx, recipient, s.compose(to, subject, paragraphs))
}

// record notes what an attempt shows about the server and the recipient.
func (s *Sender) record(to string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.mailWasCutOff = s.noConnection.err != nil
	if postponesAnyMail(err) {
		s.postponement = failure{to: to, at: time.Now(), err: err}
		s.postponements++
	}
	switch class := mailerr.ClassOf(err); {
	case err == nil:
		s.acceptedAt, s.postponement, s.postponements = time.Now(), failure{}, 0
		s.accepted.Store(true)
		s.serverFailure, s.serverFailures, s.refused = failure{}, 0, nil
	case s.isRateLimit(err):
	case class == mailerr.Server || class == mailerr.Unconfirmed:
		s.serverFailure = failure{to: to, at: time.Now(), err: err}
	case class == mailerr.Permanent:
		s.refusal = failure{to: to, at: time.Now(), err: err}
		s.warn("a mail to a user was refused, and is not sent again", "to", to, "error", err)
		if len(s.refused) < manyRefusals && !slices.Contains(s.refused, to) {
			s.refused = append(s.refused, to)
		}
	case mailerr.IsOfMailbox(err):
		s.refusal = failure{to: to, at: time.Now(), err: err}
	}
}

func postponesAnyMail(err error) bool { return mailerr.IsPostponed(err) && !mailerr.IsOfMailbox(err) }

// isRateLimit reports whether an error is no fault: the server works, and wants fewer mails. s.mu must be held.
func (s *Sender) isRateLimit(err error) bool {
	return postponesAnyMail(err) && time.Since(s.acceptedAt) < rateLimitLasts
}

// Delay returns the last answer or failure of the server that keeps this node's mails waiting, or nil.
func (s *Sender) Delay() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.postponement.at.After(s.serverFailure.at) {
		return s.postponement.err
	}
	return s.serverFailure.err
}

// lastRefusal implements jobs.Job.Remark.
func (s *Sender) lastRefusal() (time.Time, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.postponement.at.After(s.refusal.at) {
		return s.postponement.at, fmt.Errorf("mails wait: %w", s.postponement.err)
	}
	if s.refusal.err == nil {
		return time.Time{}, nil
	}
	return s.refusal.at, fmt.Errorf("a mail to %.100q was refused: %w", s.refusal.to, s.refusal.err)
}

// problem returns the worst of the present failures. One dead or full mailbox is none.
func (s *Sender) problem() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.serverFailure.isRecent() {
		return s.serverFailure.err
	}
	if s.mailWasCutOff {
		return fmt.Errorf("this node cannot connect, and sends through another node if one can: %w", s.noConnection.err)
	}
	for _, mail := range s.queue {
		if mail.err != nil && mail.failures >= reportFrom && !mailerr.IsOfMailbox(mail.err) &&
			!s.isRateLimit(mail.err) {
			return mail.err
		}
	}
	if len(s.refused) >= manyRefusals && s.refusal.isRecent() {
		return fmt.Errorf("the mail server has refused the mails to the last %d recipients, such as %.100q: %w",
			manyRefusals, s.refusal.to, s.refusal.err)
	}
	return nil
}

func (s *Sender) warn(message string, attributes ...any) {
	if s.Logger != nil {
		s.Logger.Warn(message, attributes...)
	}
}
