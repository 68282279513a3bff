package adminapi

import "parley/log/event"

// Bot is a bot account.
type Bot struct {
	User    event.Principal `json:"user"`
	Name    string          `json:"name"`
	Kind    string          `json:"kind" doc:"bot: its newest token is for all rooms; webhook: for one; empty: none"`
	Room    string          `json:"room" doc:"of a webhook"`
	Since   string          `json:"since" doc:"when its newest token was issued"`
	Enabled bool            `json:"enabled"`

	PasswordSet bool `json:"password_set" doc:"then only the password gets it a token"`

	IssuedBy event.Principal `json:"issued_by,omitempty" doc:"the administrator who got its newest token"`
}

// NewBot is the request for a bot or an incoming webhook.
type NewBot struct {
	Name    string `json:"name" doc:"shown beside its messages; the address has hyphens in place of its blanks"`
	Room    string `json:"room,omitempty" doc:"it becomes a member, which needs the right to change rooms"`
	Webhook bool   `json:"webhook,omitempty" doc:"the token is only for that room, and has an incoming webhook"`
}

// NewBotToken is the request for another token. Without a field, the token is for the same rooms as the last one.
type NewBotToken struct {
	Room     string `json:"room,omitempty" doc:"the token is only for this room, and has an incoming webhook"`
	AllRooms bool   `json:"all_rooms,omitempty" doc:"the token is for all rooms of the account"`
}

// BotSecret is a new token of a bot account. The pool cannot show it again.
type BotSecret struct {
	User    event.Principal `json:"user"`
	Token   string          `json:"token"`
	Webhook string          `json:"webhook,omitempty" doc:"URL of the incoming webhook; it contains the token"`
	Try     string          `json:"try" doc:"a shell command that uses the token"`
}

// BotRemoved is the answer to the removal of a bot account.
type BotRemoved struct {
	User   event.Principal `json:"user"`
	Offset event.Offset    `json:"offset"`
}
