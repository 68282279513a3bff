package notify

import (
	"maps"
	"slices"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/topicfeeds"
)

// renewFeedsEvery is how often all topic feeds are compiled again while accounts change, because they name people.
const renewFeedsEvery = time.Minute

// pushFeeds has the notifying topic feeds of Pusher.users.
type pushFeeds struct {
	byUser      map[event.Principal][]*topicfeeds.Feed // nil: not looked for yet
	subscribers topicfeeds.Subscribers[event.Principal]
	offset      event.Offset // of the state in which all were compiled
	compiled    time.Time
}

// updateFeeds compiles the topic feeds of some users again, or of all if that is due.
func (p *Pusher) updateFeeds(st *chat.State, changed []event.Principal, now time.Time) {
	f := &p.feeds
	if p.users == nil {
		return
	}
	isOutdated := st.AccountsChangedAt() > f.offset && now.Sub(f.compiled) >= renewFeedsEvery
	if f.byUser == nil || isOutdated {
		*f = pushFeeds{byUser: map[event.Principal][]*topicfeeds.Feed{}, offset: st.Offset(), compiled: now}
		changed = slices.Collect(maps.Keys(p.users))
	}
	for _, user := range changed {
		if p.users[user] {
			f.byUser[user] = topicfeeds.Notifying(topicfeeds.Of(st, user, p.Names))
			f.subscribers.Set(user, f.byUser[user])
		}
	}
}
