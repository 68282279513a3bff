package chatcmd

import "parley/log/event"

// IssueBotToken replaces the tokens of a bot account by a new one.
type IssueBotToken struct {
	User    event.Principal `wire:"1"`
	SignIn  event.SignInID  `wire:"2"`
	ForRoom event.RoomID    `wire:"3"` // empty: all rooms
	SHA256  []byte          `wire:"4"`
}

// CreateBot creates the bot account Token.User, lets it post in a room, and issues its first token.
type CreateBot struct {
	Token IssueBotToken `wire:"1"`
	Name  string        `wire:"2"` // the display name
	Room  event.RoomID  `wire:"3"` // may be empty
}

// ListMembers records that a bot lists the members of a room.
type ListMembers struct {
	Room event.RoomID `wire:"1"`
}
