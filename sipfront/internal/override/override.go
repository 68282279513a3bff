// Package override lets the users of SIP clients, which have no button for it, send a text in spite of the warning of a
// content policy: they send it again as a new message.
package override

import (
	"crypto/sha256"
	"errors"
	"slices"
	"time"

	"parley/internal/base/panics"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat"
)

const (
	// readingTime must pass after a warning. What comes sooner was sent by the client, or before the warning was seen.
	readingTime = time.Second
	validFor    = 10 * time.Minute
	advice      = " (to send it anyway, send the same text again)"

	maxWarnings = 10_000 // of a node
	maxRequests = 16     // that one warning remembers
)

// Submitter submits requests, and remembers the warnings that they get. A forgotten warning is given again.
// It does not wrap the whole pool, because that would hide the pool's optional interfaces.
type Submitter struct {
	submit func(chat.Request, func(chat.Outcome, error))
	now    func() time.Time

	mu       panics.Mutex
	warnings map[attempt]warning
	latest   time.Time // of the newest warning
}

// attempt is a text of one sign-in. A client that has connected again may have missed the warning.
type attempt struct {
	user     event.Principal
	endpoint event.Endpoint
	signIn   event.Offset
	command  [sha256.Size]byte
}

type warning struct {
	at       time.Time
	requests []event.CommandID // that were refused; a retry has the same id
}

// hurried is a warning that follows the same warning within readingTime.
type hurried struct{ *chat.Refusal }

// Unwrap returns the refusal.
func (h hurried) Unwrap() error { return h.Refusal }

// New wraps the Submit of a pool.
func New(submit func(chat.Request, func(chat.Outcome, error)), now func() time.Time) *Submitter {
	return &Submitter{submit: submit, now: now, warnings: map[attempt]warning{}}
}

// Submit is like that of the pool. A request that repeats the text of a warning overrides the warning.
func (s *Submitter) Submit(r chat.Request, done func(chat.Outcome, error)) {
	if r.ID.IsZero() { // nothing would tell a retry from a new message
		s.submit(r, done)
		return
	}
	if s.overrides(&r) {
		r.Screening = chat.ScreenOverridden
	}
	s.submit(r, func(out chat.Outcome, err error) {
		if refusal, ok := errors.AsType[*chat.Refusal](err); ok && refusal.Cause == chat.CauseContentWarning {
			err = s.warn(&r, *refusal)
		} else if err == nil && r.Screening == chat.ScreenOverridden {
			s.forget(&r)
		}
		done(out, err)
	})
}

func attemptOf(r *chat.Request) attempt {
	return attempt{r.By, r.Endpoint, r.Proven, sha256.Sum256(wire.Marshal(r.Command))}
}

func (s *Submitter) overrides(r *chat.Request) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.now().Sub(s.latest) > validFor { // so that an abandoned warning does not make the node hash every request
		clear(s.warnings)
	}
	if len(s.warnings) == 0 {
		return false
	}
	last, warned := s.warnings[attemptOf(r)]
	age := s.now().Sub(last.at)
	return warned && age >= readingTime && age <= validFor && !slices.Contains(last.requests, r.ID)
}

// warn remembers a warning, and returns it with the advice for the user.
func (s *Submitter) warn(r *chat.Request, refusal chat.Refusal) error {
	key, now := attemptOf(r), s.now()
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.warnings) >= maxWarnings {
		clear(s.warnings)
	}
	last := s.warnings[key]
	earlier := last.requests[max(0, len(last.requests)-maxRequests+1):]
	s.warnings[key] = warning{at: now, requests: append(earlier, r.ID)}
	s.latest = now
	refusal.Text += advice
	if now.Sub(last.at) < readingTime {
		return hurried{&refusal}
	}
	return &refusal
}

func (s *Submitter) forget(r *chat.Request) {
	key := attemptOf(r)
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.warnings, key)
}

// Explanation returns the line that tells a user of a warning or a block. byPolicy is false for other errors. The line
// is empty for a warning that the user has just got, so that a program which answers every line causes no loop.
func Explanation(err error) (line string, byPolicy bool) {
	refusal, ok := errors.AsType[*chat.Refusal](err)
	if !ok || refusal.Cause != chat.CauseContentWarning && refusal.Cause != chat.CauseContentBlocked {
		return "", false
	}
	if errors.As(err, new(hurried)) {
		return "", true
	}
	return "Not delivered: " + refusal.Text, true
}
