package usermail

import (
	"context"
	"time"

	"parley/internal/base/mailerr"
)

// reconnectEvery is how often a node that cannot connect to the server tries again without a mail.
const reconnectEvery = 30 * time.Second

// Delivery hands one mail to the server. Its errors have a mailerr.Class.
type Delivery func(ctx context.Context, from, to string, message []byte) error

// transmit makes one attempt: through another node if this one cannot connect. own is the result of this node's own
// connection, if it has tried one.
func (s *Sender) transmit(ctx context.Context, to string, message []byte) (own, err error) {
	through := func(deliver Delivery) error {
		ctx, cancel := context.WithTimeout(ctx, SendWithin)
		defer cancel()
		return deliver(ctx, s.From, to, message)
	}
	isCutOff := s.connectionProblem() != nil
	if isCutOff {
		if detour := s.findDetour(ctx); detour != nil {
			return nil, through(detour)
		}
	}
	own = through(s.Deliver)
	if !isCutOff && mailerr.IsNoConnection(own) { // so the server has not got the mail
		if detour := s.findDetour(ctx); detour != nil {
			return own, through(detour)
		}
	}
	return own, own
}

func (s *Sender) findDetour(ctx context.Context) Delivery {
	if s.Detour == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, SendWithin)
	defer cancel()
	return s.Detour(ctx)
}

// connectionProblem returns why this node cannot connect to the server, or nil.
func (s *Sender) connectionProblem() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.noConnection.err
}

// noteNoConnection notes an error if it says that this node cannot connect.
func (s *Sender) noteNoConnection(err error) {
	if s.Probe == nil || !mailerr.IsNoConnection(err) { // only a probe ends the problem
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.noConnection = failure{at: time.Now(), err: err}
}

// reconnectWhenDue ends the warnings and pauses of a node that can connect again.
func (s *Sender) reconnectWhenDue(ctx context.Context) {
	s.mu.Lock()
	last := s.noConnection
	s.mu.Unlock()
	if last.err == nil || time.Since(last.at) < reconnectEvery {
		return
	}
	if err := s.probe(ctx); mailerr.IsNoConnection(err) { // probe has noted it
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.noConnection, s.mailWasCutOff = failure{}, false
	if mailerr.IsNoConnection(s.serverFailure.err) {
		s.serverFailure, s.serverFailures = failure{}, 0
	}
	for _, mail := range s.queue {
		if mailerr.IsNoConnection(mail.err) {
			mail.next, mail.err = time.Time{}, nil
		}
	}
	select {
	case s.reconnected <- struct{}{}:
	default:
	}
}
