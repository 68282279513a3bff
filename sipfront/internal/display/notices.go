package display

import (
	"strings"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/projections/notices"
	"parley/sipfront/xccos"
)

// Omitted reports whether a notice is a reaction that SIP clients get only in the history. Each would be a line, and in
// a large room or an auditorium they would bury the messages.
func Omitted(st *chat.State, n *notices.Notice) bool {
	if _, reacted := n.News.(*notices.Reacted); !reacted {
		return false
	}
	r, _ := st.Room(n.Room)
	return r.Quiet || r.Info.Type == event.RoomAuditorium
}

// Live returns a message, a reaction or a pin as a post of its user. For other notices it returns nil.
func (c *Context) Live(st *chat.State, n *notices.Notice) *xccos.Post {
	switch news := n.News.(type) {
	case *notices.Posted:
		return new(c.Post(st, n.Room, new(history.Of(news.Event))))
	case *notices.Reacted:
		return Remark(st, n.Room, news.By, n.At, Reacted(news.Reacted, c.References[news.MessageID].Quoted(st)))
	case *notices.Pinned:
		return Remark(st, n.Room, news.By, n.At, Pinned(news.Pinned, c.References[news.MessageID].Quoted(st)))
	}
	return nil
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

// Remark is a line of a user or of the server that is no message of the room, and so has the id 0.
func Remark(st *chat.State, room event.RoomID, by event.Principal, at event.Time, text string) *xccos.Post {
	p := &xccos.Post{ChanURI: chat.RoomURI(st.Domain(), room), Author: string(by), TS: xccos.FormatTime(at), Text: text}
	if u := st.Directory().User(by); u != nil {
		p.Display = Marked(st, by, u.Info.DisplayName)
	}
	return p
}

// Announcement returns what the server itself says about a change of a room; "" if it says nothing. before and after
// are the states around the notice. For a softphone, pass the result through Lines.
func Announcement(before, after *chat.State, n *notices.Notice) string {
	switch news := n.News.(type) {
	case *notices.RoomChanged:
		was, _ := before.Room(n.Room)
		now, _ := after.Room(n.Room)
		return strings.TrimSpace(changes(&was.Info, &now.Info) + "\n" + guestChange(before, after, n.Room))
	case *notices.Expelled:
		return "You are no longer in this room. " + whyExpelled(after, n.Room, news.Reason)
	case *notices.Frozen:
		if news.Is {
			return "An information barrier has frozen this room. Nobody can write here until compliance has decided."
		}
		return "This room is no longer frozen."
	}
	return ""
}

// Removal returns what the server says about messages that an administrator has removed or replaced, to a reader who
// may see count of them. It names no author and no time, because the removal may be the erasure of a person.
func Removal(news notices.News, count int) string {
	removed, isListed := news.(*notices.MessagesRemoved)
	switch {
	case !isListed:
		return "[Removed by an administrator: earlier messages of this room]"
	case removed.Text != "":
		return replacement(plain.Count(count, "message"), removed.Text)
	}
	return "[Removed by an administrator: " + plain.Count(count, "message") + "]"
}

// changes has a line for each text of a room that has changed.
func changes(was, now *event.RoomInfo) string {
	var lines []string
	for _, field := range []struct{ what, was, now string }{
		{"room's name", was.Name, now.Name},
		{"topic", was.Topic, now.Topic},
		{"description", was.Description, now.Description},
	} {
		switch field.now {
		case field.was:
		case "":
			lines = append(lines, "[The "+field.what+" was removed]")
		default:
			lines = append(lines, "[The "+field.what+" is now "+plain.Quote(field.now)+"]")
		}
	}
	return strings.Join(lines, "\n")
}

func whyExpelled(st *chat.State, room event.RoomID, reason event.PartReason) string {
	r, exists := st.Room(room)
	switch {
	case !exists:
		return "It was deleted."
	case reason == event.PartDisabled && r.Info.Disabled:
		return "It was disabled."
	}
	return "Your access has ended."
}
