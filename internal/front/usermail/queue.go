package usermail

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"parley/internal/base/jobs"
	"parley/internal/base/mailerr"
)

const (
	// Each priority has a limit of its own. Visitors can cause urgent mails.
	maxUrgent = 256
	maxOthers = 10_000

	// A mail that has failed waits, and all mails wait after a failure of the server. The pauses double.
	firstMailPause   = 15 * time.Second
	lastMailPause    = 15 * time.Minute
	firstServerPause = time.Second
	lastServerPause  = 5 * time.Minute
	// All mails also wait after the server has postponed one. Most rate limits are for a minute.
	lastPostponedPause = 30 * time.Second

	maxRunTime = time.Minute // a long queue must not look like a job that hangs
)

var (
	// ErrFull refuses a mail, because too many are waiting.
	ErrFull = errors.New("too many mails are waiting")
	// ErrQueued refuses a mail, because another one with the same key is waiting.
	ErrQueued = errors.New("such a mail is already waiting")
	// ErrNotYet is a result of Mail.Send that postpones the mail, and is no failure.
	ErrNotYet = errors.New("the recipient wants no mail at the moment")
)

// Mail is a mail that waits in the queue.
type Mail struct {
	Key     string        // optional; only one mail with this key can wait
	Urgent  bool          // somebody waits for it, so it goes first, and is tried once even if the server has failed
	Bulk    bool          // it may be one of thousands, so it goes last
	KeepFor time.Duration // afterwards it is dropped
	// Send makes one attempt with a method of the Sender. The mail may have waited for hours, so Send first checks that
	// the mail is still wanted, and otherwise returns nil.
	Send func(context.Context) error
}

// priority is higher for a mail that goes earlier.
func (m *Mail) priority() int {
	switch {
	case m.Urgent:
		return 2
	case m.Bulk:
		return 0
	}
	return 1
}

// queued is a Mail with its attempts.
type queued struct {
	Mail
	expires  time.Time
	next     time.Time // of the next attempt
	failures int
	err      error // of the last attempt

	mayHaveArrived bool
}

// Enqueue adds a mail to the queue, which is in memory. It never waits.
func (s *Sender) Enqueue(mail Mail) error {
	if err := s.Check(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	samePriority := 0
	for _, other := range s.queue {
		if mail.Key != "" && other.Key == mail.Key {
			return ErrQueued
		}
		if other.priority() == mail.priority() {
			samePriority++
		}
	}
	if samePriority >= maxOthers || mail.Urgent && samePriority >= maxUrgent {
		return ErrFull
	}
	s.queue = append(s.queue, &queued{Mail: mail, expires: time.Now().Add(mail.KeepFor)})
	return nil
}

// Keys returns the keys of the mails in the queue.
func (s *Sender) Keys() map[string]bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	keys := make(map[string]bool, len(s.queue))
	for _, mail := range s.queue {
		keys[mail.Key] = true
	}
	return keys
}

// Job returns the job that sends the queued mails, one after the other.
func (s *Sender) Job() jobs.Job {
	return jobs.Job{Name: "mail", Does: "sends mail to users", Every: time.Second, Outside: true,
		Run: s.sendDue, Problem: s.problem, Objection: s.Objection, Remark: s.lastRefusal}
}

func (s *Sender) sendDue(ctx context.Context) error {
	s.reconnectWhenDue(ctx)
	for began := time.Now(); ctx.Err() == nil && time.Since(began) < maxRunTime; {
		mail := s.nextDue(time.Now())
		if mail == nil {
			break
		}
		err := mail.Send(ctx)
		if ctx.Err() == nil {
			s.settle(mail, err)
		}
	}
	if s.accepted.Swap(false) {
		return nil
	}
	return jobs.ErrNotDue // problem reports the failures, because the job must not back off for one recipient
}

// nextDue drops the mails that have expired, and returns the mail to try now, or nil.
func (s *Sender) nextDue(now time.Time) (best *queued) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before := len(s.queue)
	s.queue = slices.DeleteFunc(s.queue, func(mail *queued) bool { return now.After(mail.expires) })
	if dropped := before - len(s.queue); dropped > 0 {
		s.warn("mails to users have waited too long, and are dropped", "mails", dropped)
	}
	serverRests := s.serverFailures > 0 &&
		now.Sub(s.serverFailure.at) < doubled(firstServerPause, s.serverFailures, lastServerPause) ||
		s.postponements > 0 &&
			now.Sub(s.postponement.at) < doubled(firstServerPause, s.postponements, lastPostponedPause)
	for _, mail := range s.queue {
		waits := now.Before(mail.next) || serverRests && (!mail.Urgent || mail.failures > 0)
		if !waits && (best == nil || mail.goesBefore(best)) {
			best = mail
		}
	}
	return best
}

// goesBefore puts a mail that has failed behind the others, because it may be the cause of the server's failure.
func (q *queued) goesBefore(other *queued) bool {
	if q.failures == other.failures {
		return q.priority() > other.priority()
	}
	if q.Bulk != other.Bulk { // a long list must not starve a mail that has failed once; that mail pauses by itself
		return other.Bulk
	}
	return q.failures < other.failures
}

// settle removes a mail from the queue after an attempt, or plans the next attempt.
func (s *Sender) settle(mail *queued, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	class := mailerr.ClassOf(err)
	switch {
	case errors.Is(err, ErrNotYet):
		mail.next, mail.err = time.Now().Add(lastMailPause), nil
		return
	case class == mailerr.Unconfirmed && !mail.mayHaveArrived: // the user gets at most two copies
		mail.mayHaveArrived = true
	case err == nil || class == mailerr.Permanent || class == mailerr.Unconfirmed:
		s.queue = slices.DeleteFunc(s.queue, func(other *queued) bool { return other == mail })
		return
	case class == mailerr.Server && s.isRateLimit(err) && mail.Bulk: // it keeps its place, and so the list its order
		return
	case s.isRateLimit(err):
	case class == mailerr.Server && mail.failures == 0:
		s.serverFailures++
	case class == mailerr.Server: // one mail that fails again and again proves nothing about the others
		s.serverFailures = cmp.Or(s.serverFailures, 1)
	}
	if mail.failures == 0 {
		s.warn("a mail to a user could not be sent; the node tries again", "error", err)
	}
	mail.failures++
	longestPause := lastMailPause
	if s.isRateLimit(err) { // the end of a long list must not wait while the server is idle
		longestPause = time.Minute
	}
	mail.next = time.Now().Add(doubled(firstMailPause, mail.failures, longestPause))
	mail.err = fmt.Errorf("%w; the node tries again", err)
}

// doubled returns the pause after one or more failures.
func doubled(first time.Duration, failures int, limit time.Duration) time.Duration {
	const mostDoublings = 20 // avoids an overflow
	return min(first<<min(failures-1, mostDoublings), limit)
}
