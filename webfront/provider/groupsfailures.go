package provider

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"parley/internal/base/panics"
	"parley/log/event"
)

// groupsFailures has the accounts whose groups this node could not read at its last attempt. Some do not exist, because
// a newcomer without groups is refused.
type groupsFailures struct {
	mu     panics.Mutex
	byUser map[event.Principal]groupsFailure
}

type groupsFailure struct {
	cause error
	at    time.Time
}

// noteGroups records why the groups of a user are unknown, or that they are known.
func (p *Provider) noteGroups(user event.Principal, failure error) {
	if failure != nil {
		p.cfg.Logger.Warn("the provider has not sent the groups of a user, so they stay as they are",
			slog.String("user", string(user)), slog.String("error", failure.Error()))
	}
	f := &p.groupsFailures
	f.mu.Lock()
	defer f.mu.Unlock()
	if failure == nil {
		delete(f.byUser, user)
		return
	}
	if f.byUser == nil {
		f.byUser = map[event.Principal]groupsFailure{}
	}
	f.byUser[user] = groupsFailure{failure, time.Now()}
}

// GroupsErr names the accounts whose groups this node could not read within the last two renewals, or returns nil.
// It forgets earlier failures.
func (p *Provider) GroupsErr() error {
	const mostNames = 10
	f := &p.groupsFailures
	f.mu.Lock()
	defer f.mu.Unlock()
	maps.DeleteFunc(f.byUser, func(_ event.Principal, failure groupsFailure) bool {
		return time.Since(failure.at) > 2*p.Lifetimes().RenewEvery
	})
	if len(f.byUser) == 0 {
		return nil
	}
	users := slices.Sorted(maps.Keys(f.byUser))
	var names []string
	for _, user := range users[:min(len(users), mostNames)] {
		names = append(names, user.Address())
	}
	if more := len(users) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return fmt.Errorf("%s has not sent the groups of %s. For %s, %w",
		p.cfg.Name, strings.Join(names, ", "), names[0], f.byUser[users[0]].cause)
}
