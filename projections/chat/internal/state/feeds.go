package state

import (
	"fmt"
	"iter"

	"parley/log/event"
	"parley/projections/chat/feeds"
)

// Feed is a compliance feed: its owner, its open cut and what is delivered.
type Feed = feeds.Feed

// awaited reports whether feeds have to deliver an event that is about to be folded: those that compliance makes a cut for.
func (s *State) awaited(e *event.Envelope) bool {
	if !feeds.Housekeeping(e.Event) {
		return true
	}
	switch e.Event.(type) {
	case *event.NodeLost, *event.NodeStarted:
		return s.CountSessionsOn(e.Node) > 0 // the event ends these sessions
	}
	return false
}

// FeedWaits returns the time of the oldest event that a feed has not delivered, 0 if there is none. It is exact to a second
// or to a sixteenth of the event's age, and never too late.
func (s *State) FeedWaits(f *Feed) event.Time { return s.FeedTable.Waits(f, s.Head.Awaited) }

// Silence returns why posts are blocked in a category, or in some of its rooms, at a time; empty if they are not.
func (s *State) Silence(id event.CategoryID, now event.Time) (why string) {
	g := s.CategoryTable.Get(id)
	if g == nil || g.Info.ArchiveLag == 0 {
		return ""
	}
	if !s.FeedTable.ByRoom(g.Info.ArchiveFeeds) {
		return s.FeedTable.Behind("", id, &g.Info, s.Head.Awaited, now)
	}
	s.RoomTable.Scan(func(r *Room) bool {
		if r.Info.Category == id {
			if why = s.FeedTable.Behind(r.ID, id, &g.Info, s.Head.Awaited, now); why != "" {
				why = fmt.Sprintf("room %q: %s", r.Info.Name, why)
			}
		}
		return why == ""
	})
	return why
}

// Feed returns a compliance feed, also one that was removed.
func (s *State) Feed(name string) (Feed, bool) { return s.FeedTable.Feed(name) }

// Feeds returns all feeds by name, also those that were removed.
func (s *State) Feeds() iter.Seq[Feed] { return s.FeedTable.All() }
