package whole

// This oracle compares the new matches that a tab was told of with the lists of its topic feeds and the read markers.

import (
	"cmp"
	"maps"
	"slices"

	"parley/app/e2e/whole/internal/pooltest"
)

const (
	newMatchOracle  = "new matches"
	matchIsNotNew   = "a stream names a match that is not new in the topic feed's list"
	matchIsNotNamed = "a stream lacks a match that is new in the topic feed's list, and unread in its room"
)

type topicFeed struct {
	ID, Query string
	BuiltIn   bool `json:"built_in"`
}

func (w *world) topicFeedsOf(p *person) []topicFeed {
	type me struct {
		TopicFeeds []topicFeed `json:"topic_feeds"`
	}
	return pooltest.Decode[me](w.t, p.browser.Do("GET /me")).TopicFeeds
}

// newMatches are those of a topic feed in the event topic_counts.
type newMatches struct {
	More  bool
	Rooms map[string][][3]uint64 // the id and the offset of each match, and whether it is out of line
}

// toldMatches is what a tab knows after the events topic_counts, each of which has only the changed topic feeds.
type toldMatches struct {
	Counts map[string]int
	New    map[string]newMatches
}

func compareNewMatchesWithLists(w *world, complain complaint) {
	for _, p := range w.online() {
		told := toldMatches{New: map[string]newMatches{}}
		for event := range eventsOf[toldMatches](p.tab, "topic_counts") {
			told.Counts = event.Counts
			maps.Copy(told.New, event.New)
		}
		state, _ := firstEvent[struct{ Rooms []readMarker }](w, p, "", "state")
		for _, feed := range w.topicFeedsOf(p) {
			named := map[uint64]bool{}
			for _, matches := range told.New[feed.ID].Rooms {
				for _, match := range matches {
					named[match[1]] = true
				}
			}
			if count := told.Counts[feed.ID]; count != min(len(named), 100) {
				complain("a topic feed counts other matches than it names",
					"%s of %s: %d, %v", feed.ID, p, count, named)
			}
			list := w.search(p.browser, "topic_feed="+feed.ID)
			for _, h := range list.Hits {
				// Nothing tells the read marker of a room outside the person's list.
				i := slices.IndexFunc(state.Rooms, func(r readMarker) bool { return r.ID == h.Room && !r.Visitor })
				if h.Offset <= list.Seen || h.Message.By.Address == p.address() || h.Message.Importer != nil ||
					i >= 0 && state.Rooms[i].hasRead(cmp.Or(h.Message.Version, h.Message.ID)) {
					continue
				}
				w.result.counts["new matches compared with a stream"]++
				if i >= 0 && !named[h.Offset] && !told.New[feed.ID].More {
					complain(matchIsNotNamed, "%s of %s: %+v, with %+v", feed.ID, p, h, state.Rooms[i])
				}
				delete(named, h.Offset)
			}
			if len(named) > 0 {
				complain(matchIsNotNew, "%s of %s has the offsets %v", feed.ID, p, named)
			}
		}
	}
}
