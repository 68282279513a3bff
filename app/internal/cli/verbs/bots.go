package verbs

import (
	"net/http"

	"parley/projections/chat/roles"
)

func bots() []Verb {
	return []Verb{
		{Words: "bot new", Arg: Fresh, ArgWord: "NAME", ArgFlag: "name", ArgKey: "name",
			Short:  "Make a bot or an incoming webhook, and show its token once",
			Long:   "The bot gets an account without a password. Only an administrator can use --room.",
			Method: http.MethodPost, Path: "/bots", Right: roles.UserChange,
			Options: []Option{
				{Name: "room", Value: "ROOM", Help: "room of which the bot becomes a member"},
				{Name: "webhook", Kind: Switch, Help: "make an incoming webhook, whose token is only for that room"},
			}},
		{Words: "bot list", Short: "Show the bots and incoming webhooks",
			Method: http.MethodGet, Path: "/bots", Right: roles.UserRead,
			Columns: []Column{
				{"USER", "user"}, {"NAME", "name"}, {"KIND", "kind"}, {"ROOM", "room"}, {"SINCE", "since"},
				{"ISSUED-BY", "issued_by"},
			}},
		{Words: "bot token", Arg: One, ArgWord: "NAME", ArgFlag: "identity",
			Short:  "Replace the token of a bot or an incoming webhook",
			Long:   "The earlier token ends at once. Without an option, the new token is for the same rooms.",
			Method: http.MethodPost, Path: "/bots/{}/token", Right: roles.UserChange,
			Options: []Option{
				{Name: "room", Value: "ROOM", Help: "make an incoming webhook, which can only post into this room"},
				{Name: "all-rooms", Kind: Switch, Help: "the token is for all rooms of the account"},
			}},
		{Words: "bot rm", Arg: One, ArgWord: "NAME", ArgFlag: "identity",
			Short:  "Remove a bot or an incoming webhook; its messages stay",
			Method: http.MethodDelete, Path: "/bots/{}", Right: roles.UserChange,
			Question: "Remove the bot %s?", Done: "removed {user} (event {offset})"},
	}
}
