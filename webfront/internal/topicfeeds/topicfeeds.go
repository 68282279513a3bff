// Package topicfeeds turns a user's topic feeds, built-in and own, into queries of the search. The same query fills a
// topic feed from the index, counts its new matches, and decides whether an arriving message matches.
package topicfeeds

import (
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"parley/internal/front/access/gate"
	"parley/internal/front/people"
	"parley/log/event"
	"parley/projections/chat"
	"parley/search"
)

// Feed is a topic feed that can have matches. It keeps no room state in memory.
type Feed struct {
	search.Matcher
	ID      string
	BuiltIn bool
	Notify  bool
	Asked   gate.Asked          // what the audit log gets
	Query   search.MessageQuery // for the index
	Version uint64              // changes with what the topic feed selects
}

// IsUrgent reports whether the new matches of the topic feed are urgent.
func (f *Feed) IsUrgent() bool { return f.Notify || f.ID == event.TopicFeedImportant }

// Stored returns all topic feeds of a user, the built-in ones first. These have no name.
func Stored(st *chat.State, user event.Principal) []event.TopicFeed {
	preferences := st.Preferences(user)
	own, _ := st.Sidebar(user)
	important := event.SavedSearch{Text: gate.OnlyImportant}
	return append([]event.TopicFeed{
		{ID: event.TopicFeedWords, Notify: !preferences.MuteWords},
		{ID: event.TopicFeedImportant, Notify: !preferences.MuteImportant, Search: important},
	}, own.TopicFeeds...)
}

// Of returns those topic feeds of a user that can have matches. Opening another one shows the user why it has none.
func Of(st *chat.State, user event.Principal, names *people.NameWords) (feeds []*Feed) {
	for _, stored := range Stored(st, user) {
		if feed, err := Compile(st, user, &stored, names); err == nil {
			feeds = append(feeds, feed)
		}
	}
	return feeds
}

// Notifying returns those of some topic feeds that notify.
func Notifying(feeds []*Feed) []*Feed {
	return slices.DeleteFunc(slices.Clone(feeds), func(f *Feed) bool { return !f.Notify })
}

// MayNotify reports, without compiling them, whether Notifying may find any among the topic feeds of a user.
func MayNotify(st *chat.State, user event.Principal) bool {
	return slices.ContainsFunc(Stored(st, user), func(feed event.TopicFeed) bool {
		return feed.Notify && (feed.ID != event.TopicFeedWords || len(st.Preferences(user).Words) > 0)
	})
}

var versionSeed = maphash.MakeSeed()

// Compile refuses a topic feed whose search is not valid.
func Compile(st *chat.State, user event.Principal, stored *event.TopicFeed, names *people.NameWords) (*Feed, error) {
	asked, refusal := gate.AskSaved(st, user, &stored.Search)
	if refusal != nil {
		return nil, refusal
	}
	feed := &Feed{ID: stored.ID, BuiltIn: stored.Name == "", Notify: stored.Notify, Asked: asked}
	feed.Query = QueryOf(st, user, &asked, names)
	if stored.ID == event.TopicFeedWords {
		feed.Query.AnyPhrase = st.Preferences(user).Words
		text := `"` + strings.Join(feed.Query.AnyPhrase, `" "`) + `"`
		text = strings.ToValidUTF8(text[:min(len(text), chat.MaxQueryBytes)], "")
		feed.Asked.Query = event.Query{Text: text, Match: event.MatchOr}
	}
	live := feed.Query
	live.By, live.During = st.People().Find(live.By...).Split()
	feed.Version = maphash.String(versionSeed, fmt.Sprintf("%s %#v", feed.ID, live))
	var err error
	if feed.Matcher, err = search.NewMatcher(live); err != nil {
		return nil, chat.Refuse(chat.CodeInvalid, "%v", err)
	}
	return feed, nil
}

// QueryOf returns the query for what a user has asked. A name in it also finds the mentions of that person.
func QueryOf(st *chat.State, user event.Principal, asked *gate.Asked, names *people.NameWords) search.MessageQuery {
	query := search.MessageQuery{Text: asked.Text, Rooms: asked.Rooms, By: asked.Authors, From: asked.From,
		HasFile: asked.HasFile, Important: asked.Important, Parts: search.Beginnings}
	if asked.Match == event.MatchBoolean {
		query.Match = search.Boolean
	}
	if asked.To != 0 {
		query.To = asked.To + 1 // the index excludes the end
	}
	query.SetSynonyms(func(name string) []string { return names.Mentions(st, user, name) })
	return query
}
