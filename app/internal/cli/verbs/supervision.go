package verbs

import (
	"net/http"

	"parley/projections/chat/roles"
)

// ReviewContextPath is the route that displays review items.
const ReviewContextPath = "/review/context"

func supervisions() []Verb {
	return []Verb{
		{Words: "supervision set", Arg: One, ArgWord: "NAME", ArgFlag: "identity",
			Short: "Create or change a supervision: whose messages are sampled, and who reviews them",
			Long: "At the end of each period, the pool draws a random sample of what the supervised people posted.\n" +
				"The sample and their matches of content policies go to the reviewers.\n\n" +
				"A new supervision starts at once. Its defaults are --sample 2% --at-least 1 --every 1d --due 7d.\n" +
				"A change of the reviewers applies at once, and any other change from the next period.",
			Method: http.MethodPut, Path: "/supervisions/{}", Right: roles.SupervisionChange,
			Options: []Option{
				{Name: "user", Kind: Words, Value: "PEOPLE",
					Help: "all who are supervised: addresses, group:NAME, units or domain:NAME, separated by commas"},
				{Name: "reviewers", Kind: List, Value: "ADDRESSES", Help: "reviewers"},
				{Name: "sample", Value: "PERCENT", Help: "share of the messages that is drawn, such as 2% or 0.5%"},
				{Name: "at-least", Kind: Number, Value: "N",
					Help: "minimum number of each author's messages in the sample of a period"},
				{Name: "files", Kind: Flag, Help: "also queue every message with a file, which no policy can read"},
				{Name: "every", Value: "DURATION", Help: "length of a period, such as 1d"},
				{Name: "due", Value: "DURATION", Help: "time in the queue after which an item is overdue, such as 7d"},
				{Name: "create", Kind: Switch, Help: "fail if the supervision exists"},
				revision("supervision"), asObject,
			}},
		{Words: "supervision get", Arg: OneOrAll, ArgWord: "NAME", ArgFlag: "identity",
			Short:  "Show a supervision, or all supervisions",
			Method: http.MethodGet, Path: "/supervisions", Right: roles.SupervisionRead,
			Options: []Option{
				{Name: "removed", Kind: Switch, Query: true,
					Help: "include removed supervisions whose items are all closed"},
				both(asObject),
			},
			Columns: []Column{{"SUPERVISION", "name"}, {"SAMPLE", "sample"}, {"EVERY", "every"}, {"DUE", "due"},
				{"REVIEWERS", "reviewers"}, {"OPEN", "open"}, {"OVERDUE", "overdue"}, {"REMOVED", "removed"}}},
		{Words: "supervision rm", Arg: One, ArgWord: "NAME", ArgFlag: "identity",
			Short:  "End a supervision after its current period",
			Long:   "The sample of the current period is still drawn, and open items stay with their reviewers.",
			Method: http.MethodDelete, Path: "/supervisions/{}", Right: roles.SupervisionChange,
			Question: "End supervision %s after its current period?",
			Done:     "supervision {removed} ends with its current period (event {offset})"},
	}
}

func reviews() []Verb {
	return []Verb{
		{Words: "review list", Short: "List the items that you can review",
			Long: "Reported messages that wait come first. With --verdict, the table has notes and actions.\n" +
				"--csv writes all selected items, with their notes, earlier verdicts and actions.",
			Method: http.MethodGet, Path: "/review/items", Right: roles.Review, Slow: true,
			Options: []Option{
				{Name: "supervision", Value: "NAME", Query: true,
					Help: "only the items of this supervision; 0 is the queue of the compliance officers"},
				{Name: "status", Value: "STATUS", Query: true, Default: "open",
					Values: []string{"open", "escalated", "overdue", "closed", "kept", "all"},
					Help:   "which items; kept are the violations that are not released"},
				{Name: "verdict", Value: "VERDICT", Query: true,
					Values: []string{"no-issue", "false-positive", "violation", "escalated"},
					Help:   "only items with this latest verdict; it implies their status",
					Columns: []Column{{"ITEM", "item"}, {"SOURCES", "sources[]"}, {"AUTHOR", "author"},
						{"WRITTEN", "at"}, {"VERDICT", "verdict"}, {"ACTIONS", "action_summary"}, {"NOTE", "note"}}},
				{Name: "author", Also: "user", Kind: Words, Value: "AUTHORS", Query: true,
					Help: "only texts by these people, separated by commas"},
				{Name: "policy", Value: "NAME", Query: true, Help: "only matches of this content policy"},
				{Name: "since", Kind: Time, Value: "TIME", Query: true, Help: "only texts written from this time on"},
				{Name: "until", Kind: End, Value: "TIME", Query: true,
					Help: "only texts written up to this time; a date alone includes that day"},
				{Name: csv.Name, Kind: Switch, Query: true, Help: csv.Help},
				{Name: "after", Value: "ITEM", Query: true, Help: "continue after this item"},
				{Name: "result-size", Kind: Number, Value: "N", Max: 500, Query: true, Default: "25",
					Help: "maximum number of results"},
				Purpose,
			},
			Columns: []Column{{"ITEM", "item"}, {"SUPERVISION", "supervision"}, {"SOURCES", "sources[]"},
				{"ROOM", "room"}, {"AUTHOR", "author"}, {"WRITTEN", "at"}, {"STATUS", "status"},
				{"OVERDUE", "overdue"}, {"VERDICT", "verdict"}}},
		{Words: "review get", Arg: Several, ArgWord: "ITEM", ArgFlag: "identity", ArgKey: "item",
			Short: "Show items in their context",
			Long: "The audit log records the read. You can decide only items that were shown to you.\n" +
				"Matches of content policies are between [[ and ]], and > marks the message under review.",
			Method: http.MethodGet, Path: ReviewContextPath, Right: roles.Review, Slow: true,
			Options: []Option{
				{Name: "around", Kind: Number, Value: "N", Max: 10, Query: true, Default: "10",
					Help: "messages on either side; 0 also leaves out the thread"},
				Purpose,
			}},
		{Words: "review file", Arg: One, ArgWord: "ITEM", ArgFlag: "identity",
			Short:  "Write a file of an item's context to the standard output",
			Method: http.MethodGet, Path: "/review/items/{}/file", Right: roles.Review, File: true,
			Options: []Option{
				{Name: "file", Value: "ID", Query: true, Required: true, Help: "id of the file, from the item"},
				Purpose,
			}},
		{Words: "review close", Arg: Several, ArgWord: "ITEM", ArgFlag: "identity", ArgKey: "items",
			Short: "Record a verdict on items that were shown to you",
			Long: "Up to 50 items can be closed together, but no reports or blocked texts. Their verdicts are\n" +
				"marked as bulk. To correct a verdict, close the item again with --note: the audit log keeps both.",
			Method: http.MethodPost, Path: "/review/close", Right: roles.Review,
			Options: []Option{
				{Name: "verdict", Value: "VERDICT", Required: true, Help: "your decision",
					Values: []string{"no-issue", "false-positive", "violation"}},
				{Name: "note", Value: "TEXT", Help: "a violation needs the action taken, and a correction its reason"},
			},
			Done: "items closed as {verdict}: {count} (event {offset})"},
		{Words: "review escalate", Arg: One, ArgWord: "ITEM", ArgFlag: "identity",
			Short:  "Leave the verdict on an item to another person",
			Method: http.MethodPost, Path: "/review/items/{}/escalate", Right: roles.Review,
			Options: []Option{
				{Name: "note", Value: "TEXT", Required: true, Help: "what the next person should look at"},
			},
			Done: "the item is escalated: another reviewer or a compliance officer closes it (event {offset})"},
		{Words: "review hide", Arg: One, ArgWord: "ITEM", ArgFlag: "identity",
			Short: "Hide the message of an item from users",
			Long: "All versions and files are hidden, and nothing is erased. The item still needs a verdict.\n" +
				"The command warns if hiding can reveal who reported the message.",
			Method: http.MethodPost, Path: "/review/items/{}/hide", Right: roles.MessageHide, Slow: true,
			Question: AfterWarnings + "Hide the message of item %s from users, for good?",
			Done:     "the message is hidden from users; auditors, exports and feeds still get it"},
		{Words: "review hold", Arg: One, ArgWord: "ITEM", ArgFlag: "identity",
			Short: "Keep the text of an item with a legal hold",
			Long: "The hold keeps all that the author wrote or received on that day (UTC),\n" +
				"so it names no room or message.",
			Method: http.MethodPost, Path: "/review/items/{}/hold", Right: roles.HoldChange, Slow: true,
			Question: AfterWarnings + "Hold what the author of item %s wrote or received on that day?",
			Done:     `the legal hold "{hold}" keeps the text`},
		{Words: "review release", Arg: One, ArgWord: "ITEM", ArgFlag: "identity",
			Short:  "Let retention and user erase take the text that a violation keeps",
			Method: http.MethodPost, Path: "/review/items/{}/release", Right: roles.HoldChange,
			Question: "Release the text of item %s, which is erased within minutes if it has expired?",
			Done:     "the item no longer keeps its text (event {offset})"},
	}
}
