package acme

import (
	"strings"
	"time"

	"golang.org/x/crypto/acme"
)

// state is what the nodes store and exchange.
type state struct {
	Account    []byte  `json:"account,omitempty"`    // its key, in the form SEC 1
	Generation int     `json:"generation,omitempty"` // tls.acme.generation, for which the account is
	Issued     issued  `json:"issued"`
	Attempt    attempt `json:"attempt"`
}

// issued is a certificate.
type issued struct {
	Settings string    `json:"settings"` // the authority, the names and the generation
	PEM      string    `json:"pem"`      // with chain and key
	Due      time.Time `json:"due"`      // when it is renewed
}

// attempt is the last order.
type attempt struct {
	Serial   int               `json:"serial"` // grows with each change
	Settings string            `json:"settings"`
	Answers  map[string]string `json:"answers,omitempty"` // to its challenges: by path for http-01, by name for tls-alpn-01
	Failures int               `json:"failures"`          // in a row; an order counts as one until it has succeeded
	Error    string            `json:"error,omitempty"`
	Next     time.Time         `json:"next"` // no order begins earlier
}

// due reports whether a node with these settings needs a new certificate. A restart causes no new order, and the
// CA is not asked whether to renew early (ARI).
func (s *state) due(settings string, now time.Time) bool {
	return s.Issued.Settings != settings || !now.Before(s.Issued.Due)
}

// mayOrder reports whether an order may begin. Other settings need not wait, because they may mend the cause.
func (s *state) mayOrder(settings string, now time.Time) bool {
	return s.due(settings, now) && (s.Attempt.Settings != settings || !now.Before(s.Attempt.Next))
}

// merge takes what is newer in the state of another node.
func (s *state) merge(other state, settings string) {
	if s.Account == nil && s.Generation == other.Generation {
		s.Account = other.Account
	}
	if other.Issued.Settings == settings && (s.Issued.Settings != settings || other.Issued.Due.After(s.Issued.Due)) {
		s.Issued = other.Issued
	}
	if other.Attempt.Serial > s.Attempt.Serial {
		s.Attempt = other.Attempt
	}
}

// begin notes an order, so that no other one begins while it runs, nor at once if its node dies.
func (s *state) begin(settings string, now time.Time) {
	a := &s.Attempt
	if a.Settings != settings {
		*a = attempt{Serial: a.Serial, Settings: settings}
	}
	a.Serial++
	a.Failures++
	a.Next = now.Add(max(orderWithin, pause(a.Failures)))
}

// end notes the result of an order.
func (s *state) end(got issued, err error, now time.Time) {
	a := &s.Attempt
	if err == nil {
		s.Issued, *a = got, attempt{Serial: a.Serial + 1}
		return
	}
	asked, _ := acme.RateLimit(err)
	a.Serial++
	a.Answers, a.Error, a.Next = nil, strings.Join(strings.Fields(err.Error()), " "), now.Add(max(asked, pause(a.Failures)))
}

// pause is the time after a failure: from 2 minutes to 4 hours. Let's Encrypt allows five failures for a name in an hour.
func pause(failures int) time.Duration {
	return min(time.Minute<<min(max(failures, 1), 8), 4*time.Hour)
}
