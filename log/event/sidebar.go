package event

// The ids of the topic feeds that every user has.
const (
	TopicFeedWords     = "words"     // messages with one of Preferences.Words
	TopicFeedImportant = "important" // messages with high importance
)

// TopicFeed is a search that a user has named.
type TopicFeed struct {
	ID     string      `wire:"1"`
	Name   string      `wire:"2"`
	Search SavedSearch `wire:"3"`
	Notify bool        `wire:"4"`
	Since  Offset      `wire:"5"` // the last event when it was created; only later matches can be new
}

// SavedSearch is a search whose rooms and people stay the same when they get other names.
type SavedSearch struct {
	Text    string      `wire:"1"` // as typed, without from: and in:
	Rooms   []RoomID    `wire:"2"`
	Authors []Principal `wire:"3"`
	At      Time        `wire:"4"` // when Authors had these addresses
	Zone    string      `wire:"5"` // of the days in Text, as in QuietHours; empty: UTC
}

// Section is a named group of rooms in a user's side bar.
type Section struct {
	ID    string   `wire:"1"`
	Name  string   `wire:"2"`
	Rooms []RoomID `wire:"3"`
}

// SidebarSet replaces the own topic feeds and sections of Meta.By. Both are in the order in which they are shown.
//
//wiregen:kind 146
type SidebarSet struct {
	TopicFeeds []TopicFeed `wire:"1" hidden:"body"`
	Sections   []Section   `wire:"2" hidden:"body"`
}

func (*SidebarSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.6", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: ContentSearch, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsAnyRoom, Sentence: "Changed own topic feeds or sections",
	}
}

// TopicFeedSeen says which matches of a topic feed are no longer new to Meta.By. Other events record what was shown.
//
//wiregen:kind 147
type TopicFeedSeen struct {
	TopicFeed string `wire:"1" hidden:"label"`
	UpTo      Offset `wire:"2"` // 0: the topic feed is gone
}

func (*TopicFeedSeen) traits() KindTraits {
	return KindTraits{
		Since: "v0.6", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: "Marked a topic feed as seen",
	}
}
