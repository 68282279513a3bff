package verbs

import (
	"net/http"

	"parley/projections/chat/roles"
)

// walls returns the verbs for walls, crossings and insider lists.
func walls() []Verb {
	ofWall := func(v Verb, method, end string) Verb {
		v.Arg, v.ArgWord, v.ArgFlag, v.ArgFind, v.Method, v.Path, v.Right = One, "WALL", "identity", "name or GUID", method, "/walls/{}"+end, roles.WallChange
		return v
	}
	ofRoom := func(v Verb, end string) Verb {
		v.Arg, v.ArgWord, v.ArgFlag, v.Method, v.Path, v.Right = One, "ROOM", "identity", http.MethodPost, "/rooms/{}/crossings"+end, roles.WallChange
		v.Options = append([]Option{{Name: "user", Value: "PERSON", Required: true, Help: "who crosses: alice@example.com, alice, or a display name"}}, v.Options...)
		return v
	}
	return []Verb{
		{Words: "wall new", Arg: Fresh, ArgWord: "NAME", ArgFlag: "name", ArgKey: "name",
			Short: "Make an information barrier between two groups of people", Slow: true,
			Long: "From then on no room can be read by both sides, at once or one after the other. " +
				"The barrier freezes the rooms that have both sides, counting\n" +
				"those who have written there and left, until `parley wall choose` gives each to one side.\n\n" +
				"--what-if shows those rooms and who would be put out. With --since it also replays the audit log, " +
				"and lists the messages that would have been refused.",
			Method: http.MethodPost, Path: "/walls", Right: roles.WallChange,
			Options: []Option{{Name: "between", Value: "PRINCIPAL", Required: true, Help: "one side: a group (Banking or group:Banking), a unit (its name or distinguished name), domain:NAME, or a person"},
				{Name: "and", Value: "PRINCIPAL", Required: true, Help: "the other side"},
				{Name: "exempt", Kind: Words, Value: "ROOMS", Help: "rooms that both sides may use, separated by commas"},
				{Name: "since", Kind: Time, Value: "TIME", Query: true,
					Help: "with --what-if: also show what the barrier would have done since this time"},
				{Name: "result-size", Kind: Number, Value: "N", Max: 100_000, Query: true, Default: "100", Help: "with --what-if: show at most N entries of each list; the counts are complete"}, Purpose}},
		{Words: "wall get", Arg: OneOrAll, ArgWord: "WALL", ArgFlag: "identity", ArgFind: "name or GUID",
			Short: "Show an information barrier with its frozen rooms and crossings, or all barriers",
			Long: "For one information barrier it also reads the audit log, and lists who has left a side and\n" +
				"which rooms of the other side they then used, who is on neither side and in rooms of both, and\n" +
				"what was read or written across the barrier through the admin API.",
			Method: http.MethodGet, Path: "/walls", Right: roles.WallRead, Columns: []Column{{"WALL", "wall"}},
			Slow: true,
			Options: []Option{{Name: "list-size", Kind: Number, Value: "N", Max: 1<<31 - 1, Query: true, Both: true,
				Default: "all", Help: "show at most N frozen rooms, and N entries of each list of people"},
				{Name: "brief", Kind: Switch, Query: true, Both: true, Help: "do not read the audit log"},
				both(Purpose)}},
		ofWall(Verb{Words: "wall set", Short: "Change the exempt rooms of an information barrier",
			Long:    "Both sides may use an exempt room. One that is no longer exempt is frozen.",
			Options: []Option{{Name: "exempt", Kind: List, Value: "ROOMS", Help: "exempt rooms"}, revision("barrier")}},
			http.MethodPatch, ""),
		ofWall(Verb{Words: "wall rm", Short: "Remove an information barrier",
			Long:     "Each side can then read the rooms of the other in which it has a role, with their history.",
			Question: "Remove information barrier %s?",
			Done:     "information barrier {removed} is removed (event {offset})"}, http.MethodDelete, ""),
		ofWall(Verb{Words: "wall choose", Short: "Give frozen rooms to one side of an information barrier",
			OneOf: [][]string{{"room", "all"}},
			Long: "That side can use the rooms again, with all that the other side has written there. " +
				"The other side stays out. A room never changes sides.",
			Options: []Option{{Name: "side", Value: "PRINCIPAL", Required: true,
				Help: "one of the two sides, as 'parley wall get' names it"},
				{Name: "room", Also: "rooms", Field: "rooms", Kind: Words, Value: "ROOMS",
					Help: "frozen rooms, separated by commas"},
				{Name: "all", Kind: Switch, Help: "all rooms that the barrier has frozen"}}}, http.MethodPost,
			"/choose"),
		ofRoom(Verb{Words: "wall cross", Short: "Apply for one person to cross the barriers of a room",
			Long: "The crossing has no effect until another administrator or compliance officer approves it " +
				"with `parley wall approve`. Then the person is a member, and can read the\n" +
				"whole history, until its end or until `parley wall end`.",
			Options: []Option{{Name: "reason", Value: "TEXT", Required: true,
				Help: "why this person needs the room; it appears in the insider list"},
				{Name: "until", Kind: End, Value: "TIME", Required: true, Help: "when the crossing ends, within 366 days; a date alone includes that day (UTC)"}},
			Done: "the crossing of {name} into room {room_name} waits for another administrator, who approves it with `parley wall approve`"}, ""),
		ofRoom(Verb{Words: "wall approve", Short: "Approve a wall crossing that somebody else has applied for",
			Options: []Option{revision("crossing")},
			Done:    "{name} can use room {room_name} until {until}: {reason}"}, "/approve"),
		ofRoom(Verb{Words: "wall end", Short: "End a wall crossing, or decline one that waits",
			Done: "the crossing of {removed} has ended (event {offset})"}, "/end"),
		{Words: "wall crossings", Short: "List the wall crossings that wait or are in force", Method: http.MethodGet,
			Path: "/crossings", Right: roles.WallRead,
			Columns: []Column{{"ROOM", "room_name"}, {"PERSON", "user"}, {"STATE", "state"}, {"UNTIL", "until"}, {"APPLICANT", "asked_by"}, {"APPROVER", "approved_by"}, {"REASON", "reason"}}},
		{Words: "wall insiders", Arg: One, ArgWord: "ROOM", ArgFlag: "identity",
			Short: "Show the insider list of a room: who could read it, from when and why, and who did", Slow: true,
			Long: "It works for any room, also one without an information barrier or one that was removed. " +
				"A row is a period in which somebody could read the room, or one way in\nwhich they did, " +
				"with the first and the last time.",
			Method: http.MethodGet, Path: "/rooms/{}/insiders", Right: roles.LogRead,
			Options: query(since, until, csv, Via, skip, resultSize),
			Columns: []Column{{"NAME", "name"}, {"PERSON", "by"}, {"WHAT", "what"}, {"FROM", "from"}, {"TO", "to"},
				{"TIMES", "times"}, {"PERHAPS", "perhaps"}, {"WHY", "why"}}},
	}
}
