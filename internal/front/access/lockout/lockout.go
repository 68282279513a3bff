// Package lockout keeps wrong passwords that are typed into parley from locking an account in a directory.
//
// A domain locks an account after a number of wrong passwords. So a node sends a password only if the account would
// stay unlocked even if the password is wrong. For that it needs the count, and it has two sources:
//
//   - The controller's own count, which includes wrong passwords from other programs. Each controller has its own, and
//     the reading account may not be allowed to see it.
//   - The attempts that the nodes have made, or are making just now. A node records its attempt before it asks the
//     others for theirs. Of two nodes that check at the same time, at least one therefore knows of the other.
package lockout

import (
	"slices"
	"time"

	"parley/internal/base/panics"
	"parley/log/event"
)

// Policy says when a domain locks an account.
type Policy struct {
	Threshold int           // wrong passwords that lock the account; 0: it is never locked
	Window    time.Duration // the count starts anew after this time without a wrong password
}

// Strictest is the strictest policy that the usual baselines ask for. It is assumed where the real one cannot be read.
var Strictest = Policy{Threshold: 5, Window: 30 * time.Minute}

// Count is what one controller has counted for an account.
type Count struct {
	Controller string
	Known      bool // false: the controller does not show its count
	Wrong      int
	Last       time.Time // of the last wrong password, by the node's clock
}

// Attempt is a password that a node has sent to a controller, and that the controller has not accepted.
type Attempt struct {
	At         time.Time `json:"at"`
	Controller string    `json:"controller"`
	Pending    bool      `json:"pending" doc:"the node is about to send it, or waits for the answer"`
}

// History is what one node knows of the attempts for one account.
type History struct {
	Attempts []Attempt `json:"attempts" doc:"since the last accepted password"`
	Accepted time.Time `json:"accepted,omitzero" doc:"when a controller last accepted a password"`
}

// maxAttempts limits a History. A higher threshold is treated as this one.
const maxAttempts = 50

// clockMargin is added to a window, because the clocks of nodes and controllers differ a little.
const clockMargin = 2 * time.Second

// Moment is the wait for attempts that other nodes are making just now.
const Moment = time.Second

// Wait returns how long the next password must wait so that it cannot lock the account, or 0 if it can be sent.
// The count must have been read after the histories, which must not contain the attempt in question.
func (p Policy) Wait(count Count, histories []History, now time.Time) time.Duration {
	if p.Threshold == 0 {
		return 0
	}
	window := p.Window + clockMargin
	recent, pending := recentAttempts(histories, window, now)
	wrong := len(recent)
	var last time.Time
	if len(recent) > 0 {
		last = recent[0].At
	}
	if count.Known {
		elsewhere := slices.DeleteFunc(recent, func(a Attempt) bool { return a.Controller == count.Controller })
		if len(elsewhere) == 0 {
			wrong = 0 // this controller knows best: the user may have signed in to Windows since
		}
		if now.Sub(count.Last) < window {
			wrong = max(wrong, count.Wrong+len(elsewhere))
		}
		if count.Last.After(last) {
			last = count.Last
		}
	}
	// With a threshold of 1, the first password has to be risked.
	allowed := max(1, min(p.Threshold, maxAttempts)-1)
	switch {
	case wrong >= allowed:
		return max(last.Add(window).Sub(now), 2*Moment)
	case wrong+pending >= allowed:
		return Moment
	}
	return 0
}

// recentAttempts returns the ended attempts that still count, the newest first, and the number of pending ones. Each
// wrong password starts the window again, so old ones count as long as no gap is longer than the window.
func recentAttempts(histories []History, window time.Duration, now time.Time) (recent []Attempt, pending int) {
	var accepted time.Time
	for _, h := range histories {
		if h.Accepted.After(accepted) {
			accepted = h.Accepted
		}
		for _, a := range h.Attempts {
			if a.Pending {
				pending++
			} else {
				recent = append(recent, a)
			}
		}
	}
	slices.SortFunc(recent, func(a, b Attempt) int { return b.At.Compare(a.At) })
	later := now
	for i, a := range recent {
		if later.Sub(a.At) >= window || !a.At.After(accepted) {
			return recent[:i], pending
		}
		later = a.At
	}
	return recent, pending
}

// Outcome says how an attempt has ended.
type Outcome int

// The outcomes.
const (
	NotCounted Outcome = iota // the password was not sent
	Accepted
	Refused // or not answered: the controller may have counted it
)

// Ledger has the attempts of one node. Its zero value is ready. It has at most one entry for each account.
type Ledger struct {
	mu       panics.Mutex
	accounts map[event.UserID]*account
}

type account struct {
	History     // without pending attempts
	pending int // attempts that have begun and not ended
}

// Begin records a pending attempt, and returns the history before it. End must follow.
func (l *Ledger) Begin(user event.UserID) History {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.accounts == nil {
		l.accounts = map[event.UserID]*account{}
	}
	if l.accounts[user] == nil {
		l.accounts[user] = new(account)
	}
	before := l.accounts[user].history()
	l.accounts[user].pending++
	return before
}

// End records the outcome of an attempt that has begun.
func (l *Ledger) End(user event.UserID, controller string, outcome Outcome, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	a := l.accounts[user]
	a.pending--
	switch outcome {
	case Accepted:
		a.History = History{Accepted: now}
	case Refused:
		a.Attempts = append(a.Attempts, Attempt{At: now, Controller: controller})
		a.Attempts = a.Attempts[max(0, len(a.Attempts)-maxAttempts):]
	case NotCounted:
	}
}

// History returns the attempts for an account. A nil Ledger has none.
func (l *Ledger) History(user event.UserID) History {
	if l == nil {
		return new(account).history()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if a := l.accounts[user]; a != nil {
		return a.history()
	}
	return new(account).history()
}

func (a *account) history() History {
	attempts := append([]Attempt{}, a.Attempts...)
	for range a.pending {
		attempts = append(attempts, Attempt{Pending: true})
	}
	return History{Attempts: attempts, Accepted: a.Accepted}
}
