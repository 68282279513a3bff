package adminapi

import (
	"parley/internal/text/excerpt"
	"parley/log/event"
)

// MessageQuery selects messages of a room. Missing fields do not restrict it.
type MessageQuery struct {
	Filter        string   `json:"filter,omitempty" doc:"words separated by blanks"`
	MatchClause   string   `json:"match_clause,omitempty" doc:"all (default): every word; or: any word; exact: the words as one phrase"`
	CaseSensitive bool     `json:"case_sensitive,omitempty"`
	StartDate     string   `json:"start_date,omitempty" doc:"posted at or after, RFC 3339"`
	EndDate       string   `json:"end_date,omitempty" doc:"posted at or before, RFC 3339"`
	UserURI       []string `json:"user_uri,omitempty" doc:"posted by one of these"`
	ID            *uint64  `json:"id,omitempty" doc:"only the message with this message_id"`
	IDs           []uint64 `json:"ids,omitempty" doc:"only the messages with these message_ids, and that of id"`
}

// RemoveMessages is the body of POST /rooms/{room}/messages/remove: Remove-CsPersistentChatMessage.
type RemoveMessages struct {
	MessageQuery
	All            bool    `json:"all,omitempty" doc:"all messages of the room; needed if no other field selects any"`
	Remove         bool    `json:"remove,omitempty" doc:"remove the messages instead of replacing them"`
	ReplaceMessage *string `json:"replace_message,omitempty" doc:"replacement text; default: This message was replaced by the Persistent Chat administrator."`
	Hide           bool    `json:"hide,omitempty" doc:"only hide the messages and their files from users: nothing is erased, so neither a legal hold nor a shortest retention refuses it"`
}

// MessagesRemoved is the answer to requests that remove messages or clear a room.
type MessagesRemoved struct {
	Room     string       `json:"room"`
	Messages int          `json:"messages" doc:"number of messages removed by this request; each version of a message counts"`
	Offset   event.Offset `json:"offset" doc:"offset of the last event; 0: there was nothing to remove"`
	Note     string       `json:"note,omitempty" doc:"for people: where copies stay"`
	Deferred bool         `json:"deferred,omitempty" doc:"deletion is paused, so nothing is erased yet"`
}

// ReceiptConfirmsGuess is in the note on a removal if a receipt without a salt can cover one of its messages.
const ReceiptConfirmsGuess = "an archive feed has delivered a short text, its receipt in the audit log can confirm a " +
	"guess of that text"

// EraseSearches is the body of POST /searches/erase.
type EraseSearches struct {
	Offsets []event.Offset `json:"offsets,omitempty" doc:"of the events that record the searches; at most 100"`
	Offset  *event.Offset  `json:"offset,omitempty" doc:"of one such event"`
}

// SearchesErased is the answer to EraseSearches.
type SearchesErased struct {
	Searches int          `json:"searches" doc:"number of searches that lose their words"`
	Offset   event.Offset `json:"offset" doc:"offset of the event that records the erasure"`
	Deferred bool         `json:"deferred,omitempty" doc:"deletion is paused, so nothing is erased yet"`
	Note     string       `json:"note,omitempty" doc:"for people: when a deferred erasure follows"`
}

// ClearRoom is the body of POST /rooms/{room}/clear: Clear-CsPersistentChatRoom.
type ClearRoom struct {
	EndDate *string `json:"end_date" doc:"remove messages posted at or before this time, RFC 3339; required"`
}

// Message is a message of a room.
type Message struct {
	Room   string          `json:"room"`
	ID     uint64          `json:"message_id"`
	Offset event.Offset    `json:"offset"`
	At     string          `json:"at"`
	By     event.Principal `json:"by"`
	Alert  bool            `json:"alert"`
	Title  string          `json:"title" doc:"title of a story"`
	Body   string          `json:"body"`
	Erased bool            `json:"erased"`
	event.Traits

	ImportedBy event.Principal `json:"imported_by,omitempty" doc:"who imported the message; without it, the author posted it here"`
	Bot        bool            `json:"bot,omitempty" doc:"it was sent with a token"`
	ByAdmin    bool            `json:"by_admin,omitempty" doc:"an administrator has put this text in the place of the author's"`
	Replaces   uint64          `json:"replaces,omitempty" doc:"message_id of the message that this one corrects, or that its author has withdrawn"`
	Withdrawn  bool            `json:"withdrawn,omitempty" doc:"the author has withdrawn the message that is named in replaces"`
	Newest     uint64          `json:"newest,omitempty" doc:"message_id of the newest version, which users see; without it, it is this one"`

	Links    *[]MessageLink `json:"links,omitempty" doc:"its files and other links"` // a pointer, so that messages can be compared
	RTFWords string         `json:"rtf_words,omitempty" doc:"what its RTF form says, if that is something else than body"`
	Unlogged bool           `json:"unlogged,omitempty" doc:"the history was off: only the log has the message"`

	Pinned    bool              `json:"pinned,omitempty" doc:"only of a first version"`
	Reactions *[]event.Reaction `json:"reactions,omitempty" doc:"only of a first version; those that were taken back are in the log"`

	Hidden bool `json:"hidden,omitempty" doc:"an administrator has hidden it from users"`
}

// MessageLink is a file or another link in a message.
type MessageLink struct {
	Kind event.LinkKind `json:"kind" doc:"file, url or room"`
	Name string         `json:"name" doc:"as users see it"`
	URI  string         `json:"uri"`
}

// FoundMessage is a line of GET /messages.
type FoundMessage struct {
	Message
	RoomName string          `json:"room_name"`
	Author   event.Principal `json:"author" doc:"the same as by"`
	Text     string          `json:"text" doc:"the same as body"`

	Kind string `json:"kind,omitempty" doc:"if it is no message: room_change, upload, blocked or text"`

	// Excerpts is a pointer, so that the struct stays comparable.
	Excerpts *[]excerpt.OfFile `json:"excerpts,omitempty" doc:"with file_contents: of its files that have the words"`
	// Originals is a pointer for the same reason.
	Originals *[]Original `json:"originals,omitempty" doc:"the messages that it forwards"`
}
