package pagestream

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/projections/notices"
	"parley/search"
	"parley/webfront/browser/view"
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

	positions map[string]event.Offset // at the last look, by Feed.ID

	told        map[string]feedStamp // by Feed.ID
	toldCounted bool

	hasCounted bool // a search has found the matches from before the stream, or before the last edit
	needsCount bool
	mayCount   bool                   // false in the first digest, while the tab may load its first messages
	counting   chan topicfeeds.Missed // nil: no count is under way
	lookUpErr  error                  // in this digest
}

// ShowTopicFeeds makes the stream tell matches and counts. Call it before the first event is sent.
func (p *Stream) ShowTopicFeeds(counter *topicfeeds.Counter, pool gate.Pool, endpoint event.Endpoint) {
	p.live = &liveFeeds{counter: counter, gate: gate.For(pool, chat.Origin{By: p.user}), endpoint: endpoint,
		positions: map[string]event.Offset{}}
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
	if live == nil {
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
		live.needsCount, live.hasCounted = true, false
		live.counting = nil // a count that is under way has the earlier topic feeds
		p.listener.Subscribe(feeds)
		p.listener.RequestDigest()
	}
	return changed
}

// topicFeeds returns the events of a digest for topic feeds. The counts must go before those of digest, so that a read
// marker passes no unknown match, and the others must follow them.
func (p *Stream) topicFeeds(st *chat.State, d *hub.Digest) (counts, out []Told) {
	live := p.live
	if live == nil || len(live.feeds) == 0 {
		return nil, nil
	}
	live.lookUpErr = nil
	if (d.Renamed || d.Any) && p.compileFeeds(st) || p.namesRenamedRoom(d) {
		out = append(out, Told{Type: "me", Me: new(view.MeOf(st, p.user))}) // queries have today's names
	}
	isStale := d.Any || d.Rights || d.Renamed && len(out) > 0
	p.takeCount(st)
	out = append(out, p.matches(st, d.Candidates)...)
	p.pruneDigest(st, d)
	if live.lookUpErr != nil && p.ctx.Err() == nil {
		p.reader.Logger.Warn("the history cannot be read, so a page loads its topic feeds again",
			slog.String("error", live.lookUpErr.Error()))
		isStale = true
	}
	if isStale {
		live.needsCount = true
		out = append(out, Told{Type: "topic_stale"})
	}
	p.beginCount()
	return p.changedCounts(st), out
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

// takeCount adds the missed matches, if they have been found.
func (p *Stream) takeCount(st *chat.State) {
	live := p.live
	if len(live.counting) == 0 {
		return
	}
	missed, reader := <-live.counting, topicfeeds.ReaderOf(st, p.user)
	live.counting = nil
	for _, feed := range live.feeds {
		for _, hit := range missed[feed.Version].Hits {
			p.addIfNew(st, reader, feed, hit, p.lookUp(st, hit))
		}
		live.unseen[feed.Version].Searched(missed[feed.Version])
	}
	live.hasCounted = live.hasCounted || live.lookUpErr == nil
}

// addIfNew counts a match. m is its message, or nil.
func (p *Stream) addIfNew(
	st *chat.State, reader *topicfeeds.Reader, feed *topicfeeds.Feed, hit search.Hit, m *history.Message,
) {
	if m != nil && !st.Wrote(p.user, m.By, m.At) && reader.IsNew(feed, hit) {
		p.live.unseen[feed.Version].Add(topicfeeds.Match{Hit: hit, OutOfLine: m.Folded() || m.Replaces.Any()})
	}
}

// lookUp returns the message of a match, or nil if the user's search would no longer find it. It watches the room
// first, so that digests tell of any later change.
func (p *Stream) lookUp(st *chat.State, hit search.Hit) *history.Message {
	if p.live.lookUpErr != nil || !gate.Searchable(st, hit.Room, p.user) {
		return nil
	}
	if !p.searched[hit.Room] {
		p.searched[hit.Room] = true
		p.listener.WatchFound(st, hit.Room)
	}
	ctx, cancel := context.WithTimeout(p.ctx, lookUpWithin)
	defer cancel()
	m, err := p.live.gate.About(ctx, hit.Room, hit.MessageID)
	p.live.lookUpErr = err
	if !gate.Findable(m) {
		return nil
	}
	return m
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
	reader := topicfeeds.ReaderOf(st, p.user)
	feeds = slices.DeleteFunc(feeds, func(feed *topicfeeds.Feed) bool { return !reader.Covers(feed, n.Room) })
	if len(feeds) == 0 {
		return Match{}, false
	}
	m := p.lookUp(st, hit)
	if m == nil {
		return Match{}, false
	}
	match := Match{Room: n.Room, Message: posted.MessageID, Offset: n.Offset,
		Original: cmp.Or(posted.Replaces.Original(), posted.MessageID)}
	for _, feed := range feeds {
		match.TopicFeeds = append(match.TopicFeeds, feed.ID)
		p.addIfNew(st, reader, feed, hit, m)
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
