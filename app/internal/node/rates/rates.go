// Package rates limits how many commands of one user take effect in a minute, whatever the door and the node. The leader
// asks it after the rules, so a refusal or a retry that stores nothing is free. Texts are charged before content
// policies check them, because that is costly. Budgets are not stored: a new leader begins with full ones.
package rates

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

// Limits are numbers in a minute; 0: no limit. A user may spend a minute's budget at once, and it comes back evenly.
type Limits struct{ Posts, Reads, Changes int }

// The budgets of a user.
const (
	posts = iota
	reads
	changes
	matching // the leader's time for content policies
	budgets
)

var names = [budgets]struct{ what, setting string }{
	posts:   {"messages, reactions and files", "posts_per_minute"},
	reads:   {"reads, searches and downloads", "reads_per_minute"},
	changes: {"joins and other changes", "changes_per_minute"},
}

const minute = event.Time(time.Minute)

// matchingTime is how much of a minute the leader may spend on the texts of one user, unless posts have no limit.
const matchingTime = 6 * time.Second

// Limiter has the users who were active lately. One goroutine owns it. It uses no rate.Limiter: it
// needs only one number for each budget of each user.
type Limiter struct {
	limits  [budgets]event.Time
	full    map[event.Principal]*[budgets]event.Time // when each budget is full again
	sweepAt event.Time
}

// New returns a limiter with full budgets.
func New(l Limits) *Limiter {
	return &Limiter{limits: [budgets]event.Time{event.Time(l.Posts), event.Time(l.Reads), event.Time(l.Changes)},
		full: map[event.Principal]*[budgets]event.Time{}}
}

// Take charges the events of a command to its user, or refuses it with chat.CodeTooFast. Administrators and the pool are not limited.
func (l *Limiter) Take(o *chat.Origin, events []event.Draft, now event.Time) error {
	if o.Trusted || len(events) == 0 {
		return nil
	}
	budget, n := cost(events)
	return l.charge(o, budget, n, now)
}

// TakeText is Take for a command whose texts are about to be matched against content policies. That is never free,
// whatever becomes of the command. It also refuses a user whose texts have taken too long: see SpendOnMatching.
func (l *Limiter) TakeText(o *chat.Origin, events []event.Draft, now event.Time) error {
	if o.Trusted {
		return nil
	}
	if at := l.full[o.By]; at != nil && at[matching] > now+minute {
		limit := fmt.Sprintf("%.0f s a minute for checking texts", matchingTime.Seconds())
		return tooFast(o, limit, at[matching]-now-minute)
	}
	budget, n := cost(events)
	return l.charge(o, budget, max(n, 1), now)
}

// SpendOnMatching charges the time that the texts of a command took. A single command costs at most the budget of a
// minute, because the whole process may have been suspended.
func (l *Limiter) SpendOnMatching(o *chat.Origin, from, to event.Time) {
	if o.Trusted || l.limits[posts] == 0 {
		return
	}
	at := l.budgetsOf(o.By, to)
	at[matching] = max(at[matching], to) + min((to-from)*(minute/event.Time(matchingTime)), minute)
}

// TakeQuery charges a query to the leader, which leads to no event, as one read. If the credentials of the user were
// not checked, it charges nothing: otherwise anybody could spend the budget of that user.
func (l *Limiter) TakeQuery(o *chat.Origin, now event.Time) error {
	if o.Trusted || o.Proven == 0 {
		return nil
	}
	return l.charge(o, reads, 1, now)
}

// charge takes n from the budget b of a user, or refuses.
func (l *Limiter) charge(o *chat.Origin, b int, n, now event.Time) error {
	limit := l.limits[b]
	if n == 0 || limit == 0 {
		return nil
	}
	at := l.budgetsOf(o.By, now)
	full := max(at[b], now) + min(n, limit)*(minute/limit)
	if early := full - now - minute; early > 0 {
		return tooFast(o, fmt.Sprintf("%d %s a minute (limits.%s)", limit, names[b].what, names[b].setting), early)
	}
	at[b] = full
	return nil
}

// budgetsOf returns when each budget of a user is full again. Now and then it forgets the users with full budgets.
func (l *Limiter) budgetsOf(user event.Principal, now event.Time) *[budgets]event.Time {
	if now >= l.sweepAt {
		maps.DeleteFunc(l.full, func(_ event.Principal, at *[budgets]event.Time) bool {
			return slices.Max(at[:]) <= now
		})
		l.sweepAt = now + minute
	}
	at := l.full[user]
	if at == nil {
		at = new([budgets]event.Time)
		l.full[user] = at
	}
	return at
}

// tooFast refuses a command that has come some time too early.
func tooFast(o *chat.Origin, limit string, early event.Time) error {
	seconds := uint32((time.Duration(early) + time.Second - 1) / time.Second)
	f := chat.Refuse(chat.CodeTooFast,
		"the limit of one user is %s; nothing was stored: try again in %d s", limit, seconds)
	f.RetryAfter = seconds
	return f.About(o.By)
}

// cost returns the budget that pays for a command, and how much.
func cost(events []event.Draft) (budget int, n event.Time) {
	kind := events[0].Event.Kind()
	precedes := kind == event.KindThreadMarked || kind == event.KindWallRefused || kind == event.KindForwardsRecorded
	if precedes && len(events) > 1 { // the events of the command itself follow
		return cost(events[1:])
	}
	switch kind {
	case event.KindHistoryRead: // a read of scattered messages has an event for each range
		return reads, event.Time(len(events))
	case event.KindPictureSet: // all open tabs are told
		return posts, 1
	case event.KindJoined:
		return changes, event.Time(len(events))
	case event.KindParted, event.KindSignedOut, event.KindSettingRemoved: // what has begun can always be ended
		return changes, 0
	case event.KindWallRefused: // it has its own limit, and another refusal would reveal that a secret room exists
		return changes, 0
	case event.KindFactorRefused: // every wrong code must be counted; the pause after them limits their number
		return changes, 0
	}
	traits := kind.Traits()
	switch {
	case traits.CausedBy == event.ByUser && traits.Writes == event.Yes:
		return posts, 1
	case traits.CausedBy == event.ByUser && traits.Reads == event.Yes:
		return reads, 1
	}
	return changes, 1
}
