package usermail

import (
	"context"
	"fmt"
	"time"

	"parley/internal/base/mailerr"
	"parley/internal/text/mailaddr"
)

const (
	// sendWithin limits the whole exchange with the mail server.
	sendWithin = 15 * time.Second
	// reportFor is how long health shows a failure after which nothing was tried.
	reportFor = 15 * time.Minute
	// reportFrom is the number of failures from which health shows a waiting mail.
	reportFrom = 2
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
	err := s.deliver(ctx, to, subject, paragraphs)
	if ctx.Err() == nil { // otherwise the caller has gone, which says nothing about the server
		s.record(to.Address, err)
	}
	return err
}

func (s *Sender) deliver(ctx context.Context, to Recipient, subject string, paragraphs []string) error {
	recipient, valid := mailaddr.ASCII(to.Address)
	if !valid {
		return mailerr.Permanent.Wrap(fmt.Errorf("%.100q is no mail address", to.Address))
	}
	ctx, cancel := context.WithTimeout(ctx, sendWithin)
	defer cancel()
	return s.Deliver(ctx, s.From, recipient, s.compose(Recipient{recipient, to.Language}, subject, paragraphs))
}

// record notes what an attempt shows about the server and the recipient.
func (s *Sender) record(to string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch class := mailerr.ClassOf(err); {
	case err == nil:
		s.accepted.Store(true)
		s.serverFailure, s.serverFailures = failure{}, 0
		if s.refusal.to == to {
			s.refusal = failure{}
		}
	case class == mailerr.Server || class == mailerr.Unconfirmed:
		s.serverFailure = failure{to: to, at: time.Now(), err: err}
	case class == mailerr.Permanent:
		s.refusal = failure{to: to, at: time.Now(), err: err}
		s.warn("a mail to a user was refused, and is not sent again", "to", to, "error", err)
	}
}

// problem returns the worst of the present failures.
func (s *Sender) problem() error {
	if objection := s.Check(); objection != nil {
		return objection
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.serverFailure.isRecent() {
		return s.serverFailure.err
	}
	for _, mail := range s.queue {
		if mail.err != nil && mail.failures >= reportFrom {
			return mail.err
		}
	}
	if s.refusal.isRecent() {
		return fmt.Errorf("a mail to %.100q was refused, and is not sent again: %w",
			s.refusal.to, s.refusal.err)
	}
	return nil
}

func (s *Sender) warn(message string, attributes ...any) {
	if s.Logger != nil {
		s.Logger.Warn(message, attributes...)
	}
}
