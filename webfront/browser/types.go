package browser

import (
	"parley/webfront/browser/internal/pagestream"
	"parley/webfront/browser/internal/view"
)

// Person is a user.
type Person = view.Person

// Me is the user who has signed in, with the limits that matter to clients.
type Me = view.Me

// Preferences are what a user has chosen for all devices.
type Preferences = view.Preferences

// QuietHours is the part of each day in which a user does not want to be disturbed.
type QuietHours = view.QuietHours

// SavedMessage is a message that a user has bookmarked.
type SavedMessage = view.SavedMessage

// Room is a room as one user sees it.
type Room = view.Room

// Message is a message of a room.
type Message = view.Message

// File is a file in a message.
type File = view.File

// Reactions are those to one message.
type Reactions = view.Reactions

// Reaction is an emoji below a message.
type Reaction = view.Reaction

// Replies sums up a thread.
type Replies = view.Replies

// MentionFinder is implemented by a Pool that has an index of mentions. Config.Mentions is then not used.
type MentionFinder = view.MentionFinder

// Told is an event of the stream. Which fields it has depends on its type.
type Told = pagestream.Told
