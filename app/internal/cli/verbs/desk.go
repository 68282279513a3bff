package verbs

import (
	"net/http"
	"slices"

	"parley/projections/chat/roles"
)

// Purpose is an option of all commands whose reads the log records.
var Purpose = Option{Name: "purpose", Value: "TEXT", Query: true,
	Help: "why you read this; the audit log records it with the read"}

// Options of the questions about the past.
var (
	since = Option{Name: "since", Kind: Time, Value: "TIME", Help: "only from this time on"}
	until = Option{Name: "until", Kind: End, Value: "TIME", Help: "only up to this time; a date alone includes that day"}
	csv   = Option{Name: "csv", Kind: Switch, Help: "write all rows as CSV, for a spreadsheet"}
)

// Via is accepted for the scripts that follow the manual of release 0.7.
var Via = Option{Name: "via", Kind: Switch, Help: "without effect: --csv always writes the credential of each read"}

// AllTexts is an option of the compliance searches.
var AllTexts = Option{Name: "all-texts", Kind: Flag, Query: true,
	Help: "also list what is no message, such as topics and blocked texts; on unless you give --all-texts=false"}

// FileContents is an option of the compliance searches.
var FileContents = Option{Name: "file-contents", Kind: Flag, Query: true,
	Help: "also find the words in the contents of files, and show excerpts; on unless you give --file-contents=false"}

// WithRooms is an option of the compliance searches.
var WithRooms = Option{Name: "with-rooms", Kind: Flag, Query: true,
	Help: "for the people named, also what they received or read; " +
		"on unless you give --with-rooms=false or --with-conversations"}

var matchClause = Option{Name: "match-clause", Value: "CLAUSE", Values: []string{"all", "or", "exact"},
	Help: "instead of operators: every word (all), any of the words (or), or the words as one phrase (exact)"}

// Options of the searches for the messages of people.
var (
	postedBy = Option{Name: "user", Also: "user-uri", Field: "user_uri", Kind: Words, Value: "AUTHORS",
		Help: "only what these people, the members of group:NAME in the period or the custodians of hold:NAME " +
			"wrote or received, separated by commas"}
	withTheirConversations = Option{Name: "with-conversations", Kind: Flag, Query: true,
		Help: "of what the people named received, list what others wrote to them in direct conversations"}
	withRoomsOnRequest = Option{Name: "with-rooms", Kind: Switch, Query: true,
		Help: "for the people named, also what they received or read in the room"}
)

// Reason is an option of all commands that can erase messages, or need a second administrator.
var Reason = Option{Name: "reason", Value: "TEXT", Query: true,
	Help: "why you do this; the audit log records it with the change"}

// desk returns the verbs for the questions of a compliance officer.
func desk() []Verb {
	ofRoom := func(v Verb, end string, right roles.Action) Verb {
		v.Arg, v.ArgWord, v.ArgFlag, v.Method, v.Path, v.Right = One, "ROOM", "identity", http.MethodGet, "/rooms/{}/"+end, right
		return v
	}
	id := func(name, help string) Option {
		return Option{Name: name, Kind: Number, Value: "N", Min: 1, Help: help}
	}
	size := Option{Name: "result-size", Kind: Number, Value: "N", Max: 500, Default: "25", Help: "how many to show"}
	at := Option{Name: "at", Kind: End, Value: "TIME", Help: "as it was at this time; a date alone means the end of that day"}
	as := func(o Option, field string) Option {
		o.Field = field
		return o
	}
	inRooms := Option{Name: "room", Kind: Words, Value: "ROOMS", Help: "only in these rooms, or in those of --category"}
	inCategories := Option{Name: "category", Kind: Words, Value: "CATEGORIES", Help: "only in their rooms"}
	return []Verb{
		{Words: "message find", Short: "Show a page of the messages of all rooms, by the time of posting", Method: http.MethodGet, Path: "/messages/page", Right: roles.MessageRead,
			Long: "It lists the newest messages first, with or without --filter. Combine words and phrases with " +
				"AND, OR, NOT, NEAR/5 and brackets, as in '(merger OR \"next year\") NOT lunch'. " +
				"The audit log records which messages were shown.",
			Options: query(Option{Name: "filter", Also: "words", Value: "WORDS",
				Help: "only messages with these words or phrases; a list finds any of its lines"},
				matchClause,
				postedBy, withTheirConversations, WithRooms, AllTexts, FileContents, inHold, csv,
				inRooms, inCategories,
				as(since, "start_date"), as(until, "end_date"), Option{Name: "oldest-first", Kind: Switch, Help: "begin with the oldest message"},
				id("after", "continue after the hit with this offset, which is the last column"), size),
			Columns: []Column{{"AT", "at"}, {"ROOM", "room_name"}, {"ID", "message_id"}, {"BY", "by"}, {"TEXT", "text"},
				{"EDIT-OF", "replaces"}, {"OFFSET", "offset"}}},
		{Words: "message unsearched", Short: "List the files whose words a search can miss", Slow: true,
			Method: http.MethodGet, Path: "/messages/unsearched", Right: roles.MessageRead,
			Long: "These are the files that the pool has not wholly read, such as scans, ZIP files and documents " +
				"with a password. `parley message file` fetches one.",
			Options: query(postedBy, withTheirConversations, WithRooms, inHold, csv, inRooms, inCategories,
				as(since, "start_date"), as(until, "end_date")),
			Columns: []Column{{"AT", "at"}, {"ROOM", "room_name"}, {"ID", "message_id"}, {"BY", "by"},
				{"NAME", "name"}, {"SIZE", "size"}, {"REASON", "reason"}, {"FILE", "file"}}},
		ofRoom(Verb{Words: "message context", Short: "Show a part of a room's conversation, by default its end",
			Long: "The table has the last version of each message. With --json each also has its earlier versions, its files, and who removed it.",
			Options: query(id("id", "around the message with this id"), Option{Name: "file", Value: "ID", Help: "around the first message with this file"},
				id("before", "before the message with this id"), id("after", "after the message with this id"),
				id("thread", "only the thread of the message with this id, from its beginning or from --after"),
				at, size, AllTexts),
			Columns: []Column{{"ID", "message_id"}, {"AT", "at"}, {"BY", "by"}, {"TEXT", "text"}}}, "conversation", roles.MessageRead),
		ofRoom(Verb{Words: "message file", Short: "Write a file that was shared in a room to the standard output", File: true,
			Options: query(Option{Name: "file", Value: "ID", Required: true,
				Help: "the id of the file, as 'parley message context --json' shows it"},
				Option{Name: "name", Value: "NAME", Help: "without effect here: a browser saves the file under it"})}, "file", roles.MessageRead),
		ofRoom(Verb{Words: "message readers", Short: "Show who got a message, a file, or anything of a room", Slow: true,
			Long: "PERHAPS says that the device may not have been listening, " +
				"that the audit log has a query that may select it, but not its result, " +
				"or that an erased message may have had the file.",
			Options: query(id("id", "only of the message with this id, with all its versions and files"), Option{Name: "file", Value: "ID", Help: "only of the file with this id"},
				since, until, csv, Via,
				Option{Name: "skip", Kind: Number, Value: "N", Help: "leave out the first N rows"}, resultSize),
			Columns: []Column{{"PERSON", "by"}, {"WAY", "way"}, {"FIRST", "first"}, {"LAST", "last"},
				{"TIMES", "times"}, {"PERHAPS", "perhaps"}, {"PURPOSE", "purpose"}},
		}, "readers", roles.LogRead),
		ofRoom(Verb{Words: "room past", Short: "Show the settings and lists that a room had at a time, and who was in it", Slow: true, Options: query(at)}, "past", roles.LogRead),
		{Words: "admin activity", Short: "Show what administrators did, or what people read, newest first", Method: http.MethodGet, Path: "/activity", Right: roles.LogRead, Slow: true,
			Options: query(
				Option{Name: "user", Kind: Words, Value: "PEOPLE",
					Help: "only what these people did: addresses, or admin:NAME"},
				Option{Name: "room", Value: "ROOMS"}.only("what names one of these rooms"),
				Option{Name: "about", Value: "TOPIC",
					Values: []string{"approvals", "archiving", "holds", "imports", "looks", "people", "reads",
						"refusals", "removals", "roles", "rooms", "supervision", "walls"},
					Help: "only this; reads are also those of users. Imported messages are shown only with imports"},
				since, until, id("before", "continue after the row with this offset, which is the first column"),
				size, csv, Via),
			Columns: []Column{{"OFFSET", "offset"}, {"AT", "at"}, {"BY", "by"}, {"WHAT", "what"}, {"MORE", "more"},
				{"ROOM", "room_name"}, {"WHY", "why"}}},
	}
}

// explained adds the options with which administrators say why.
func explained(all []Verb) []Verb {
	for i := range all {
		switch v := &all[i]; {
		case v.Right == roles.MessageRead || v.Right == roles.LogRead:
			v.Options = append(slices.Clip(v.Options), Purpose)
		case roles.Explained(v.Right) && !slices.ContainsFunc(v.Options, func(o Option) bool { return o.Name == Reason.Name }):
			v.Options = append(slices.Clip(v.Options), Reason)
		}
	}
	return all
}
