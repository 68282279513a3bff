package personal

import (
	"slices"

	"parley/log/event"
	"parley/projections/internal/table"
)

// seenPosition is the last event.TopicFeedSeen of a topic feed.
type seenPosition struct {
	topicFeed string       `wire:"1"`
	upTo      event.Offset `wire:"2"`
}

// Sidebar returns the event that is in force for a user, with its offset, or 0. The caller must not change the lists.
func (b *Book) Sidebar(user event.Principal) (event.SidebarSet, event.Offset) {
	p, _ := b.preferences.Value(user)
	return event.SidebarSet{TopicFeeds: p.topicFeeds, Sections: p.sections}, p.sidebarAt
}

// SetSidebar replaces the topic feeds and sections of a user with those of the event at an offset.
func (b *Book) SetSidebar(save table.Saver, user event.Principal, to event.SidebarSet, at event.Offset) {
	b.change(save, user, func(p *preferences) {
		p.topicFeeds, p.sections, p.sidebarAt = to.TopicFeeds, to.Sections, at
	})
}

// SetSeen applies a TopicFeedSeen. It does not look at the topic feeds, which a replay may find erased.
func (b *Book) SetSeen(save table.Saver, user event.Principal, e *event.TopicFeedSeen) {
	b.change(save, user, func(p *preferences) {
		isSame := func(s seenPosition) bool { return s.topicFeed == e.TopicFeed }
		p.seen = slices.DeleteFunc(slices.Clone(p.seen), isSame)
		if e.UpTo != 0 {
			p.seen = append(p.seen, seenPosition{e.TopicFeed, e.UpTo})
		}
	})
}

// Seen returns the offset after which the matches of a topic feed are new to a user.
func (b *Book) Seen(user event.Principal, topicFeed string) (upTo event.Offset, exists bool) {
	p, _ := b.preferences.Value(user)
	switch i := slices.IndexFunc(p.topicFeeds, func(f event.TopicFeed) bool { return f.ID == topicFeed }); {
	case i >= 0:
		upTo = p.topicFeeds[i].Since
	case topicFeed != event.TopicFeedWords && topicFeed != event.TopicFeedImportant:
		return 0, false
	}
	for _, s := range p.seen {
		if s.topicFeed == topicFeed {
			upTo = max(upTo, s.upTo)
		}
	}
	return upTo, true
}
