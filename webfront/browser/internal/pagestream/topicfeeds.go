package pagestream

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/search"
	"parley/webfront/browser/internal/view"
	"parley/webfront/internal/hub"
	"parley/webfront/internal/topicfeeds"
)

// lookUpWithin is how long a stream waits for the history to say whether a match is still there.
const lookUpWithin = 5 * time.Second

// Match is a message that has arrived in topic feeds.
type Match struct {
	TopicFeeds []string     `json:"topic_feeds"`
	Room       event.RoomID `json:"room"`
	Message    uint64       `json:"message"`
	Original   uint64       `json:"original"` // id of its first version
	Offset     event.Offset `json:"offset"`
	// Hit has the text if the browser's session in the room is its record. Otherwise the tab has to read it.
	Hit *view.Hit `json:"hit,omitempty"`
}

// liveFeeds is what a stream knows of the topic feeds that its tab shows.
type liveFeeds struct {
	counter  *topicfeeds.Counter
	gate     gate.Gate
	endpoint event.Endpoint

	feeds  []*topicfeeds.Feed
	unseen map[uint64]*topicfeeds.Unseen // by Feed.Version
	told   map[string]int                // the last counts

	needsCount bool
	mayCount   bool                   // false in the first digest, while the tab may load its first messages
	counting   chan topicfeeds.Missed // nil: no count is under way
	lookUpErr  error                  // in this digest
}

// ShowTopicFeeds makes the stream tell matches and counts. Call it before the first event is sent.
func (p *Stream) ShowTopicFeeds(counter *topicfeeds.Counter, pool gate.Pool, endpoint event.Endpoint) {
	p.live = &liveFeeds{counter: counter, gate: gate.For(pool, chat.Origin{By: p.user}), endpoint: endpoint}
	p.compileFeeds(pool.State())
}

// compileFeeds brings the topic feeds up to a state. It reports whether one of them is new, or selects other messages.
func (p *Stream) compileFeeds(st *chat.State) (changed bool) {
	if p.live == nil && !topicfeeds.MayNotify(st, p.user) {
		p.notifying, p.hasCompiled = nil, true
		return false
	}
	feeds, live := topicfeeds.Of(st, p.user, p.reader.Names), p.live
	p.notifying, p.hasCompiled = topicfeeds.Notifying(feeds), true
	if live == nil || !st.Uses(event.Format06) {
		return false
	}
	unseen := map[uint64]*topicfeeds.Unseen{}
	for _, feed := range feeds {
		changed = changed || live.unseen[feed.Version] == nil
		unseen[feed.Version] = cmp.Or(live.unseen[feed.Version], &topicfeeds.Unseen{})
	}
	changed = changed || len(feeds) != len(live.feeds)
	live.feeds, live.unseen = feeds, unseen
	if changed {
		live.needsCount = true
		p.listener.Subscribe(feeds)
		p.listener.RequestDigest()
	}
	return changed
}

// topicFeeds returns the events of a digest for topic feeds. They must follow those of revised.
func (p *Stream) topicFeeds(st *chat.State, d *hub.Digest) (out []Told) {
	live := p.live
	if live == nil || len(live.feeds) == 0 {
		return nil
	}
	live.lookUpErr = nil
	if (d.Renamed || d.Any) && p.compileFeeds(st) || p.namesRenamedRoom(d) {
		out = append(out, Told{Type: "me", Me: new(view.MeOf(st, p.user))}) // queries have today's names
	}
	isStale := d.Any || d.Rights || d.Renamed && len(out) > 0
	hasCounted := p.takeCount(st)
	out = append(out, p.matches(st, d.Candidates)...)
	counts := p.prune(st, d)
	if live.lookUpErr != nil && p.ctx.Err() == nil {
		p.reader.Logger.Warn("the history cannot be read, so a page loads its topic feeds again",
			slog.String("error", live.lookUpErr.Error()))
		isStale = true
	}
	if isStale {
		live.needsCount = true
		out = append(out, Told{Type: "topic_stale"})
	}
	if !maps.Equal(counts, live.told) || hasCounted && live.told == nil {
		live.told = counts
		out = append(out, Told{Type: "topic_counts", Counts: counts})
	}
	p.beginCount()
	return out
}

// namesRenamedRoom reports whether a topic feed names a room that has got another name.
func (p *Stream) namesRenamedRoom(d *hub.Digest) bool {
	return slices.ContainsFunc(p.live.feeds, func(feed *topicfeeds.Feed) bool {
		return slices.ContainsFunc(d.RenamedRooms, func(room event.RoomID) bool {
			return slices.Contains(feed.Query.Rooms, room)
		})
	})
}

// beginCount looks for missed matches if that is needed, beside the stream. A later digest takes them.
func (p *Stream) beginCount() {
	live := p.live
	if !live.mayCount {
		live.mayCount = true
		p.listener.RequestDigest()
		return
	}
	if !live.needsCount || live.counting != nil {
		return
	}
	feeds, result := live.feeds, make(chan topicfeeds.Missed, 1)
	live.needsCount, live.counting = false, result
	go func() {
		var missed topicfeeds.Missed
		// After a panic, the stream goes on without the missed matches.
		_ = panics.From(p.ctx).Run(panics.Place{Kind: panics.Request}, func() {
			missed = live.counter.Find(p.ctx, p.user, feeds)
		})
		result <- missed
		p.listener.RequestDigest()
	}()
}

// takeCount adds the missed matches, and reports whether they have been found.
func (p *Stream) takeCount(st *chat.State) bool {
	live := p.live
	if len(live.counting) == 0 {
		return false
	}
	missed := <-live.counting
	live.counting = nil
	for version, unseen := range live.unseen {
		for _, hit := range missed[version] {
			if isThere, isOwn := p.lookUp(st, hit); isThere && !isOwn {
				unseen.Add(hit)
			}
		}
	}
	return true
}

// lookUp reports whether the user's search would still find a match, and whether the user wrote it. It watches the
// room first, so that digests tell of any later change.
func (p *Stream) lookUp(st *chat.State, hit search.Hit) (isThere, isOwn bool) {
	if p.live.lookUpErr != nil || !gate.Searchable(st, hit.Room, p.user) {
		return false, false
	}
	if !p.searched[hit.Room] {
		p.searched[hit.Room] = true
		p.listener.WatchFound(st, hit.Room)
	}
	ctx, cancel := context.WithTimeout(p.ctx, lookUpWithin)
	defer cancel()
	m, err := p.live.gate.About(ctx, hit.Room, hit.MessageID)
	p.live.lookUpErr = err
	return gate.Findable(m), m != nil && st.Wrote(p.user, m.By, m.At)
}

// matches returns the events for those of some new messages that match, and counts them.
func (p *Stream) matches(st *chat.State, candidates []*hub.Notice) (out []Told) {
	var matches []Match
	unlisted := map[event.RoomID][]*hub.Notice{}
	for _, n := range candidates {
		match, ok := p.match(st, n)
		if !ok {
			continue
		}
		matches = append(matches, match)
		if _, isListed := p.listed[n.Room]; !isListed { // the others have had their notification
			unlisted[n.Room] = append(unlisted[n.Room], n)
		}
	}
	if len(matches) > 0 {
		out = []Told{{Type: "topic_matches", Matches: matches}}
	}
	for room, posts := range unlisted {
		out = append(out, p.wanted(st, room, false, posts...)...)
	}
	return out
}

func (p *Stream) match(st *chat.State, n *hub.Notice) (Match, bool) {
	differs := func(feed *topicfeeds.Feed) bool { return !feed.Matches(n.Prepared()) }
	feeds := slices.DeleteFunc(slices.Clone(p.live.feeds), differs)
	if len(feeds) == 0 {
		return Match{}, false
	}
	posted := n.News.(*notices.Posted).Message
	hit := search.Hit{Offset: n.Offset, Room: n.Room, MessageID: posted.MessageID}
	isThere, isOwn := p.lookUp(st, hit)
	if !isThere {
		return Match{}, false
	}
	match := Match{Room: n.Room, Message: posted.MessageID, Offset: n.Offset,
		Original: cmp.Or(posted.Replaces.Original(), posted.MessageID)}
	for _, feed := range feeds {
		match.TopicFeeds = append(match.TopicFeeds, feed.ID)
		if !isOwn {
			p.live.unseen[feed.Version].Add(hit)
		}
	}
	if !posted.Replaces.Any() && p.hasReceived(st, n) {
		room, _ := st.Room(n.Room)
		message := p.withThreads(told(st, n)).Message
		view.SetMyGroups(st, message, p.user)
		match.Hit = &view.Hit{Room: n.Room, Name: gate.RoomName(st, &room, p.user), Message: *message, Offset: n.Offset}
	}
	return match, true
}

// hasReceived reports whether the log shows the browser in the room of a message when that was posted.
func (p *Stream) hasReceived(st *chat.State, n *hub.Notice) bool {
	for session := range st.SessionsOf(p.user) {
		if session.Room == n.Room && session.Endpoint == p.live.endpoint {
			return session.Since < n.Offset
		}
	}
	return false
}

// prune forgets the matches that are seen or gone, and returns the counts that are not 0.
func (p *Stream) prune(st *chat.State, d *hub.Digest) map[string]int {
	revisedFrom := map[event.RoomID]uint64{}
	for _, g := range d.Grown {
		if g.Revised != 0 {
			revisedFrom[g.Room] = g.Revised
		}
	}
	isGone := func(hit search.Hit) bool {
		if from, isRevised := revisedFrom[hit.Room]; isRevised && hit.MessageID >= from {
			isThere, _ := p.lookUp(st, hit)
			return !isThere
		}
		return !p.searched[hit.Room] // the user has lost the room
	}
	counts := map[string]int{}
	for _, feed := range p.live.feeds {
		unseen := p.live.unseen[feed.Version]
		if unseen.Prune(st.TopicFeedSeen(p.user, feed.ID), isGone) {
			p.live.needsCount = true
		}
		if unseen.Count() > 0 {
			counts[feed.ID] = unseen.Count()
		}
	}
	return counts
}
