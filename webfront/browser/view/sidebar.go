package view

import (
	"parley/internal/front/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/topicfeeds"
)

// TopicFeed is a named search in a user's side bar.
type TopicFeed struct {
	ID      string `json:"id"`
	BuiltIn bool   `json:"built_in,omitempty"` // it has no name
	Name    string `json:"name,omitempty"`
	Query   string `json:"query,omitempty"` // with today's names of rooms and people
	Notify  bool   `json:"notify"`
}

// Section is a named group of rooms in a user's side bar.
type Section struct {
	ID    string         `json:"id"`
	Name  string         `json:"name"`
	Rooms []event.RoomID `json:"rooms"` // the user's list may lack some
}

func topicFeedsOf(st *chat.State, user event.Principal) []TopicFeed {
	var feeds []TopicFeed
	for _, f := range topicfeeds.Stored(st, user) {
		feeds = append(feeds, TopicFeed{ID: f.ID, BuiltIn: f.Name == "", Name: f.Name,
			Query: gate.Typed(st, user, &f.Search), Notify: f.Notify})
	}
	return feeds
}

func sectionsOf(st *chat.State, user event.Principal) (sections []Section) {
	own, _ := st.Sidebar(user)
	for _, s := range own.Sections {
		sections = append(sections, Section{ID: s.ID, Name: s.Name, Rooms: append([]event.RoomID{}, s.Rooms...)})
	}
	return sections
}
