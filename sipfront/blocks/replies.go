package blocks

import (
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/sipfront/internal/display"
	"parley/sipfront/xccos"
)

// XCCOS has no replies, reactions or pins, so clients get them in words.

// Quoted names a message by its author and its first words, or without a text by its time. by is empty if the message is not kept.
func Quoted(st *chat.State, by event.Principal, at event.Time, text string) string {
	return display.Reference{By: by, At: at, Quote: text}.Quoted(st)
}

// Reply returns the text of a message that answers a quoted one.
func Reply(quoted, text string) string { return display.Reply(quoted, text) }

// Reacted says what a reaction does to a quoted message.
func Reacted(e *event.Reacted, quoted string) string { return display.Reacted(e, quoted) }

// Pinned says the same of a pin.
func Pinned(e *event.Pinned, quoted string) string { return display.Pinned(e, quoted) }

// Remark is a line of a user that is no message of the room, and so has no id.
func Remark(st *chat.State, room event.RoomID, by event.Principal, at event.Time, text string) *xccos.Post {
	return display.Remark(st, room, by, at, text)
}

// Annotated returns the text of a message in the history, with a last line for its pin and its reactions.
func Annotated(text string, pinned bool, reactions []history.Count) string {
	return display.Annotated(text, pinned, reactions)
}
