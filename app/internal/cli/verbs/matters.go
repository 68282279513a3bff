package verbs

import (
	"net/http"

	"parley/projections/chat/roles"
)

// inHold is an option of the compliance searches.
var inHold = Option{Name: "hold", Value: "HOLD",
	Help: "only what this legal hold covers, in the place of people and rooms; its terms do not apply"}

// matters returns the commands for the terms, marks and exports of a legal hold.
func matters() []Verb {
	ofHold := func(v Verb, method, path string, right roles.Action) Verb {
		v.Arg, v.ArgWord, v.ArgFlag = One, "HOLD", "identity"
		v.Method, v.Path, v.Right = method, "/holds/{}/"+path, right
		return v
	}
	room := Option{Name: "room", Value: "ROOM", Required: true, Help: "the room of the messages"}
	ids := Option{Name: "id", Field: "message_id", Fields: "message_ids", Kind: Numbers, Value: "IDS", Min: 1,
		Required: true, Help: "the ids of the messages, as 'parley message find' shows them"}
	return []Verb{
		ofHold(Verb{Words: "hold matter", Short: "Show the search terms, marked messages and exports of a legal hold",
			Options: []Option{Purpose},
		}, http.MethodGet, "matter", roles.HoldRead),
		ofHold(Verb{Words: "hold terms", Short: "Set the search terms that narrow the exports of a legal hold",
			Long: "`parley case export --hold` produces the hits of the terms, their threads and the messages around " +
				"them, and only lists the other messages. The hold keeps as much as before.",
			Options: []Option{{Name: "filter", Field: "terms", Value: "TERMS", Required: true,
				Help: `a query or a list as for 'parley message find'; "" to export all that the hold covers`}},
			Done: "the terms of hold {hold} are set (event {offset})",
		}, http.MethodPut, "terms", roles.HoldChange),
		ofHold(Verb{Words: "hold mark", Short: "Mark messages that the exports of a legal hold produce or withhold",
			Long: "A mark applies to all versions of a message, whether or not the message has the hold's terms.",
			Options: []Option{room, ids,
				{Name: "as", Field: "mark", Value: "MARK", Values: []string{"produce", "withhold"}, Required: true,
					Help: "what the exports do with the messages"},
				{Name: "reason", Value: "TEXT",
					Help: "why; the recipient reads the reason of a withheld message in the privilege log"}},
			Done: "messages marked in hold {hold}: {messages} (event {offset})",
		}, http.MethodPost, "marks", roles.HoldChange),
		ofHold(Verb{Words: "hold unmark", Short: "Take the marks of a legal hold off messages",
			Options: []Option{room, ids}, Fixed: map[string]any{"mark": ""},
			Done: "messages unmarked in hold {hold}: {messages} (event {offset})",
		}, http.MethodPost, "marks", roles.HoldChange),
	}
}
