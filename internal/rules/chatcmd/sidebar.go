package chatcmd

import "parley/log/event"

// Limits of what a user keeps in the side bar. Each change writes all of it to the log.
const (
	MaxTopicFeeds            = 20 // beside the built-in ones
	MaxTopicFeedRooms        = 100
	MaxSections              = 20
	MaxSectionRooms          = 500 // in all sections together
	MaxSidebarNameCharacters = 60
)

// SidebarChange is what can be done to both a topic feed and a section. What a change does not name stays as it is, so
// that two devices do not undo each other's changes.
type SidebarChange struct {
	ID     string `wire:"1"`
	Create bool   `wire:"2"` // if it does not exist
	Remove bool   `wire:"3"`
	Rename bool   `wire:"4"`
	Name   string `wire:"5"`
	Move   bool   `wire:"6"`
	Before string `wire:"7"` // with Move: the id of the one that is to follow it; empty: none
}

// ChangeTopicFeed creates, changes or removes one of the own topic feeds of By. The caller checks the search's syntax.
type ChangeTopicFeed struct {
	SidebarChange `wire:"1"`
	SetSearch     bool              `wire:"2"`
	Search        event.SavedSearch `wire:"3"`
	SetNotify     bool              `wire:"4"`
	Notify        bool              `wire:"5"`
}

// ChangeSection creates, changes or removes a section of By.
type ChangeSection struct {
	SidebarChange `wire:"1"`
	AddRooms      []event.RoomID `wire:"2"` // they leave their former sections
	RemoveRooms   []event.RoomID `wire:"3"`
}

// SeeTopicFeed says that By has seen the matches of a topic feed up to an event. The position never moves back.
type SeeTopicFeed struct {
	ID   string       `wire:"1"`
	UpTo event.Offset `wire:"2"`
	Back bool         `wire:"3"` // the position only goes back, to undo a move
}
