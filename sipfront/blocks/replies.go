package blocks

import (
	"cmp"
	"fmt"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/sipfront/xccos"
)

// XCCOS has no replies, reactions or pins, so clients get them in words.

// quoteLength is how many characters of a message a quote has.
const quoteLength = 80

// Quoted names a message by its author and its first words, or without a text by its time. by is empty if the message is not kept.
func Quoted(st *chat.State, by event.Principal, at event.Time, text string) string {
	if by == "" {
		return "an earlier message"
	}
	author, name := st.Author(by, at)
	who := "the message of " + Name(cmp.Or(name, author.Address()))
	words := []rune(strings.Join(strings.Fields(text), " "))
	if len(words) == 0 {
		return who + at.UTC().Format(" from 2006-01-02 15:04 UTC")
	}
	if len(words) > quoteLength {
		words = append(words[:quoteLength], '…')
	}
	return who + ` "` + string(words) + `"`
}

// Reply returns the text of a message that answers a quoted one.
func Reply(quoted, text string) string {
	return strings.TrimSuffix("Reply to "+quoted+":\n"+text, "\n")
}

// Reacted says what a reaction does to a quoted message.
func Reacted(e *event.Reacted, quoted string) string {
	if e.Undone {
		return "Took back the reaction " + e.Emoji + " to " + quoted
	}
	return "Reacted with " + e.Emoji + " to " + quoted
}

// Pinned says the same of a pin.
func Pinned(e *event.Pinned, quoted string) string {
	if e.Undone {
		return "Unpinned " + quoted
	}
	return "Pinned " + quoted
}

// Remark is a line of a user that is no message of the room, and so has no id.
func Remark(st *chat.State, room event.RoomID, by event.Principal, at event.Time, text string) *xccos.Post {
	return &xccos.Post{ChanURI: chat.RoomURI(st.Domain(), room), Author: string(by), Display: displayName(st, by), TS: xccos.FormatTime(at), Text: text}
}

// Annotated returns the text of a message in the history, with a last line for its pin and its reactions.
func Annotated(text string, pinned bool, reactions []history.Count) string {
	var all []string
	if pinned {
		all = append(all, "pinned")
	}
	for _, n := range reactions {
		all = append(all, fmt.Sprint(n.Emoji, " ", n.People))
	}
	if len(all) == 0 {
		return text
	}
	return strings.TrimPrefix(text+"\n["+strings.Join(all, ", ")+"]", "\n")
}
