package pagestream

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/search"
	"parley/webfront/internal/hub"
	"parley/webfront/internal/topicfeeds"
)

// This file keeps the new matches of a tab's topic feeds, and tells the tab when they change.

// NewMatches are those of one topic feed, at most the newest 120.
type NewMatches struct {
	Seen   event.Offset `json:"seen,omitempty"`   // the position: no match up to this offset is new
	Urgent bool         `json:"urgent,omitempty"` // the matches are urgent
	More   bool         `json:"more,omitempty"`   // there may be older ones
	// Rooms has for each match its id, its offset, and 1 if it is a folded reply or a correction, otherwise 0.
	Rooms map[event.RoomID][][3]uint64 `json:"rooms,omitempty"`
}

// feedStamp differs whenever the NewMatches of a topic feed do.
type feedStamp struct {
	unseen       *topicfeeds.Unseen
	changes      uint64
	seen         event.Offset
	urgent, more bool
}

// changedCounts returns the event with the new matches, unless the tab knows them.
func (p *Stream) changedCounts(st *chat.State) []Told {
	live := p.live
	t := Told{Type: "topic_counts", Counts: map[string]int{}, New: map[string]NewMatches{}, Counting: !live.hasCounted}
	stamps := make(map[string]feedStamp, len(live.feeds))
	for _, feed := range live.feeds {
		unseen := live.unseen[feed.Version]
		if unseen.Count() > 0 {
			t.Counts[feed.ID] = unseen.Count()
		}
		stamp := feedStamp{unseen: unseen, changes: unseen.Changes(), seen: st.TopicFeedSeen(p.user, feed.ID),
			urgent: feed.IsUrgent(), more: unseen.HasMore()}
		stamps[feed.ID] = stamp
		if stamp != live.told[feed.ID] || live.hasCounted != live.toldCounted {
			t.New[feed.ID] = stamp.newMatches()
		}
	}
	for id := range live.told {
		if _, exists := stamps[id]; !exists {
			t.New[id] = NewMatches{}
		}
	}
	if len(t.New) == 0 || t.Counting && live.told == nil && len(t.Counts) == 0 {
		return nil
	}
	live.told, live.toldCounted = stamps, live.hasCounted
	return []Told{t}
}

func (s feedStamp) newMatches() NewMatches {
	out := NewMatches{Seen: s.seen, Urgent: s.urgent, More: s.more, Rooms: map[event.RoomID][][3]uint64{}}
	for _, m := range s.unseen.Matches() {
		entry := [3]uint64{m.MessageID, uint64(m.Offset)}
		if m.OutOfLine {
			entry[2] = 1
		}
		out.Rooms[m.Room] = append(out.Rooms[m.Room], entry)
	}
	return out
}

// countHeard returns the event for a match that the room's read marker can pass without showing it. The tab must know
// of it before it hears the message, which is before the next digest.
func (p *Stream) countHeard(st *chat.State, n *hub.Notice, news *notices.Posted) []Told {
	if p.live == nil || !news.Message.Folded() && !news.Message.Replaces.Any() {
		return nil
	}
	p.live.lookUpErr = nil // after a failure, the digest tries again
	if _, matches := p.match(st, n); !matches {
		return nil
	}
	return p.changedCounts(st)
}

// countMarked returns the event for the matches that the user has seen in some rooms, or has made unread again.
func (p *Stream) countMarked(st *chat.State, marked *hub.Marked) []Told {
	live := p.live
	if live == nil || len(live.feeds) == 0 {
		return nil
	}
	live.needsCount = live.needsCount || marked.Rewound || marked.Rescoped
	reader := topicfeeds.ReaderOf(st, p.user)
	p.prune(st, func(feed *topicfeeds.Feed, hit search.Hit) bool {
		return slices.Contains(marked.Rooms, hit.Room) && !reader.IsNew(feed, hit)
	})
	if live.needsCount {
		p.listener.RequestDigest()
	}
	var out []Told
	if marked.Rescoped { // the built-in topic feeds cover other rooms
		out = []Told{{Type: "topic_stale"}}
	}
	return append(out, p.changedCounts(st)...)
}

// pruneDigest forgets the matches that a digest has taken away.
func (p *Stream) pruneDigest(st *chat.State, d *hub.Digest) {
	revisedFrom := map[event.RoomID]uint64{}
	for _, g := range d.Grown {
		if g.Revised != 0 {
			revisedFrom[g.Room] = g.Revised
		}
	}
	reader := topicfeeds.ReaderOf(st, p.user)
	p.prune(st, func(feed *topicfeeds.Feed, hit search.Hit) bool {
		if (d.Any || d.Stale[hit.Room]) && !reader.IsNew(feed, hit) {
			return true // the room may have left the user's list
		}
		if from, isRevised := revisedFrom[hit.Room]; isRevised && hit.MessageID >= from {
			return p.lookUp(st, hit) == nil
		}
		return !p.searched[hit.Room] // the user has lost the room
	})
}

// prune forgets the matches up to the positions of their topic feeds, and those for which isOver returns true.
func (p *Stream) prune(st *chat.State, isOver func(*topicfeeds.Feed, search.Hit) bool) {
	live := p.live
	for _, feed := range live.feeds {
		seen := st.TopicFeedSeen(p.user, feed.ID)
		lacksOlder := live.unseen[feed.Version].Prune(seen, func(hit search.Hit) bool { return isOver(feed, hit) })
		live.needsCount = live.needsCount || lacksOlder || seen < live.positions[feed.ID]
		live.positions[feed.ID] = seen
	}
}
